import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store } from '../src/index.ts';
import { awkwardNames, endpoint, ostore, store } from './support/shared.ts';

test('a record keeps its bytes, content type, revision and expiry', async () => {
  const revision = await store.put('records/bytes', Uint8Array.of(0, 255), { contentType: 'image/png', ttl: '1h' });

  const entry = await store.get('records/bytes');
  assert.deepEqual([entry?.value, entry?.contentType, entry?.revision], [Uint8Array.of(0, 255), 'image/png', revision]);
  assert.ok(Date.parse(entry?.expires ?? '') > Date.now());
  assert.throws(() => entry?.text(), TypeError);
  assert.deepEqual([await store.delete('records/bytes'), await store.delete('records/bytes'), await store.get('records/bytes')], [true, false, undefined]);
});

test('a write fails unless its condition holds', async () => {
  const failed = { name: 'StoreError', code: 'precondition-failed' };
  await assert.rejects(store.put('records/owner', 'nobody', { exists: true }), failed);
  const revision = await store.put('records/owner', 'ada', { revision: 0 });
  await assert.rejects(store.put('records/owner', 'bo', { exists: false }), failed);
  await assert.rejects(store.put('records/owner', 'bo', { revision: 0 }), failed);
  await store.put('records/owner', 'cy', { revision: BigInt(revision) });
  await assert.rejects(store.delete('records/owner', { revision }), failed);

  assert.equal((await store.get('records/owner', { consistency: 'eventual' }))?.text(), 'cy');
});

test('keys stay text in paths, queries and transactions', async () => {
  for (const key of [...awkwardNames, 'nul\0/..', 'raw\udcff\udc80']) {
    await store.put(key, 'first');
    await store.transact(async tx => tx.put(key, `${(await tx.get(key))?.text()} second`));

    const listed = await Array.fromAsync(store.list({ start: key, end: `${key}\0` }));
    assert.deepEqual(listed.map(entry => [entry.key, entry.text()]), [[key, 'first second']]);
    assert.equal(await store.delete(key), true);
  }
});

test('the command line finds a record under the same key', async () => {
  await store.put('records/é %41+?', 'shared');

  assert.equal(await ostore('get', 'records/é %2541+?'), 'shared');
});

test('a list pages through a prefix, and stops at its limit', async () => {
  const keys = Array.from({ length: 120 }, (_, index) => `records/list/${1000 + index}`);
  await store.transact(tx => keys.forEach(key => tx.put(key, '')));

  assert.deepEqual(await Array.fromAsync(store.list({ prefix: 'records/list/' }), entry => entry.key), keys);
  const last = store.list({ prefix: 'records/list/', descending: true, limit: 101 });
  assert.deepEqual(await Array.fromAsync(last, entry => entry.key), keys.toReversed().slice(0, 101));
});

test('a counter is exact beyond 2^53, and keeps to its bounds', async () => {
  assert.equal(await store.increment('records/counter', Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
  assert.equal(await store.increment('records/counter', 2), 2n ** 53n + 1n);
  await assert.rejects(store.increment('records/counter', 1, { max: 2n ** 53n + 1n }), { code: 'out-of-range' });
  await assert.rejects(store.increment('records/counter', 2 ** 60), { code: 'bad-request' });

  assert.equal((await store.get('records/counter'))?.json(), 2n ** 53n + 1n);
});

test('JSON keeps integers and floating-point numbers of any size apart', async () => {
  const value = { small: 7, fraction: 0.1234567890123456, large: -(2n ** 63n), float: 2 ** 60, text: '12345678901234567890' };
  await store.putJson('records/json', value);
  await store.put('records/decimal', '9007199254740993.00');

  assert.deepEqual((await store.get('records/json'))?.json(), value);
  assert.equal((await store.get('records/decimal'))?.json(), 9007199254740993n);
});

test('a client works only in its keyspace', async () => {
  const billing = new Store({ endpoints: [endpoint], keyspace: 'billing' });
  await assert.rejects(billing.get('records/bill'), { code: 'keyspace-not-found' });
  await fetch(`${endpoint}/v1/keyspaces/billing`, { method: 'PUT', body: '{}' });
  await billing.transact(tx => tx.put('records/bill', '80'));

  assert.deepEqual([(await billing.get('records/bill'))?.text(), await store.get('records/bill')], ['80', undefined]);
});

test('bad input is refused, and writes nothing', async () => {
  await assert.rejects(store.delete(''), /The key must be a string that is not empty/);
  await assert.rejects(store.put('records/\ud800', 'x'), URIError);
  await assert.rejects(store.put('records/bad', { a: 1 } as never), /putJson/);
  await assert.rejects(store.putJson('records/bad', { price: NaN }), /NaN in the member 'price'/);
  await assert.rejects(store.putJson('records/bad', undefined), /type undefined/);
  await assert.rejects(store.put('records/bad', 'x', { idempotencyKey: 'a\r\nIf-Match: *' }), { code: 'ERR_INVALID_CHAR' });
  await assert.rejects(store.put('records/bad', new Uint8Array(16 << 20)), { code: 'value-too-large' });
  await assert.rejects(store.put('k'.repeat(100_000), 'x'), { code: 'bad-request' });
  await assert.rejects(new Store({ endpoints: [`${endpoint}/v1`] }).get('records/bad'), /without '\/v1'/);
  assert.throws(() => new Store({ endpoints: [] }), /at least one URL/);
  assert.throws(() => new Store({ endpoints: ['localhost:5101'] }), /must begin with http/);
  assert.throws(() => new Store({ endpoints: [endpoint], timeout: 5000 as never }), /not a duration/);

  assert.equal(await store.get('records/bad'), undefined);
});
