import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store } from '../src/index.ts';
import { freePort } from '../tools/ports.ts';
import { startServer } from '../tools/server.ts';
import { until } from './support/shared.ts';

test('writes, a watch, a lock and a worker continue when their datacenter, which leads, is killed', async () => {
  const names = ['dc1', 'dc2', 'dc3'];
  const peers = (await Array.fromAsync(names, async name => `${name}=127.0.0.1:${await freePort()}`)).join();
  await using cleanup = new AsyncDisposableStack();
  const servers = await Promise.all(names.map(async name => cleanup.use(await startServer(name, peers, '--primary', 'dc1'))));
  const store = new Store({ endpoints: servers.map(server => server.endpoint) });
  const [jobs, stop, total] = [store.queue<number>('jobs'), new AbortController(), 36];

  await using lock = await store.lock('owner');
  const events = store.watch({ key: 'count' });
  await events.next();
  const worker = jobs.work(job => job.complete(tx => tx.increment('done')), { concurrency: 4, signal: stop.signal });
  try {
    await Promise.all(Array.from({ length: 4 }, async () => {
      for (let each = 0; each < total / 4; each++) {
        const count = await store.increment('count', 1, { lock });
        if (count === total / 3) servers[0]?.process.kill('SIGKILL');
        await jobs.enqueue(Number(count));
      }
    }));

    const seen: unknown[] = [];
    for await (const { changes } of events) {
      if (seen.push(...changes.map(change => change.entry?.json())) >= total) break;
    }

    assert.deepEqual(seen, Array.from({ length: total }, (_, index) => index + 1));
    await until(() => jobs.statistics().then(({ due, delayed, running }) => due === 0 && delayed === 0 && running === 0));
  } finally {
    stop.abort();
    await worker;
  }

  assert.equal(servers[0]?.process.signalCode, 'SIGKILL');
  assert.deepEqual([(await store.get('count'))?.json(), (await store.get('done'))?.json(), await lock.release()], [total, total, true]);
});
