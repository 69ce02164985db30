// The list of queues, and the jobs and schedules of one. Counting a large queue takes time, so nothing waits for the counts.
import { nameOfText, toWire } from '../api/names.js';
import { changeJobs, countJobs, jobPages, queuePages, schedulePages } from '../api/queues.js';
import { session } from '../api/session.js';
import { confirm, inform } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { count, duration, number, time } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { button, card, code, facts, heading, hrefOf, keepFresh, muted, pagedTable, region, rowButton } from '../ui/widgets.js';
import { permittedPrefixes, prefixOf, scopeForm, scopeOf } from './scope.js';

const EXCERPT_LENGTH = 200;
const UNIT_SECONDS = { ms: 0.001, s: 1, m: 60, h: 3600, d: 86_400 };

const STATES = {
  due: { title: 'Due', time: 'Due since' },
  delayed: { title: 'Delayed', time: 'Due at' },
  running: { title: 'Running', time: 'Claimed until' },
  dead: { title: 'Dead', time: 'Died' },
};

const ACTIONS = {
  retry: { verb: 'Retry', done: 'Retried', kind: '', effect: 'A retried job is due at once.' },
  cancel: { verb: 'Cancel', done: 'Cancelled', kind: 'danger', effect: 'A cancelled job is deleted, and cannot be brought back.' },
};

const FIGURES = [
  ...Object.entries(STATES).map(([state, { title }]) => [title, counts => number(counts[state])]),
  ['Oldest due job', ({ due, oldestAge }) => (due > 0 ? duration(parseInt(oldestAge, 10) * UNIT_SECONDS[oldestAge.match(/[a-z]+$/)[0]]) : '–')],
];

const label = text => code(nameOfText(text));
const excerpt = text => code(text.slice(0, EXCERPT_LENGTH));
const idOf = job => nameOfText(job.id ?? job.token);

const mayChange = (keyspace, name) => session.caller.mode !== 'on' || session.may('admin') || session.caller.rules.some(rule =>
  [keyspace, '*'].includes(rule.keyspace) && rule.rights.includes('write') && toWire(nameOfText(`${name}/@queue/`)).startsWith(toWire(prefixOf(rule))));

function listPage(context) {
  const { keyspace, prefix } = scopeOf(context.parameters);
  const names = queuePages(keyspace, prefix, context.signal);
  const load = async cursor => {
    const { entries, next } = await names(cursor);
    return { entries: entries.map(name => ({ name, counts: countJobs(keyspace, name, context.signal) })), next };
  };
  const figure = (counts, show) => {
    const cell = h('span', {}, muted('…'));
    counts.then(answer => update(cell, show(answer)), error => update(cell, h('span.muted', { title: error.message }, 'unknown')));
    return cell;
  };
  const queues = pagedTable([
    ['Queue', ({ name }) => h('a', { href: hrefOf('queues', { keyspace, name }) }, label(name)), 'main'],
    ...FIGURES.map(([title, show]) => [title, ({ counts }) => figure(counts, show), 'number']),
  ], load, 'There is no queue with this prefix.');
  return [heading('Queues'), scopeForm('queues', context, 'List'), permittedPrefixes('queues', keyspace), h('section.card', {}, queues.element)];
}

const showJob = job => inform('Job',
  facts([
    ['Id', code(idOf(job))], ['Token', code(job.token)], ['Attempts', job.attempts], ['Enqueued', job.enqueuedAt && time(job.enqueuedAt)],
    [STATES[job.state].time, time(job.at)],
  ]),
  h('pre.code', { tabindex: 0, 'aria-label': 'Value' }, JSON.stringify(job.value, null, 2)),
  job.error && h('pre.code', { tabindex: 0, 'aria-label': 'Error' }, job.error));

