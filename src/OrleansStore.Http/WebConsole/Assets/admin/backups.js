import { call, get, segment } from '../api/http.js';
import { findWarnings } from '../monitor/backups.js';
import { monitor } from '../monitor/monitor.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { bytes, count, duration, list, number, time } from '../ui/format.js';
import { field, input } from '../ui/forms.js';
import { notice, problem, toast } from '../ui/notices.js';
import { badge, button, card, code, empty, facts, heading, keepFresh, meter, muted, region, rowButton, table } from '../ui/widgets.js';
import { abortRestores, restore } from './restores.js';

const POLL_MS = 2000;
const LISTING_INTERVAL_MS = 30_000;
const MAX_OPERATIONS = 8;
const MAX_SCHEDULED = 3;
const MAX_BACKUPS = 10_000;

// After a listing, the page waits this many times its duration before a scheduled operation makes it list again.
const REST_FACTOR = 20;

const noTarget = () => ['No target is set up. Start the servers with ', h('code', {}, '--backup-target NAME=file:DIR'), '.'];
const ageOf = ({ ageSeconds }) => `${duration(ageSeconds)} ago`;
const describeSchedule = ({ schedule }) => (schedule ? `every ${schedule.every}, keeps ${schedule.keep}` : 'no schedule');

/** Shows the newest restorable backup of each target, for the overview. */
export function drawBackupSummary(checked) {
  if (!checked?.targets) {
    return checked ? problem(checked.error) : empty('Loading…');
  }

  const drawTarget = ({ name, readable, every, restorable }) => {
    const newest = checked.backups.find(backup => backup.target === name && backup.id === restorable?.id);
    return h('div', {},
      h('p.lead', {}, restorable ? `Last one ${ageOf(restorable)}` : readable ? 'No backup' : 'Unknown'),
      h('p.muted', {}, `${name}: ${every ? `every ${every}` : 'no schedule'}`),
      newest && h('p.muted', {}, `${count(newest.records, 'record')}, ${bytes(newest.storedBytes)}`));
  };
  return h('div.stack', {}, checked.targets.length > 0 ? checked.targets.map(drawTarget) : [h('p.lead', {}, 'No backups'), h('p.muted', {}, noTarget())]);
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

  // The store refuses to delete it.
  const newest = backups.find(backup => backup.target === target.name && backup.own);
  const buttonsOf = backup => [
    rowButton('Verify', backup.id, changing(() => verify(backup), 'The check has begun.')),
    rowButton('Restore', backup.id, changing(() => restore(target, backup), 'The restore has begun.')),
    backup.own && !backup.period && backup !== newest
      && rowButton('Delete', backup.id, changing(() => remove(backup), 'The deletion has begun.'), 'danger'),
  ];
  const actions = [
    target.schedule && button('Stop the schedule…', changing(() => removeSchedule(target), 'Stopped the schedule.'), { kind: 'small.danger' }),
    button('Schedule…', changing(() => editSchedule(target), 'Saved the schedule.'), { kind: 'small' }),
    button('Restore to a time…', changing(() => restore(target), 'The restore has begun.'), { kind: 'small' }),
    button('Back up now', changing(() => call('POST', 'v1/backups', { query }), 'The backup has begun.'), { kind: 'small.primary' }),
  ];
  const warnings = target.error ? [] : findWarnings({ ...target, readable: true, every: target.schedule?.every });
  return card(target.name, actions,
    h('div.stack', {},
      facts([
        ['Location', code(target.location)], ['Schedule', describeSchedule(target)], ['Next', target.nextDue && time(target.nextDue)],
        ['Newest restorable', target.restorable && ageOf(target.restorable)],
      ]),
      warnings.map(({ title, detail, advice }) => notice('warning', `${title}. ${detail} ${advice}`)),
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

function cancel({ id, kind }) {
  const submit = () => call('DELETE', `v1/backup-operations/${segment(id)}`);
  const text = 'Once it has begun to load, its keyspaces refuse all requests until you repeat it or give it up. Data that it has replaced does not come back.';
  return kind === 'restore' ? confirm({ title: 'Cancel this restore?', text, action: 'Cancel the restore', submit }) : submit();
}

/** Creates the notice about keyspaces that a restore has closed. That may have happened through any datacenter. */
function closedKeyspaces(changing, signal) {
  const element = h('div.failure');
  monitor.subscribe(() => {
    const names = (monitor.state?.status?.keyspaces ?? []).filter(each => each.state === 'restoring').map(each => each.name);
    const text = `A restore has closed ${list(names)}. If it has stopped, repeat it with the same options to continue.`;
    update(element, names.length > 0 && notice('warning', text,
      h('div.actions', {}, button('Give up the restore…', changing(abortRestores, 'The restore is being given up.'), { kind: 'danger' }))));
  }, signal);
  return element;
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

  // Listing the backups reads their targets, so it is repeated rarely, and when an operation has ended.
  let ended = null;
  const operations = region(async () => {
    const all = (await get('v1/backup-operations', {}, signal)).operations;
    const now = all.filter(each => each.state !== 'running');
    const news = now.filter(each => ended && !ended.has(each.id));
    ended ??= new Set(now.map(each => each.id));
    if (news.some(each => !each.scheduled || Date.now() >= restsUntil)) {
      ended = new Set(now.map(each => each.id));
      targets.refresh();
      monitor.restart();
    }

    const buttonOf = each => each.state === 'running' && rowButton('Cancel', each.id, changing(() => cancel(each), 'Cancelled the operation.'), 'danger');
    return table([...OPERATIONS, ['', buttonOf, 'buttons']], latestOf(all), 'This process has run no operation.');
  }, signal);
  keepFresh(operations, signal, POLL_MS);
  keepFresh(targets, signal, LISTING_INTERVAL_MS);
  targets.element.classList.add('cards');
  return [heading('Backups'), closedKeyspaces(changing, signal), targets.element, card('Operations', muted('of this process'), operations.element)];
}
