import { call, get, segment } from '../api/http.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, count, duration, number, time } from '../ui/format.js';
import { field, input } from '../ui/forms.js';
import { notice, toast } from '../ui/notices.js';
import { badge, button, card, code, empty, facts, heading, meter, muted, region, rowButton, table } from '../ui/widgets.js';
import { restore } from './restores.js';

const POLL_MS = 2000;
const MAX_OPERATIONS = 8;
const MAX_SCHEDULED = 3;
const MAX_BACKUPS = 10_000;

// The alert OrleansStoreBackupStale has the same threshold.
const STALE_INTERVALS = 5;
const UNIT_SECONDS = { s: 1, m: 60, h: 3600, d: 86_400 };

// After a listing, the page waits this many times its duration before it lists by itself again.
const REST_FACTOR = 20;

const noTarget = () => ['No target is set up. Start the servers with ', h('code', {}, '--backup-target NAME=file:DIR'), '.'];
const ageOf = ({ ageSeconds }) => `${duration(ageSeconds)} ago`;
const secondsOf = every => parseInt(every, 10) * UNIT_SECONDS[every.at(-1)];
const isStale = ({ schedule, restorable }) => Boolean(schedule && restorable) && restorable.ageSeconds > STALE_INTERVALS * secondsOf(schedule.every);
const describeSchedule = ({ schedule }) => (schedule ? `every ${schedule.every}, keeps ${schedule.keep}` : 'no schedule');

const ownOf = (target, backups) => backups.filter(backup => backup.target === target.name && backup.own);
const failureOf = (target, backups) => target.error ?? target.lastError ?? ownOf(target, backups)[0]?.damage;

const findWarnings = target => [
  isStale(target) && {
    title: `The newest restorable backup in ${target.name} is ${duration(target.restorable.ageSeconds)} old`,
    detail: `One is due every ${target.schedule.every}.`,
    advice: 'Look for failed or slow operations under Backups.',
  },
  ...(target.restorable?.shortHistory ?? []).map(keyspace => ({
    title: `Backups to ${target.name} copy whole buckets of the keyspace ${keyspace}`,
    detail: 'Its history is too short for the changes between two backups.',
    advice: `Raise its historyBytes: ostore keyspace set ${keyspace} --history-bytes SIZE`,
  })),
].filter(Boolean);

/** Returns the findings for the overview. The silos do not report them, because they would have to read the targets. */
export const findBackupProblems = ({ targets, backups }) => targets.flatMap(target => [
  failureOf(target, backups) && {
    title: `Backups to ${target.name} are failing`,
    detail: failureOf(target, backups),
    advice: 'Check the target, and take a new backup under Backups.',
  },
  ...findWarnings(target),
]).filter(Boolean).map(finding => ({ level: 'warning', ...finding }));

/** Shows the newest restorable backup of each target, for the overview. */
export function drawBackupSummary({ targets, backups }) {
  const drawTarget = target => {
    const newest = ownOf(target, backups).find(backup => backup.id === target.restorable?.id);
    return h('div', {},
      h('p.lead', {}, target.restorable ? `Last one ${ageOf(target.restorable)} ` : 'No backup ',
        failureOf(target, backups) && badge('critical', 'failing'), isStale(target) && badge('warning', 'stale')),
      h('p.muted', {}, `${target.name}: ${describeSchedule(target)}`),
      newest && h('p.muted', {}, `${count(newest.records, 'record')}, ${bytes(newest.storedBytes)}`));
  };
  return h('div.stack', {}, targets.length > 0 ? targets.map(drawTarget) : [h('p.lead', {}, 'No backups'), h('p.muted', {}, noTarget())]);
}

function editSchedule({ name, schedule }) {
  const [every, keep] = [schedule?.every ?? '1h', schedule?.keep ?? '24h,14d,8w'].map(value => input({ value, required: true }));
  return ask({
    title: `Schedule for ${name}`,
    content: [field('Every', every, 'From 10s to 30d, such as 30s or 1h.'), field('Keep', keep, 'Such as 24h,14d,8w. The schedule deletes the other backups.')],
    action: 'Save',
    submit: () => call('PUT', `v1/backup-schedules/${segment(name)}`, { json: { ...schedule, every: every.value.trim(), keep: keep.value.trim() } }),
  });
}

const removeSchedule = ({ name }) => confirm({
  title: `Stop the schedule for ${name}?`,
  text: 'The store takes no further backups to this target by itself. The existing ones stay.',
  action: 'Stop',
  submit: () => call('DELETE', `v1/backup-schedules/${segment(name)}`),
});

const remove = backup => confirm({
  title: 'Delete this backup?',
  text: ['The state of ', time(backup.time), ' can then no longer be restored from ', code(backup.id), '.'],
  action: 'Delete',
  submit: () => call('DELETE', `v1/backups/${segment(backup.id)}`, { query: { target: encodeURIComponent(backup.target) } }),
});

function stateOf(backup) {
  return [
    backup.damage ? badge('critical', 'damaged') : backup.verified ? badge('good', 'verified') : badge('unknown', 'not verified'),
    backup.omissions > 0 && badge('critical', 'partial'), backup.excluded && badge('warning', `without ${backup.excluded.join(', ')}`),
    backup.encrypted && badge('info', 'encrypted'), !backup.consistent && badge('warning', 'rescue'), !backup.own && badge('warning', 'other store'),
  ];
}

const timeOf = ({ time: end, period }) => (period
  ? [h('p', {}, `${time(period.from)} to`), time(end), h('p.muted', {}, `${count(period.count, 'backup')}, every ${period.every}`)]
  : time(end));

