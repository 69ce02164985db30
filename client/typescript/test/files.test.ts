import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { test } from 'node:test';
import { Proxy } from './support/proxy.ts';
import { awkwardNames, endpoint, store, until } from './support/shared.ts';

async function bytesOf(path: string): Promise<Buffer> {
  return buffer((await store.files.get(path))?.body ?? assert.fail(`${path} is missing.`));
}

async function openUploads(path: string): Promise<number> {
  const response = await fetch(`${endpoint}/v1/uploads?prefix=${path}`);
  return (await response.json() as { items: unknown[] }).items.length;
}

for (const size of [0, 9999, 10_000, 25_000]) {
  test(`a stream of ${size} bytes keeps its bytes and attributes, in parts of 10000`, async () => {
    const [path, bytes] = [`files/size/${size}`, randomBytes(size)];
    const attributes = { contentType: 'image/png', metadata: { 'build.id+x': 'é &=+' } };
    const source = Readable.from([bytes.subarray(0, 7), bytes.subarray(7)]);
    const written = await store.files.put(path, source, { ...attributes, partBytes: 10_000, ttl: '1h', exists: false });

    const { body, ...info } = await store.files.get(path) ?? assert.fail();
    assert.deepEqual(await buffer(body), bytes);
    assert.partialDeepStrictEqual(info, { ...attributes, path, size, revision: written.revision });
    assert.ok(info.expires);
  });
}

test('paths stay text', async () => {
  for (const path of awkwardNames) {
    await store.files.put(path, 'in parts', { partBytes: 8 });
    assert.equal(String(await bytesOf(path)), 'in parts');

    assert.partialDeepStrictEqual(await Array.fromAsync(store.files.list({ prefix: path, limit: 1 })), [{ path, size: 8 }]);
    assert.deepEqual([await store.files.delete(path), await store.files.delete(path), await store.files.get(path)], [true, false, undefined]);
  }
});

test('a download that breaks off continues with the same version', async () => {
  const bytes = randomBytes(300_000);
  await store.files.put('files/download', bytes);
  await using proxy = await Proxy.start();
  const file = await proxy.client().files.get('files/download') ?? assert.fail();
  await store.files.put('files/download', 'replaced');
  proxy.fault = () => ({ cutAfter: 100_001 });

  assert.deepEqual(await buffer(file.body), bytes);
  assert.ok(proxy.matching(/^GET \/v1\/files/).length >= 3);
});

test('a download that never makes progress fails', async () => {
  await store.files.put('files/stuck', 'some bytes');
  await using proxy = await Proxy.start();
  const file = await proxy.client().files.get('files/stuck') ?? assert.fail();
  proxy.fault = () => ({ cutAfter: 0 });

  await assert.rejects(text(file.body), { code: 'unavailable', message: /at byte 0/ });
});

test('an upload survives the loss of the first answer to each request', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = ({ url }) => proxy.requests.filter(each => each.url === url).length === 1 ? 'lose' : undefined;
  const bytes = randomBytes(25_000);
  await proxy.client().files.put('files/lost/parts', new Blob([bytes]).stream(), { partBytes: 10_000, exists: false });
  await proxy.client().files.put('files/lost/whole', bytes, { exists: false });

  assert.deepEqual([await bytesOf('files/lost/parts'), await bytesOf('files/lost/whole')], [bytes, bytes]);
});

test('a failed source, a failed condition and an abort leave neither a change nor an upload', async () => {
  const path = 'files/failed';
  await store.files.put(path, 'old');
  const [broken, stalled, stop] = [new PassThrough(), new PassThrough(), new AbortController()];
  for (const [source, fail] of [[broken, () => broken.destroy(new Error('ended'))], [stalled, () => stop.abort(new Error('ended'))]] as const) {
    source.write('more than a part');
    const put = assert.rejects(store.files.put(path, source, { partBytes: 10, signal: stop.signal }), /ended/);
    await until(async () => await openUploads(path) === 1);
    fail();
    await put;
  }

  await assert.rejects(store.files.put(path, 'more than a part', { partBytes: 10, exists: false }), { code: 'precondition-failed' });
  await assert.rejects(store.files.put(path, 'x', { partBytes: 0 }), RangeError);
  assert.deepEqual([String(await bytesOf(path)), await openUploads(path)], ['old', 0]);
});

test('an abort during the write of a file leaves its outcome unknown', async () => {
  await using proxy = await Proxy.start();
  const stop = new AbortController();
  proxy.fault = () => {
    stop.abort();
    return 'withhold';
  };

  await assert.rejects(proxy.client().files.put('files/unknown', 'x', { signal: stop.signal }), { name: 'OutcomeUnknownError' });
});

test('a refused upload closes its source', async () => {
  const endless: Readable = new Readable({ read: () => void endless.push('some bytes') });

  await assert.rejects(store.files.put('p'.repeat(2000), endless, { partBytes: 10 }), { name: 'StoreError' });
  await until(() => endless.destroyed);
});
