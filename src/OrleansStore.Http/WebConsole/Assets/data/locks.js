import { call, get, inKeyspace, refuseDots, segment } from '../api/http.js';
import { fromBase64, fromWire, toWire } from '../api/names.js';
import { confirm, inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { count, duration, time } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { card, code, facts, heading, hrefOf, muted, pagedTable, rowButton } from '../ui/widgets.js';
import { permittedPrefixes, scopeForm, scopeOf } from './scope.js';
import { excerpt } from './values.js';

const MAX_KEYS = 200;

const pagesOf = (path, query, signal) => async cursor => {
  const page = await get(path, { ...query, cursor }, signal);
  return { entries: page.items, next: page.next };
};

function locksCard(keyspace, prefix, signal) {
  async function release(lock) {
    // With the fencing token, the request cannot evict a later holder. Escaped slashes keep a name from looking like another route.
    const path = inKeyspace(keyspace, `locks/${refuseDots(lock.name).replaceAll('/', '%2F')}`);
    const submit = () => call('DELETE', path, { query: { force: true, fence: lock.holder } });
    const text = ['This takes ', code(fromWire(lock.name)), ` from holder ${lock.holder}. The store then refuses its protected writes, but cannot stop it.`];
    if (await confirm({ title: 'Release this lock?', text, action: 'Release', submit })) {
      toast('Released the lock.');
      await locks.refresh();
    }
  }

  const locks = pagedTable([
    ['Name', lock => code(fromWire(lock.name)), 'half'],
    ['Holder', lock => code(excerpt(fromBase64(lock.value), 120)), 'wide.half.clipped'],
    ['Fencing token', lock => lock.holder, 'wide.number'],
    ['Since', lock => time(lock.since), 'wide.number'],
    ['Time to live', lock => lock.ttl, 'wide.number'],
    ['Holders', lock => lock.holders, 'wide.number'],
    ['Waiters', lock => lock.waiters, 'number'],
    ['', lock => rowButton('Release', fromWire(lock.name), () => release(lock), 'danger'), 'buttons'],
  ], pagesOf(inKeyspace(keyspace, 'locks'), { prefix: toWire(prefix) }, signal), 'No lock is held.');
  return card('Locks', null, locks.element);
}

function leasesCard(keyspace, signal) {
  const pathOf = id => inKeyspace(keyspace, `leases/${segment(id)}`);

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
  return card('Leases', muted('the prefix does not apply'), leases.element);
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
