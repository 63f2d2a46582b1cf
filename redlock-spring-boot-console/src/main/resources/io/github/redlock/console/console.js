const body = document.body;
const find = (id) => document.getElementById(id);
const CONDITIONS = {
  UP: ['good', 'votes'],
  RECOVERING: ['warn', 'recovering'],
  HUNG: ['bad', 'does not answer'],
  FAILING: ['bad', 'fails'],
  UNREACHABLE: ['bad', 'unreachable'],
};
// how servers and proxies reject a URL that is too long
const REJECTED = [400, 414, 431];
let searched = '';

function element(name, text, className) {
  const created = document.createElement(name);
  if (text !== undefined) {
    created.textContent = text;
  }
  if (className) {
    created.className = className;
  }
  return created;
}

function duration(millis) {
  if (millis == null) {
    return 'never';
  }
  const seconds = Math.max(0, millis / 1000);
  if (seconds < 60) {
    return seconds.toFixed(seconds < 10 ? 1 : 0) + ' s';
  }
  return seconds < 5400 ? Math.round(seconds / 60) + ' min' : Math.round(seconds / 3600) + ' h';
}

// a token is the time at which the lock was acquired, in microseconds; plain Redisson clients receive none
const heldFor = (lock) => (lock.dated ? duration(Date.now() - lock.token / 1000) : 'unknown');

function showQuorum(state) {
  const available = state.voting >= state.required;
  find('quorum').className = available ? 'good' : 'bad';
  find('quorum').textContent = `${available ? 'Locks can be acquired' : 'No lock can be acquired'}: `
    + `${state.voting} of ${state.masters.length} masters vote, ${state.required} are required`;
}

function showMasters(masters) {
  find('masters').replaceChildren(...masters.map((master) => {
    const [look, text] = CONDITIONS[master.condition];
    const item = element('li', undefined, look);
    item.append(element('strong', master.name.replace(/^\w+:\/\//, '')), element('span', text, look));
    const details = [];
    if (master.roundTrip != null) {
      details.push(`${master.roundTrip.toFixed(1)} ms`);
    }
    if (master.clockAhead != null) {
      const off = Math.abs(master.clockAhead);
      details.push(off < 100 ? 'clock in sync' : `clock ${duration(off)} ${master.clockAhead > 0 ? 'ahead' : 'behind'}`);
    }
    item.append(element('br'), element('small', master.reason ?? details.join(' · ')));
    return item;
  }));
}

async function breakLock(key) {
  if (!confirm(`Break the lock "${key}"? Its holder may still be working, and another holder can start immediately.`)) {
    return;
  }
  // the cookie of Spring Security's CookieCsrfTokenRepository
  const token = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]*)/);
  const headers = token ? { 'X-XSRF-TOKEN': decodeURIComponent(token[1]) } : {};
  const response = await fetch(`${body.dataset.locks}?key=${encodeURIComponent(key)}`, { method: 'DELETE', headers });
  if (response.status === 503) {
    alert('Too few masters answer: the lock may still exist.');
  } else if (!response.ok) {
    alert(`The lock was not broken: HTTP ${response.status}`);
  } else if ((await response.json()).masters === 0) {
    alert('No master had the lock: it has ended.');
  }
  refresh();
}

function row(lock) {
  const created = element('tr');
  created.append(element('td', lock.key, 'key'), element('td', lock.instance ?? 'unknown', 'holder'), element('td', heldFor(lock)),
    element('td', lock.remaining === 0 ? 'unknown' : duration(lock.remaining)), element('td', lock.waiting), element('td', lock.token));
  const action = element('td');
  if (body.dataset.locks) {
    const button = element('button', 'Break');
    button.setAttribute('aria-label', `Break the lock ${lock.key}`);
    button.addEventListener('click', () => breakLock(lock.key));
    action.append(button);
  }
  created.append(action);
  return created;
}

function showLocks(state) {
  const matching = state.locks.filter((lock) => lock.key.includes(find('key').value.trim()));
  find('count').textContent = `(${state.found})`;
  find('locks').replaceChildren(...matching.map(row));
  find('empty').hidden = matching.length > 0 && !state.problem;
  find('empty').textContent = state.problem ? `The locks cannot be listed: ${state.problem}`
    : state.found > state.locks.length ? `None of the first ${state.locks.length} locks matches this text. Press Enter to look up a key.`
      : state.found ? 'No held lock matches this text.' : 'No locks have been found.';
}

function describeLock(lock) {
  const age = lock.dated ? ` for ${heldFor(lock)}` : '';
  const expiry = lock.remaining == null ? 'never expires' : `expires in ${duration(lock.remaining)} unless it is renewed`;
  return `${lock.key} is held by ${lock.instance ?? 'an unknown instance'}${age}, and ${expiry}. Waiting instances: ${lock.waiting}.`;
}

function showAnswer(answer) {
  find('answer').hidden = !answer;
  if (answer) {
    find('answer').textContent = answer.problem ?? (answer.lock ? describeLock(answer.lock)
      : `${answer.key} is not held. It may still be reserved for a waiting instance.`);
  }
}

function showTimeline(state) {
  const highest = Math.max(1, ...state.seconds.map((second) => second.acquired + second.busy + second.lost));
  const bars = [];
  state.seconds.forEach((second, x) => {
    let y = 60;
    for (const kind of ['acquired', 'busy', 'lost']) {
      if (second[kind]) {
        const height = Math.max(1, 58 * second[kind] / highest);
        const bar = document.createElementNS('http://www.w3.org/2000/svg', 'rect');
        y -= height;
        Object.entries({ x, y, height, width: 1, class: kind }).forEach(([name, value]) => bar.setAttribute(name, value));
        bars.push(bar);
      }
    }
  });
  find('timeline').replaceChildren(...bars);
  const sum = (kind) => state.seconds.reduce((total, second) => total + second[kind], 0).toLocaleString();
  find('counts').textContent = `${sum('acquired')} acquired · ${sum('busy')} busy · ${sum('lost')} lost`;
  find('losses').replaceChildren(...state.losses.map((loss) =>
    element('li', `${new Date(loss.at).toLocaleTimeString()}: lost ${loss.keys.join(', ')}`)));
}

async function load(key) {
  const response = await fetch(`${body.dataset.state}?key=${encodeURIComponent(key)}`, { headers: { Accept: 'application/json' } });
  if (key && REJECTED.includes(response.status)) {
    const problem = `The server rejected this key (HTTP ${response.status}). It may be too long: a key has at most 512 characters.`;
    return { ...await load(''), lookedUp: { key, problem } };
  }
  if (!response.ok) {
    throw new Error(`HTTP ${response.status}`);
  }
  return response.json();
}

async function refresh() {
  if (document.hidden) {
    return;
  }
  try {
    const state = await load(searched);
    showQuorum(state);
    showMasters(state.masters);
    showLocks(state);
    showAnswer(state.lookedUp);
    showTimeline(state);
  } catch (error) {
    find('quorum').className = 'bad';
    find('quorum').textContent = `This instance does not answer (${error.message})`;
  }
}

find('search').addEventListener('submit', (event) => {
  event.preventDefault();
  searched = find('key').value;
  refresh();
});
document.addEventListener('visibilitychange', refresh);
setInterval(refresh, 2000);
refresh();
