import assert from 'node:assert/strict';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Store } from '../src/index.ts';
import { startStore } from '../tools/server.ts';
import { ostore } from './support/shared.ts';

test('a secured store serves a client that has its authority, a certificate and the current token', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'orleansstore-'));
  const file = (name: string): string => join(folder.path, name);
  const read = (name: string): Promise<string> => readFile(file(name), 'utf8');
  await ostore('certificates', folder.path, '--client', 'app');
  const rootToken = (await ostore('access', 'root-token', file('root-token'))).trim();
  await using server = await startStore(
    '--access', 'on', '--root-token-file', file('root-token'), '--http-certificate', file('http.pem'), '--http-key', file('http.key'),
    '--http-client-authority', file('ca.pem'), '--http-require-client-certificate');
  const endpoints = [server.endpoint];
  const tls = { ca: await read('ca.pem'), cert: await read('app-client.pem'), key: await read('app-client.key') };

  let token = rootToken;
  const store = new Store({ endpoints, tls, token: () => Promise.resolve(token) });
  await store.put('secret', 'x');
  token = 'expired';
  await assert.rejects(store.get('secret'), { code: 'unauthenticated' });
  await assert.rejects(store.queue('jobs').work(() => undefined), { code: 'unauthenticated' });

  const distrustful = new Store({ endpoints, tls: { ...tls, ca: undefined }, token: rootToken, timeout: '1ms' });
  await assert.rejects(distrustful.put('secret', 'y'), { name: 'StoreError', code: 'unavailable', message: /certificate/ });
});

test('a token goes to another machine without TLS only if that is allowed', () => {
  const options = { endpoints: ['http://store.invalid'], token: 'secret' };

  assert.throws(() => new Store(options), /without encryption/);
  assert.doesNotThrow(() => new Store({ ...options, allowInsecureHttp: true }));
});
