/*
 * Copyright 2026 the original author or authors.
 *
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *      https://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

package io.github.redlock.benchmarks;

import java.util.List;

/**
 * The throughput of a library, and what it costs the masters.
 *
 * @param perSecond the locks per second
 * @param masterMicros the processor time of each master for a lock and its release
 */
record Throughput(double perSecond, double masterMicros) {

	static Throughput median(List<Throughput> turns) {
		return new Throughput(Median.of(turns.stream().map(Throughput::perSecond).toList()),
				Median.of(turns.stream().map(Throughput::masterMicros).toList()));
	}

	@Override
	public String toString() {
		return "%,7.0f locks a second, %.1f us of each master".formatted(this.perSecond, this.masterMicros);
	}

}
