import { serverNow } from '../api/http.js';
import { fromBase64, fromWire } from '../api/names.js';
import { followWatch } from '../api/watches.js';
import { h, update } from '../ui/dom.js';
import { bytes, clock, count } from '../ui/format.js';
import { field, select } from '../ui/forms.js';
import { notice, problem } from '../ui/notices.js';
import { badge, button, code, empty, heading, hrefOf, muted, row, table } from '../ui/widgets.js';
import { permittedPrefixes, scopeForm, scopeOf } from './scope.js';
import { excerpt } from './values.js';

// A busy store must not fill the memory of the tab, or keep it drawing.
const MAX_ROWS = 300;
const DRAW_INTERVAL_MS = 200;
const EXCERPT_BYTES = 120;

const LEVELS = { put: 'good', delete: 'critical', expire: 'warning' };

function columnsOf(keyspace, page) {
  const nameOf = change => fromWire(change.key ?? change.path);
  const valueOf = ({ file, value }) => (file ? bytes(file.size) : value && code(excerpt(fromBase64(value.slice(0, 2 * EXCERPT_BYTES)), EXCERPT_BYTES)));
  return [
    ['Time', change => clock(change.time), 'wide'],
    ['Change', change => badge(LEVELS[change.type], change.type)],
    ['Name', change => h('a', { href: hrefOf(page, { keyspace, name: nameOf(change) }) }, code(nameOf(change))), 'half'],
    [page === 'files' ? 'Size' : 'Value', valueOf, 'half.clipped'],
    ['Revision', change => change.revision, 'wide.number'],
  ];
}

/** Creates the table of the latest changes, newest first. */
function createLog(columns, signal) {
  const [element, total, placeholder] = [table(columns, []), muted(''), empty('No changes yet. They appear here as they happen.')];
  const body = element.querySelector('tbody');
  let [latest, seen] = [[], 0];

  // A watch that catches up gets one bucket after the other. The sort is stable, so the changes of a bucket keep their order.
  const trim = () => { latest = latest.sort((left, right) => left.time - right.time).slice(-MAX_ROWS); };
  const timer = setInterval(() => {
    trim();
    const rows = latest.map(change => (change.row ??= row(columns, change))).reverse();
    [...body.children].filter(each => !rows.includes(each)).forEach(each => each.remove());

    // Rows that stay are not moved, so they keep the focus.
    rows.forEach((each, i) => body.children[i] === each || body.insertBefore(each, body.children[i] ?? null));
    placeholder.hidden = seen > 0;
    update(total, `${count(seen, 'change')}${seen > MAX_ROWS ? `, the latest ${MAX_ROWS} shown` : ''}`);
  }, DRAW_INTERVAL_MS);
  signal.addEventListener('abort', () => clearInterval(timer));
  return {
    elements: [element, placeholder],
    total,
    add({ time, changes }) {
      seen += changes.length;
      latest.push(...changes.slice(-MAX_ROWS).map(change => ({ ...change, time: Date.parse(time) })));
      if (latest.length > 2 * MAX_ROWS) {
        trim();
      }
    },
  };
}

export function watchPage(context) {
  const [{ keyspace, prefix }, { signal }] = [scopeOf(context.parameters), context];
  const page = context.parameters.of === 'files' ? 'files' : 'keys';
  const log = createLog(columnsOf(keyspace, page), signal);
  const [state, messages, position] = [h('span', { role: 'status' }), h('div.region'), {}];
  const toggle = button('Pause', () => {
    isPaused = !isPaused;
    follow();
  }, { kind: 'small' });
  let [connection, isPaused] = [new AbortController(), false];
  const listener = {
    changed: log.add,
    connected: () => update(state, badge('good', 'Live')),
    interrupted: reason => update(state, badge('warning', 'Reconnecting'), ' ', muted(reason)),
    skipped: () => update(messages, notice('warning', `Changes before ${clock(serverNow())} are missing, because the store no longer had them.`)),
  };

  // A browser has six connections to a host for all its tabs, so a hidden tab gives up its own. It catches up when it is shown again.
  function follow() {
    connection.abort();
    connection = new AbortController();
    toggle.textContent = isPaused ? 'Resume' : 'Pause';
    update(state, badge('unknown', isPaused ? 'Paused' : 'Connecting'));
    if (!isPaused && !document.hidden) {
      followWatch({ keyspace, prefix, files: page === 'files' }, position, listener, AbortSignal.any([signal, connection.signal])).catch(error => {
        [isPaused, toggle.textContent] = [true, 'Resume'];
        update(state, badge('critical', 'Ended'));
        update(messages, problem(error));
      });
    }
  }

  document.addEventListener('visibilitychange', follow, { signal });
  follow();
  return [
    heading('Watch'),
    scopeForm('watch', context, 'Watch', field('Changes of', select([['keys', 'Keys'], ['files', 'Files']], page, { name: 'of' }))),
    permittedPrefixes('watch', keyspace),
    h('section.card', {}, h('header', {}, state, h('div.actions', {}, log.total, toggle)), messages, log.elements),
  ];
}
