import { call, get, inKeyspace, refuseDots } from '../api/http.js';
import { pathOfLease } from '../api/leases.js';
import { fromBase64, fromWire, toWire } from '../api/names.js';
import { confirm, inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { count, duration, time } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { badge, card, code, facts, heading, hrefOf, keepFresh, muted, pagedTable, rowButton, table } from '../ui/widgets.js';
import { permittedPrefixes, scopeForm, scopeOf } from './scope.js';
import { excerpt } from './values.js';

const MAX_KEYS = 200;

const pagesOf = (path, query, signal) => async cursor => {
  const page = await get(path, { ...query, cursor }, signal);
  return { entries: page.items, next: page.next };
};

const describe = ({ value }) => (value ? code(excerpt(fromBase64(value), 120)) : muted('no description'));

const QUEUE = [
  ['State', entry => (entry.holds ? badge('good', 'holds') : badge('unknown', 'waits'))],
  ['Caller', describe, 'main'],
  ['Fencing token', entry => entry.fence, 'wide.number'],
  ['Since', entry => time(entry.since), 'number'],
];

function locksCard(keyspace, prefix, signal) {
  // Escaped slashes keep a name from looking like another route.
  const pathOf = lock => inKeyspace(keyspace, `locks/${refuseDots(lock.name).replaceAll('/', '%2F')}`);

  async function show(lock) {
    const { queue, holders, waiters } = await get(pathOf(lock), { queue: true });
    const omitted = holders + waiters - queue.length;
    await inform('Holders and waiters', code(fromWire(lock.name)), table(QUEUE, queue), omitted > 0 && muted(`${count(omitted, 'further caller')} not shown.`));
  }

  async function release(lock) {
    // With the fencing token, the request cannot evict a later holder.
    const submit = () => call('DELETE', pathOf(lock), { query: { force: true, fence: lock.holder } });
    const text = ['This takes ', code(fromWire(lock.name)), ` from holder ${lock.holder}. The store then refuses its protected writes, but cannot stop it.`];
    if (await confirm({ title: 'Release this lock?', text, action: 'Release', submit })) {
      toast('Released the lock.');
      await locks.refresh();
    }
  }

  const buttonsOf = lock => [
    rowButton('Show', fromWire(lock.name), () => show(lock)),
    rowButton('Release', fromWire(lock.name), () => release(lock), 'danger'),
  ];
  const locks = pagedTable([
    ['Name', lock => code(fromWire(lock.name)), 'half'],
    ['Holder', describe, 'wide.half.clipped'],
    ['Fencing token', lock => lock.holder, 'wide.number'],
    ['Since', lock => time(lock.since), 'wide.number'],
    ['Time to live', lock => lock.ttl, 'wide.number'],
    ['Holders', lock => lock.holders, 'wide.number'],
    ['Waiters', lock => lock.waiters, 'number'],
    ['', buttonsOf, 'buttons'],
  ], pagesOf(inKeyspace(keyspace, 'locks'), { prefix: toWire(prefix) }, signal), 'No lock is held.');
  return card('Locks', null, keepFresh(locks, signal).element);
}

function leasesCard(keyspace, signal) {
  const pathOf = id => pathOfLease(keyspace, id);

  async function show(id) {
    const lease = await get(pathOf(id));
    const names = lease.keys.slice(0, MAX_KEYS).map(fromWire);
    await inform('Lease',
      facts([['Id', code(id)], ['Time to live', lease.ttl], ['Remaining', lease.remaining !== null && duration(lease.remaining)], ['Keys', lease.count]]),
      h('ul.plain', {}, names.map(name => h('li', {}, h('a', { href: hrefOf('keys', { keyspace, name }) }, code(name))))),
      names.length < lease.count && muted(`${count(lease.count - names.length, 'further key')} not shown.`));
  }

  async function revoke(id) {
    const text = ['This ends the lease ', code(id), ` and deletes what is attached to it, now ${count((await get(pathOf(id))).count, 'key')}.`];
    if (await confirm({ title: 'Revoke this lease?', text, action: 'Revoke', submit: () => call('DELETE', pathOf(id)) })) {
      toast('Revoked the lease.');
      await leases.refresh();
    }
  }

  const leases = pagedTable([
    ['Id', ({ lease }) => code(lease), 'main'],
    ['Time to live', ({ ttl }) => ttl, 'wide.number'],
    ['', ({ lease }) => [rowButton('Show', lease, () => show(lease)), rowButton('Revoke', lease, () => revoke(lease), 'danger')], 'buttons'],
  ], pagesOf(inKeyspace(keyspace, 'leases'), {}, signal), 'There is no lease.');
  return card('Leases', muted('the prefix does not apply'), keepFresh(leases, signal).element);
}

export function locksPage(context) {
  const { keyspace, prefix } = scopeOf(context.parameters);
  return [
    heading('Locks and leases'),
    scopeForm('locks', context, 'List'),
    permittedPrefixes('locks', keyspace),
    locksCard(keyspace, prefix, context.signal),
    leasesCard(keyspace, context.signal),
  ];
}
