import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Store } from '../src/index.ts';
import { Proxy } from './support/proxy.ts';
import { awkwardNames, codeOf, endpoint, reasonOf, store, until } from './support/shared.ts';

async function waiting(name: string): Promise<number> {
  const response = await fetch(`${endpoint}/v1/locks/${name}`);
  return (await response.json() as { waiters: number }).waiters;
}

test('a waiter gets the lock when the block of the holder ends, with a higher fencing token', async () => {
  await using block = new AsyncDisposableStack();
  const first = block.use(await store.lock('handover'));
  assert.equal(await store.tryLock('handover'), undefined);
  const waiter = store.lock('handover');
  await until(async () => await waiting('handover') === 1);
  await block.disposeAsync();

  await using second = await waiter;
  assert.ok(second.fence > first.fence);
  assert.deepEqual([first.signal.aborted, second.signal.aborted], [true, false]);
});

test('a lock is renewed beyond its time to live, even if an endpoint freezes', async () => {
  await using frozen = await Proxy.start();
  await using proxy = await Proxy.start();
  await using lock = await new Store({ endpoints: [frozen.endpoint, proxy.endpoint] }).lock('renewed', { ttl: '3s' });
  frozen.fault = () => 'freeze';
  await until(() => proxy.matching(/keep-alive/).length >= 4);

  await store.put('locks/renewed', 'x', { lock });
  assert.equal(lock.signal.aborted, false);
});

test('a holder that is cut off learns of the loss before the next one begins, and cannot write', async () => {
  await using proxy = await Proxy.start();
  await using lost = await proxy.client().lock('cut-off', { ttl: '2s' });
  await using other = await store.lock('other');
  proxy.fault = ({ url }) => url.includes('keep-alive') ? 'freeze' : undefined;

  await using _next = await store.lock('cut-off');
  assert.equal(codeOf(lost.signal.reason), 'lock-lost from the client');
  const options = { lock: [other, lost] };
  await assert.rejects(store.put('locks/late', 'x', options), { code: 'lock-lost' });
  await assert.rejects(store.collection('locks').put('late', {}, options), { code: 'lock-lost' });
  await assert.rejects(store.files.put('locks/late', 'x', options), { code: 'lock-lost' });
  await assert.rejects(store.files.put('locks/late', 'in parts', { ...options, partBytes: 4 }), { code: 'lock-lost' });
  await assert.rejects(store.transact(tx => tx.put('locks/late', 'x'), options), { code: 'lock-lost' });
  assert.equal(await lost.release(), false);
});

test('a forced release aborts the signal at the next renewal', async () => {
  await using lock = await store.lock('forced', { ttl: '3s' });
  await fetch(`${endpoint}/v1/locks/forced?force=true`, { method: 'DELETE' });

  assert.equal(codeOf(await reasonOf(lock.signal)), 'lock-lost from the server');
});

test('an aborted waiter leaves the queue', async () => {
  await using _holder = await store.lock('aborted');
  await using proxy = await Proxy.start();
  const stop = new AbortController();
  const waiter = proxy.client().lock('aborted', { signal: stop.signal });
  await until(() => proxy.matching(/keep-alive/).length > 0);
  stop.abort(new Error('stop'));

  await assert.rejects(waiter, /stop/);
  assert.equal(await waiting('aborted'), 0);
});

test('a waiter that has lost its place queues again', async () => {
  await using holder = await store.lock('requeued');
  await using proxy = await Proxy.start();
  const waiter = proxy.client().lock('requeued');
  await until(() => proxy.matching(/keep-alive/).length > 0);
  await fetch(endpoint + proxy.matching(/keep-alive/)[0]?.url.replace('/keep-alive', ''), { method: 'DELETE' });
  await until(() => proxy.matching(/requeued$/).length === 2);
  await holder.release();

  assert.equal(await (await waiter).release(), true);
});

test('a lock whose answer is lost belongs to the caller', async () => {
  await using proxy = await Proxy.start();
  proxy.once(/^POST/, 'lose');

  assert.equal(await (await proxy.client().tryLock('lost-answer'))?.release(), true);
});

test('a release that fails throws, but only warns at the end of a block', async () => {
  await using proxy = await Proxy.start();
  const client = proxy.client({ timeout: '100ms' });
  const [released, disposed] = await Promise.all([client.lock('unreleased'), client.lock('undisposed')]);
  proxy.fault = () => ({ status: 502 });

  await assert.rejects(released.release(), { code: 'outcome-unknown' });
  const [[warning]] = await Promise.all([once(process, 'warning'), disposed[Symbol.asyncDispose]()]);
  assert.match(String(warning), /The lock 'undisposed' could not be ended/);
});

test('a semaphore admits as many holders as it has permits', async () => {
  await using first = await store.tryLock('permits', { permits: 2 });
  await using second = await store.tryLock('permits', { permits: 2 });

  assert.deepEqual([first?.name, second?.name, await store.tryLock('permits', { permits: 2 })], ['permits', 'permits', undefined]);
});

test('names stay text', async () => {
  const locks = await Promise.all(awkwardNames.map(name => store.tryLock(name)));
  const { items } = await (await fetch(`${endpoint}/v1/locks`)).json() as { items: Array<{ name: string }> };

  assert.deepEqual(await Promise.all(locks.map(async lock => lock?.release())), awkwardNames.map(() => true));
  assert.partialDeepStrictEqual(new Set(items.map(item => decodeURIComponent(item.name))), new Set(awkwardNames));
});