function jobsCard(keyspace, name, state, signal, refreshCounts) {
  const actions = !mayChange(keyspace, name) ? [] : state === 'dead' ? ['retry', 'cancel'] : ['cancel'];
  const links = Object.entries(STATES).map(([each, { title }]) => h(`a.button.small.${each === state ? 'primary' : ''}`, {
    href: hrefOf('queues', { keyspace, name, state: each }), 'aria-current': each === state && 'true',
  }, title));

  /** Asks, and then changes one job, or without one all jobs of the state. */
  async function change(action, job) {
    const { verb, done, effect } = ACTIONS[action];
    const subject = job ? 'the job' : `all ${state} jobs`;
    const text = job ? ['This is ', code(idOf(job)), `. ${effect}`] : ['This applies to each one in ', label(name), `, even if it is not shown. ${effect}`];
    let [changed, wasSent] = [0, false];
    const submit = closed => {
      wasSent = true;
      return changeJobs(keyspace, name, action, job ? { key: job.key } : { state }, more => { changed += more; }, closed);
    };
    if (await confirm({ title: `${verb} ${subject}?`, text, action: `${verb} ${subject}`, submit }) || changed > 0) {
      toast(`${done} ${count(changed, 'job')}.`);
    }

    // A failure usually means that the job has moved, so the list is outdated then too. Its button is gone afterwards.
    if (wasSent) {
      links.find(link => link.hasAttribute('aria-current')).focus();
      await Promise.all([jobs.refresh(), refreshCounts()]);
    }
  }

  const allButtons = h('div.actions');
  const buttonForAll = action => button(`${ACTIONS[action].verb} all`, () => change(action), { kind: `small.${ACTIONS[action].kind}` });
  const pages = jobPages(keyspace, name, state, signal);
  const load = async cursor => {
    const page = await pages(cursor);
    const hasJobs = cursor || page.next || page.entries.length > 0;
    update(allButtons, hasJobs && actions.map(buttonForAll));
    return page;
  };
  const jobs = pagedTable([
    ['Id', job => code(idOf(job)), 'clipped'],
    ['Value', job => excerpt(JSON.stringify(job.value)), 'wide.half.clipped'],
    ['Error', job => excerpt(job.error ?? ''), 'half.clipped'],
    ['Attempts', job => job.attempts, 'wide.number'],
    [STATES[state].time, job => time(job.at), 'wide.number'],
    ['', job => [
      rowButton('Show', idOf(job), () => showJob(job)),
      // A record without an id is not a job, so it cannot run.
      actions.filter(action => job.id || action === 'cancel')
        .map(action => rowButton(ACTIONS[action].verb, idOf(job), () => change(action, job), ACTIONS[action].kind)),
    ], 'buttons'],
  ], load, `No job is ${state}.`);
  return card('Jobs', null, h('header', {}, h('nav.actions', { 'aria-label': 'States' }, links), allButtons), jobs.element);
}

const schedulesCard = (keyspace, name, signal) => card('Schedules', muted('They add jobs only while a worker claims from the queue.'), pagedTable([
  ['Id', ({ id }) => label(id), 'half'],
  ['When', ({ cron, zone, every }) => (every ? `every ${every}` : [code(cron), ' in ', code(zone ?? 'UTC')])],
  ['Value', ({ value }) => excerpt(JSON.stringify(value)), 'wide.half.clipped'],
  ['Next', ({ next }) => time(next), 'number'],
], schedulePages(keyspace, name, signal), 'The queue has no schedule.').element);

function queuePage({ parameters, signal, reload }) {
  const [{ keyspace }, { name }] = [scopeOf(parameters), parameters];
  const counts = region(() => countJobs(keyspace, name, signal).then(answer => facts(FIGURES.map(([title, show]) => [title, show(answer)]))), signal);
  return [
    heading(label(name), h('a', { href: hrefOf('queues', { keyspace }) }, `Queues of ${keyspace}`), button('Refresh', reload)),
    card('Counts', null, h('div.form', {}, keepFresh(counts, signal).element)),
    jobsCard(keyspace, name, Object.hasOwn(STATES, parameters.state) ? parameters.state : 'due', signal, counts.refresh),
    schedulesCard(keyspace, name, signal),
  ];
}

export const queuesPage = context => (context.parameters.name ? queuePage(context) : listPage(context));
