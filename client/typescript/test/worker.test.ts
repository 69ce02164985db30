import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Job, type JobHandler, PermanentJobError, type Queue, Store, type WorkerOptions } from '../src/index.ts';
import { Proxy } from './support/proxy.ts';
import { codeOf, endpoint, reasonOf, store, until } from './support/shared.ts';

interface Worker<T> extends AsyncDisposable {
  /** The jobs whose handlers have started. */
  jobs: Array<Job<T>>;
  errors: unknown[];
  stop: () => Promise<void>;
}

function start<T>(queue: Queue<T>, handler: JobHandler<T>, options: WorkerOptions = {}): Worker<T> {
  const [jobs, errors, end] = [[] as Array<Job<T>>, [] as unknown[], new AbortController()];
  const done = queue.work(job => {
    jobs.push(job);
    return handler(job);
  }, { ...options, signal: end.signal, onError: error => errors.push(error) });
  const stop = (): Promise<void> => {
    end.abort();
    return done;
  };
  return { jobs, errors, stop, [Symbol.asyncDispose]: stop };
}

/** A handler that ends only through its signal. */
function endless({ signal }: Job<unknown>): Promise<void> {
  return sleep(3_600_000, undefined, { signal });
}

async function isEmpty(name: string): Promise<boolean> {
  const { due, delayed, running, dead } = await store.queue(name).statistics();
  return [due, delayed, running, dead].every(count => count === 0);
}

test('a worker fills its slots, and completes each job once', async () => {
  const [queue, gate] = [store.queue<number>('worker/slots'), Promise.withResolvers<void>()];
  await store.transact(tx => [1, 2, 3, 4, 5, 6, 7].forEach(value => queue.in(tx).enqueue(value)));
  await using worker = start(queue, async job => {
    await gate.promise;
    if (job.value % 2 === 1) await job.complete(tx => tx.increment('worker/sum', job.value));
  }, { concurrency: 3 });

  await until(() => worker.jobs.length >= 3);
  const statistics = await queue.statistics().finally(gate.resolve);
  assert.partialDeepStrictEqual(statistics, { running: 3, due: 4 });
  await until(() => isEmpty(queue.name));
  await worker.stop();
  assert.deepEqual([worker.jobs.length, worker.errors, (await store.get('worker/sum'))?.json()], [7, [], 16]);
});

test('an idle worker waits with one request, wakes for a job, and stops', async () => {
  await using proxy = await Proxy.start();
  await using worker = start(proxy.client().queue('worker/idle'), () => undefined);
  await until(() => proxy.requests.some(request => request.body.includes('"limit":0')));
  await store.queue('worker/idle').enqueue('x', { delay: '300ms' });
  await until(() => isEmpty('worker/idle'));
  await worker.stop();

  assert.deepEqual([worker.jobs.length, worker.errors], [1, []]);
  assert.ok(proxy.matching(/claim/).length <= 6);
});

test('renewals keep a job from another worker beyond its visibility', async () => {
  await using proxy = await Proxy.start();
  const queue = store.queue('worker/renewed');
  await queue.enqueue('long');
  await using worker = start(proxy.client().queue(queue.name), () => until(() => proxy.matching(/renew$/).length >= 5), { visibility: '2s' });
  await until(() => worker.jobs.length === 1);
  await using rival = start(queue, () => undefined);
  await until(() => isEmpty(queue.name));

  assert.deepEqual([worker.jobs.length, worker.jobs[0]?.signal.aborted, worker.errors, rival.jobs], [1, false, [], []]);
});

test('a worker that is cut off has its handler aborted, and cannot complete the job that another has taken', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = ({ url }) => url.endsWith('/renew') ? 'freeze' : undefined;
  const queue = store.queue('worker/cut-off');
  await queue.enqueue('pay');
  const pay = (job: Job<unknown>): Promise<void> => job.complete(tx => tx.increment('worker/paid'));
  await using worker = start(proxy.client().queue(queue.name), job => until(() => isEmpty(queue.name)).then(() => pay(job)), { visibility: '1s' });
  await until(() => worker.jobs.length === 1);
  await using rival = start(queue, pay);
  await until(() => worker.errors.length > 0);

  assert.deepEqual([worker.jobs[0]?.signal.reason, ...worker.errors].map(codeOf), ['lock-lost from the client', 'lock-lost from the server']);
  assert.deepEqual([rival.jobs[0]?.attempt, (await store.get('worker/paid'))?.json()], [2, 1]);
});

test("a renewal that is refused because of the handler's own commit does not abort the handler", async () => {
  await using proxy = await Proxy.start();
  proxy.once(/txn$/, 'withhold');
  const queue = proxy.client({ attemptTimeout: '2s' }).queue('worker/own-commit');
  await queue.enqueue('x');
  await using worker = start(queue, job => job.complete(tx => tx.increment('worker/own-commit')), { visibility: '3s' });
  await until(() => proxy.matching(/txn$/).length === 2 || worker.errors.length > 0);

  assert.deepEqual([worker.jobs[0]?.signal.aborted, worker.errors, proxy.matching(/renew$/).length > 0], [false, [], true]);
});