function targetCard(target, backups, changing) {
  const query = { target: encodeURIComponent(target.name) };
  const verify = backup => call('POST', `v1/backups/${segment(backup.id)}/verify`, { query });
  const buttonsOf = backup => [
    rowButton('Verify', backup.id, changing(() => verify(backup), 'The check has begun.')),
    rowButton('Restore', backup.id, changing(() => restore(target, backup), 'The restore has begun.')),
    backup.own && !backup.period && rowButton('Delete', backup.id, changing(() => remove(backup), 'The deletion has begun.'), 'danger'),
  ];
  const actions = [
    target.schedule && button('Stop the schedule…', changing(() => removeSchedule(target), 'Stopped the schedule.'), { kind: 'small.danger' }),
    button('Schedule…', changing(() => editSchedule(target), 'Saved the schedule.'), { kind: 'small' }),
    button('Restore to a time…', changing(() => restore(target), 'The restore has begun.'), { kind: 'small' }),
    button('Back up now', changing(() => call('POST', 'v1/backups', { query }), 'The backup has begun.'), { kind: 'small.primary' }),
  ];
  return card(target.name, actions,
    h('div.stack', {},
      facts([
        ['Location', code(target.location)], ['Schedule', describeSchedule(target)], ['Next', target.nextDue && time(target.nextDue)],
        ['Newest restorable', target.restorable && ageOf(target.restorable)],
      ]),
      findWarnings(target).map(({ title, detail, advice }) => notice('warning', `${title}. ${detail} ${advice}`)),
      [target.error, target.lastError].filter(Boolean).map(failure => notice('critical', failure))),
    table([
      ['Time', timeOf],
      ['Id', backup => code(backup.id), 'wide'],
      ['State', backup => [stateOf(backup), backup.damage && h('p.muted', {}, backup.damage)], 'main'],
      ['Records', backup => number(backup.records), 'wide.number'],
      ['Stored', backup => bytes(backup.storedBytes), 'wide.number'],
      ['Added', backup => bytes((backup.period ?? backup).writtenBytes), 'wide.number'],
      ['', buttonsOf, 'buttons'],
    ], backups.filter(backup => backup.target === target.name), 'This target has no backup.'));
}

function progressOf({ state, step, records = 0, totalRecords, error, retrying, notes = [] }) {
  const doing = `${step ?? 'starting'}, ${count(records, 'record')}${retrying ? `, trying again. ${retrying}` : ''}`;
  return state === 'running'
    ? h('div.space', {}, totalRecords > 0 && meter(records / totalRecords, 'Progress'), muted(doing))
    : error?.message ?? muted(notes.join(' '));
}

const OPERATIONS = [
  ['Started', each => time(each.started), 'wide'],
  ['Kind', each => each.kind],
  ['State', each => badge({ succeeded: 'good', failed: 'critical' }[each.state] ?? 'info', each.state)],
  ['Details', progressOf, 'main'],
];

// Scheduled runs come every few seconds, so they have rows of their own and displace nothing else.
function latestOf(operations) {
  const requested = operations.filter(each => !each.scheduled).slice(0, MAX_OPERATIONS);
  const backups = operations.filter(each => each.scheduled && each.kind === 'backup').slice(0, MAX_SCHEDULED);
  const upkeep = operations.find(each => each.kind === 'upkeep');
  return operations.filter(each => each.state === 'running' || each === upkeep || requested.includes(each) || backups.includes(each));
}

export function backupsPage({ signal }) {
  const changing = (action, message) => async () => {
    if (await action()) {
      toast(message);
      await Promise.all([operations.refresh(), targets.refresh()]);
    }
  };
  let [isFolded, restsUntil] = [true, 0];
  const setFolded = value => {
    isFolded = value;
    return targets.refresh();
  };
  const targets = region(async () => {
    const began = Date.now();
    restsUntil = Infinity;
    const answer = await get('v1/backups', isFolded ? { fold: true } : { limit: MAX_BACKUPS }, signal).finally(() => {
      restsUntil = Date.now() + REST_FACTOR * (Date.now() - began);
    });
    return answer.targets.length === 0 ? h('section.card', {}, empty(noTarget())) : [
      answer.targets.map(each => targetCard(each, answer.backups, changing)),
      answer.more && muted('Only the newest backups of each target are shown.'),
      (!isFolded || answer.backups.some(backup => backup.period))
        && h('div', {}, button(isFolded ? 'Show every backup' : 'Show periods', () => setFolded(!isFolded))),
    ];
  }, signal);

  // Listing the backups reads their targets, so it is repeated only when an operation has ended.
  let ended = null;
  const operations = region(async () => {
    const all = (await get('v1/backup-operations', {}, signal)).operations;
    const now = all.filter(each => each.state !== 'running').map(each => each.id).join();
    ended ??= now;
    if (ended !== now && Date.now() >= restsUntil) {
      ended = now;
      targets.refresh();
    }

    const cancel = ({ id, state }) => state === 'running'
      && rowButton('Cancel', id, changing(() => call('DELETE', `v1/backup-operations/${segment(id)}`), 'Cancelled the operation.'), 'danger');
    return table([...OPERATIONS, ['', cancel, 'buttons']], latestOf(all), 'This process has run no operation.');
  }, signal);
  const timer = setInterval(() => document.hidden || ended === null || operations.refresh(), POLL_MS);
  signal.addEventListener('abort', () => clearInterval(timer));
  targets.element.classList.add('cards');
  return [heading('Backups'), targets.element, card('Operations', muted('of this process'), operations.element)];
}
