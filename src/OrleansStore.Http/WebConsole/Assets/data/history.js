// Shows the versions of one record. A watch replays them from the start of the history, and then adds new ones.
import { restoreVersion } from '../api/history.js';
import { normalize } from '../api/names.js';
import { belongsToQueue } from '../api/queues.js';
import { flagsOf, versionOf } from '../api/records.js';
import { followWatch } from '../api/watches.js';
import { confirm, inform } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { bytes, time } from '../ui/format.js';
import { notice, problem, toast } from '../ui/notices.js';
import { badge, button, card, code, empty, facts, heading, hrefOf, muted, rowButton, table } from '../ui/widgets.js';
import { saveBytes } from './downloads.js';
import { breadcrumbs, scopeOf } from './scope.js';
import { excerpt, readable } from './values.js';

const MAX_VERSIONS = 100;
const ROW_BYTES = 200;
const DIALOG_BYTES = 64 * 1024;
const DRAW_DELAY_MS = 100;

const exists = version => version.type === 'put';

const describe = version => (exists(version)
  ? badge('good', version.version === 1 ? 'created' : 'changed')
  : badge('warning', version.type === 'expire' ? 'expired' : 'deleted'));

/** Adds an event to the versions, which are newest first. If a transaction wrote the key several times, only its last write was ever visible. */
function add(versions, { revision, time: written, changes }) {
  if (versions.length === 0 && changes[0].previous) {
    versions.push({ ...versionOf(changes[0].previous), type: 'put' });
  }

  versions.unshift({ ...versionOf(changes.at(-1)), previous: null, revision, written });
  versions.splice(MAX_VERSIONS);
}

const show = (name, version) => inform(`Revision ${version.revision}`,
  facts([
    ['Type', version.contentType], ['Size', bytes(version.bytes.length)], ['Expires', version.expires && time(version.expires)],
    ['Lease', version.lease && code(version.lease)], ['Flags', flagsOf(version)],
  ]),
  h('pre.code', { tabindex: 0 }, readable(version.bytes, DIALOG_BYTES)),
  h('div', {}, button('Download', () => saveBytes(version.bytes, name))));

function restore(keyspace, name, version, latest) {
  const current = exists(latest) ? latest : null;
  return confirm({
    title: `Restore revision ${version.revision}?`,
    text: ['This writes that value to ', code(name), current ? `, if it still has revision ${current.revision}.` : ', if it still does not exist.'],
    action: 'Restore',
    submit: async () => toast(`Restored the value as revision ${(await restoreVersion(keyspace, name, version, current)).revision}.`),
  });
}

function drawVersions(keyspace, name, versions) {
  const [latest] = versions;
  const buttonsOf = version => exists(version) && [
    version !== latest && !belongsToQueue(name) && rowButton('Restore', `revision ${version.revision}`, () => restore(keyspace, name, version, latest)),
    rowButton('Show', `revision ${version.revision}`, () => show(name, version)),
  ];
  const columns = [
    ['Revision', version => version.revision],
    ['Time', version => (version.written ? time(version.written) : muted('earlier')), 'wide'],
    ['Change', describe],
    ['Value', version => code(excerpt(version.bytes, ROW_BYTES)), 'half.clipped'],
    ['Size', version => exists(version) && bytes(version.bytes.length), 'wide.number'],
    ['', buttonsOf, 'buttons'],
  ];
  return table(columns, versions, 'No change of this key has been found in the history.');
}

/** Runs `follow(signal)` whenever the tab is visible. A browser has only six connections to a server, which hidden tabs must not use up. */
function whileVisible(follow, signal) {
  let visit;
  const toggle = () => {
    visit?.abort();
    visit = new AbortController();
    if (!document.hidden) {
      follow(AbortSignal.any([signal, visit.signal]));
    }
  };
  document.addEventListener('visibilitychange', toggle, { signal });
  toggle();
}

export function historyPage({ parameters, signal }) {
  const [{ keyspace }, name] = [scopeOf(parameters), normalize(parameters.name)];
  const [status, body] = [h('div.region'), h('div.region', {}, empty('Loading…'))];
  const [versions, position] = [[], { revision: 1 }];
  let timer = null;

  function draw() {
    timer ??= setTimeout(() => {
      timer = null;
      update(body, drawVersions(keyspace, name, versions));
    }, DRAW_DELAY_MS);
  }

  const listener = {
    connected: () => { update(status); draw(); },
    changed: event => { add(versions, event); draw(); },
    interrupted: reason => update(status, notice('warning', `Versions may be missing. ${reason}`)),
    skipped: () => versions.splice(0),
  };
  const fail = error => { update(status, problem(error)); update(body); };
  whileVisible(visit => followWatch({ keyspace, key: name, previous: true }, position, listener, visit).catch(fail), signal);
  return [
    heading(code(name), breadcrumbs('keys', keyspace, name), h('a.button', { href: hrefOf('keys', { keyspace, name }) }, 'Current value')),
    card('History', muted(`Up to ${MAX_VERSIONS} versions. The store keeps them for 10 minutes by default.`), status, body),
  ];
}