test('cancelling a running job aborts its handler', async () => {
  const queue = store.queue('worker/cancelled');
  await queue.enqueue('x');
  await using worker = start(queue, endless, { visibility: '3s' });
  await until(() => worker.jobs.length === 1);
  for await (const job of queue.jobs('running')) await queue.cancel(job);

  assert.equal(codeOf(await reasonOf(worker.jobs[0]!.signal)), 'lock-lost from the server');
});

test('a stop waits for the handlers, and returns an interrupted job without using its attempt', async () => {
  const queue = store.queue<string>('worker/stopped');
  await store.transact(tx => ['finishes', 'yields'].forEach(value => queue.in(tx).enqueue(value)));
  await using worker = start(queue, async job => {
    if (job.value === 'yields') return endless(job);
    await reasonOf(job.signal);
    return job.complete(tx => tx.put('worker/finished', 'yes'));
  }, { concurrency: 2 });
  await until(() => worker.jobs.length === 2);
  await queue.enqueue('later');
  await worker.stop();

  const left = await Array.fromAsync(queue.jobs('due'), job => [job.value, job.attempts] as const);
  assert.deepEqual(new Map(left), new Map([['yields', 0], ['later', 0]]));
  assert.deepEqual([(await store.get('worker/finished'))?.text(), (await queue.statistics()).running, worker.errors], ['yes', 0, []]);
});

test('a stop during a claim whose answer is lost returns its job, and runs no handler', async () => {
  await using proxy = await Proxy.start();
  const [queue, stop] = [store.queue('worker/stopped-claim'), new AbortController()];
  await queue.enqueue('x');
  proxy.fault = () => {
    stop.abort();
    return proxy.requests.length === 1 ? 'lose' : undefined;
  };
  await proxy.client().queue(queue.name).work(() => assert.fail(), { signal: stop.signal });

  assert.deepEqual(await Array.fromAsync(queue.jobs('due'), job => job.attempts), [0]);
  assert.equal(proxy.matching(/release$/).length, 1);
});

test('a worker outlasts an outage, and reports it', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = () => ({ status: 502 });
  await store.queue('worker/outage').enqueue('x');
  await using worker = start(proxy.client({ timeout: '100ms' }).queue('worker/outage'), () => undefined);
  await until(() => worker.errors.length > 0);
  proxy.fault = () => undefined;

  await until(() => isEmpty('worker/outage'));
});

test('failures are retried until the job is dead, unless they are permanent', async () => {
  const queue = store.queue<string>('worker/failing');
  await store.transact(tx => ['jammed', 'invalid'].forEach(value => queue.in(tx).enqueue(value)));
  await using worker = start(queue, ({ value }) => {
    throw value === 'jammed' ? new Error(value) : new PermanentJobError(value);
  }, { maxAttempts: 3, retryDelay: '1ms' });
  await until(async () => (await queue.statistics()).dead === 2);

  const dead = await Array.fromAsync(queue.jobs('dead'), job => [job.error, job.attempts] as const);
  assert.deepEqual([new Map(dead), worker.errors.length], [new Map([['Error: jammed', 3], ['PermanentJobError: invalid', 1]]), 4]);
});

test('the time limit aborts a handler', async () => {
  const queue = store.queue('worker/limited');
  await queue.enqueue('x');
  await using worker = start(queue, endless, { timeLimit: '1s', maxAttempts: 1 });
  await until(async () => (await queue.statistics()).dead === 1);

  assert.match(String(await reasonOf(worker.jobs[0]!.signal)), /time limit of 1000 ms/);
});

test('the last attempt at a job whose worker has died runs alone', async () => {
  const queue = store.queue<string>('worker/alone');
  await queue.enqueue('suspect');
  await fetch(`${endpoint}/v1/queues/worker%2Falone/claim`, { method: 'POST', body: '{"visibility":"1s","maxAttempts":2}' });
  await queue.enqueue('earlier');
  await using proxy = await Proxy.start();
  const log: string[] = [];
  await using _worker = start(proxy.client().queue<string>(queue.name), async ({ value }) => {
    log.push(`start ${value}`);
    if (value === 'earlier') await until(() => proxy.requests.filter(request => request.body.includes('"busy":true')).length >= 3);
    if (value === 'suspect') await queue.enqueue('later').then(() => queue.statistics());
    log.push(`end ${value}`);
  }, { concurrency: 4, maxAttempts: 2 });
  await until(() => log.length === 6);

  assert.deepEqual(log, ['earlier', 'suspect', 'later'].flatMap(value => [`start ${value}`, `end ${value}`]));
});

test('a schedule gives a worker jobs', async () => {
  const queue = store.queue<string>('worker/scheduled');
  const { next } = await queue.schedule('tick', { every: '1s' }, 'sweep');
  await using worker = start(queue, () => undefined);
  await until(() => worker.jobs.length > 0);

  assert.partialDeepStrictEqual(worker.jobs[0], { id: 'tick', value: 'sweep', scheduledFor: next });
});

test('a worker fails if it is configured wrongly', async () => {
  const queue = store.queue('worker/wrong');
  await assert.rejects(queue.work(endless, { concurrency: 0 }), RangeError);
  await assert.rejects(queue.work(endless, { visibility: '1ms' }), { code: 'bad-request' });
  await assert.rejects(new Store({ endpoints: [endpoint], keyspace: 'missing' }).queue('q').work(endless), { code: 'keyspace-not-found' });
});
