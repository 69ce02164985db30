import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store, type WatchEvent } from '../src/index.ts';
import { Proxy } from './support/proxy.ts';
import { endpoint, store, until } from './support/shared.ts';

/** Returns the next event other than `progress`. */
async function next(events: AsyncGenerator<WatchEvent>): Promise<WatchEvent> {
  const { value } = await events.next() as IteratorYieldResult<WatchEvent>;
  return value.type === 'progress' ? next(events) : value;
}

/** Describes the next events. */
async function take(events: AsyncGenerator<WatchEvent>, count: number): Promise<string[]> {
  return Array.fromAsync({ length: count }, async () => {
    const { type, changes } = await next(events);
    return type === 'change' ? changes.map(change => `${change.type} ${change.key} ${change.entry?.text() ?? '-'}`).join() : type;
  });
}

test('a watch lists the records, and then reports puts, deletions and expiries', async () => {
  await store.put('watch/a b+/é', 'old');
  await using events = store.watch({ prefix: 'watch/a b+/', initial: true });
  assert.deepEqual(await take(events, 3), ['open', 'put watch/a b+/é old', 'listed']);

  await store.delete('watch/a b+/é');
  await store.put('watch/a b+/%', 'brief', { ttl: '1s' });
  assert.deepEqual(await take(events, 3), ['delete watch/a b+/é -', 'put watch/a b+/% brief', 'expire watch/a b+/% -']);
});

test('a watch outlasts an outage beyond the timeout, and delivers each change once', async () => {
  await using proxy = await Proxy.start();
  await using events = proxy.client({ timeout: '1ms' }).watch({ key: 'watch/outage' });
  await next(events);
  await store.put('watch/outage', '1');
  assert.deepEqual(await take(events, 1), ['put watch/outage 1']);

  proxy.fault = () => ({ status: 502 });
  proxy.closeConnections();
  const resumed = take(events, 2);
  await store.put('watch/outage', '2');
  await store.put('watch/outage', '3');
  await until(() => proxy.requests.length >= 4);
  proxy.fault = () => undefined;

  assert.deepEqual(await resumed, ['put watch/outage 2', 'put watch/outage 3']);
});

test('an event that breaks off is delivered whole by the next endpoint', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => ({ cutAfter: 5000 });
  await using events = new Store({ endpoints: [proxy.endpoint, endpoint] }).watch({ key: 'watch/cut' });
  await next(events);
  await store.put('watch/cut', 'é'.repeat(100_000));

  assert.deepEqual(await take(events, 1), [`put watch/cut ${'é'.repeat(100_000)}`]);
});

test('an initial list that is interrupted begins again with open', async () => {
  await store.put('watch/initial', 'x'.repeat(2000));
  await using proxy = await Proxy.start();
  proxy.once(/watch/, { cutAfter: 1000 });
  await using events = proxy.client().watch({ key: 'watch/initial', initial: true });

  assert.deepEqual(await take(events, 4), ['open', 'open', `put watch/initial ${'x'.repeat(2000)}`, 'listed']);
});

test('a watch leaves an endpoint that reports that it is unavailable', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => ({ status: 200, body: '{"event":"unavailable"}\n' });
  await using events = new Store({ endpoints: [proxy.endpoint, endpoint] }).watch({ key: 'watch/unavailable' });

  assert.deepEqual([await take(events, 1), proxy.requests.length], [['open'], 1]);
});

test('a saved token resumes a watch, and an abort ends it', async () => {
  await using first = store.watch({ key: 'watch/token' });
  const { token } = await next(first);
  await store.put('watch/token', 'missed');

  const stop = new AbortController();
  const second = store.watch({ key: 'watch/token', from: token, initial: true, signal: stop.signal });
  assert.deepEqual(await take(second, 2), ['open', 'put watch/token missed']);
  const waiting = next(second);
  stop.abort(new Error('stop'));
  await assert.rejects(waiting, /stop/);
});

test('a watch fails if it cannot continue', async () => {
  const keyspace = `${endpoint}/v1/keyspaces/watched`;
  await fetch(keyspace, { method: 'PUT', body: '{}' });
  const client = new Store({ endpoints: [endpoint], keyspace: 'watched' });
  const events = client.watch();
  const { token } = await next(events);
  await fetch(keyspace, { method: 'DELETE' });
  await assert.rejects(next(events), { code: 'keyspace-not-found' });

  await until(async () => (await fetch(keyspace, { method: 'PUT', body: '{}' })).ok);
  await assert.rejects(take(client.watch({ from: token }), 2), { code: 'compacted' });
  await assert.rejects(next(store.watch({ key: '' })), TypeError);
});
