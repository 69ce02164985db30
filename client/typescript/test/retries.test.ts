import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OutcomeUnknownError, Store } from '../src/index.ts';
import { freePort } from '../tools/ports.ts';
import { type Fault, Proxy } from './support/proxy.ts';
import { endpoint, store, until } from './support/shared.ts';

function problem(status: number, code: string): Fault {
  return { status, headers: { 'Content-Type': 'application/problem+json' }, body: JSON.stringify({ status, code, detail: code }) };
}

const faults: Record<string, Fault> = {
  'a lost answer': 'lose',
  'an answer that breaks off': { cutAfter: 10 },
  'an answer that never comes': 'withhold',
  "a proxy's error": { status: 502 },
  'an answer of another service': { status: 200, body: '<html>' },
  'an unavailable datacenter': problem(503, 'unavailable'),
  'an unknown outcome in a datacenter': problem(504, 'outcome-unknown'),
};

for (const [name, fault] of Object.entries(faults)) {
  test(`a write takes effect once after ${name}, and the client stays with the next endpoint`, async () => {
    await using proxy = await Proxy.start();
    proxy.fault = () => fault;
    const client = new Store({ endpoints: [proxy.endpoint, endpoint], attemptTimeout: fault === 'withhold' ? '2s' : '30s' });

    assert.deepEqual([await client.increment(`retries/${name}`), await client.increment(`retries/${name}`)], [1, 2]);
    assert.ok(proxy.requests.length > 0);
    assert.equal(new Set(proxy.requests.map(request => request.headers['idempotency-key'])).size, 1);
  });
}

test('a write without any answer has an unknown outcome, and can be repeated under its key', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => 'lose';
  const client = proxy.client({ timeout: '300ms' });

  const error: unknown = await client.increment('retries/unknown', 5).catch((failure: unknown) => failure);
  assert.ok(error instanceof OutcomeUnknownError);
  assert.equal(await store.increment('retries/unknown', 5, { idempotencyKey: error.idempotencyKey }), 5);
  await assert.rejects(client.get('retries/unknown'), { name: 'StoreError', code: 'unavailable' });
});

test('a write that no endpoint has accepted is a definite failure', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => problem(503, 'disk-full');
  const closed = new Store({ endpoints: [`http://127.0.0.1:${await freePort()}`], timeout: '200ms' });

  await assert.rejects(closed.put('k', ''), { name: 'StoreError', code: 'unavailable', message: /ECONNREFUSED/ });
  await assert.rejects(proxy.client({ timeout: '200ms' }).put('k', ''), { name: 'StoreError', code: 'disk-full' });
});

test('after a lost answer, only a refusal that the store remembers is definite', async () => {
  await using proxy = await Proxy.start();
  proxy.once(/^PUT/, 'lose');
  await assert.rejects(proxy.client().put('retries/refused', 'x', { exists: true }), { name: 'StoreError', code: 'precondition-failed' });

  proxy.requests.length = 0;
  proxy.fault = () => proxy.requests.length === 1 ? 'lose' : problem(401, 'unauthenticated');
  await assert.rejects(proxy.client().put('retries/refused', 'x'), OutcomeUnknownError);
});

test('an abort ends a read with its reason, and a write that was sent with an unknown outcome', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => 'freeze';
  const [client, stop, reason] = [proxy.client({ attemptTimeout: '1m' }), new AbortController(), new Error('stop')];
  const { signal } = stop;
  const calls = [
    assert.rejects(client.get('retries/abort', { signal }), reason),
    assert.rejects(client.put('retries/abort', 'x', { signal }), { name: 'OutcomeUnknownError', cause: reason }),
  ];
  await until(() => proxy.requests.length === 2);
  stop.abort(reason);
  await Promise.all(calls);

  await assert.rejects(client.put('retries/abort', 'x', { signal }), reason);
  assert.equal(proxy.requests.length, 2);
});

test('a redirect is not followed, so the token reaches no other host', async () => {
  await using other = await Proxy.start();
  await using proxy = await Proxy.start();
  proxy.fault = ({ url }) => ({ status: 307, headers: { Location: other.endpoint + url } });

  await assert.rejects(proxy.client({ token: 'secret', timeout: '200ms' }).get('k'), { code: 'unavailable', message: /307/ });
  assert.deepEqual([proxy.requests[0]?.headers.authorization, other.requests], ['Bearer secret', []]);
});

test('a revision beyond 2^53 is exact in both directions', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => ({ status: 200, headers: { ETag: '"9007199254740993"' }, body: '{"revision":9007199254740995}' });
  const client = proxy.client();

  assert.equal(await client.put('k', 'x', { revision: (await client.get('k'))?.revision }), 9007199254740995n);
  assert.equal(proxy.requests[1]?.headers['if-match'], '"9007199254740993"');
});
