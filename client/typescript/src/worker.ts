import { addAbortListener } from 'node:events';
import type { Api } from './api.ts';
import { Attempt, type Job, type JobHandler, type Workplace } from './attempt.ts';
import { hasCode, StoreError } from './errors.ts';
import type { ClaimAnswer, ClaimBody } from './generated.ts';
import { type Duration, milliseconds, pause } from './time.ts';

export interface WorkerOptions extends Pick<ClaimBody, 'maxAttempts' | 'retryDelay' | 'maxRetryDelay'> {
  /** Stops the worker. */
  signal?: AbortSignal;
  /** How many jobs run at once; 1 by default. */
  concurrency?: number;
  /** How long the job of a dead worker stays claimed; 30 s by default. */
  visibility?: Duration;
  /** How long an attempt may last; unlimited by default. */
  timeLimit?: Duration;
  /** Receives the errors of handlers and of the worker's own requests. By default, they are written to standard error. */
  onError?: (error: unknown, job: Job<unknown> | undefined) => void;
}

const maxJobsPerClaim = 64;
const idleWaitMs = 20_000;
const retryMs = 1000;
const stopGraceMs = 3000;

/**
 * @internal Claims jobs whenever a slot is free. The jobs of an abandoned claim would each lose an attempt. So a claim never waits for jobs, and outlives a
 * stop for a moment, while an idle worker waits with a request that takes no job.
 */
export async function work<T>(api: Api, queue: string, handler: JobHandler<T>, options: WorkerOptions): Promise<void> {
  const { signal, concurrency = 1, visibility = '30s', timeLimit, maxAttempts, retryDelay, maxRetryDelay, onError } = options;
  if (!Number.isInteger(concurrency) || concurrency < 1) throw new RangeError(`'concurrency' must be a positive integer, but is ${concurrency}.`);

  const end = new AbortController();
  const stop = signal ? AbortSignal.any([signal, end.signal]) : end.signal;
  const report = onError ?? ((error, job) => console.error(job ? `The job '${job.id}' of '${queue}' failed:` : `A worker of '${queue}' failed:`, error));
  const timeLimitMs = timeLimit === undefined ? undefined : milliseconds(timeLimit);
  const worker: Workplace<T> = { api, queue, handler, stop, report, visibilityMs: milliseconds(visibility), timeLimitMs };
  const terms = { visibility, timeLimit, maxAttempts, retryDelay, maxRetryDelay };
  const running = new Set<Promise<void>>();
  let last: ClaimAnswer | undefined;
  try {
    while (!stop.aborted) {
      if (running.size >= (last?.alone ? 1 : concurrency)) {
        await Promise.race(running);
        continue;
      }

      try {
        const isIdle = last?.jobs.length === 0 && !last.due && !last.drain;
        const limit = isIdle ? 0 : Math.min(concurrency - running.size, maxJobsPerClaim);
        last = await claim(worker, { ...terms, limit, busy: running.size > 0 }, running);

        // The next job must run alone. The wait is brief, because another worker may take that job.
        if (last.drain) await Promise.race([Promise.all(running), pause(retryMs, stop)]);
      } catch (error) {
        if (stop.aborted && error === stop.reason) break;
        if (isFatal(error, last !== undefined)) throw error;
        report(error, undefined);
        await pause(retryMs, stop);
      }
    }
  } finally {
    end.abort();
    await Promise.all(running);
  }
}

/** Claims jobs and starts their attempts. With the limit 0, it only waits until a job is due. */
async function claim<T>(worker: Workplace<T>, body: ClaimBody, running: Set<Promise<void>>): Promise<ClaimAnswer> {
  const { api, queue, stop, visibilityMs } = worker;
  if (body.limit === 0) {
    return api.call('claimJobs', { path: [queue], body: { ...body, wait: `${idleWaitMs}ms` }, waitMs: idleWaitMs, isRead: true, options: { signal: stop } });
  }

  const abandon = new AbortController();
  using _grace = addAbortListener(stop, () => setTimeout(() => abandon.abort(stop.reason), stopGraceMs).unref());
  const sentAt = performance.now();
  const answer = await api.call('claimJobs', { path: [queue], body, options: { signal: abandon.signal } });

  // After a failover the age of the claim is not known, so it is renewed at once instead of being given up.
  const claimedAt = Math.max(sentAt, performance.now() - visibilityMs / 3);
  for (const job of answer.jobs) {
    const attempt: Promise<void> = new Attempt(worker, job).run(claimedAt).finally(() => running.delete(attempt));
    running.add(attempt);
  }

  return answer;
}

/** Repeating these requests would hide a wrong configuration. But a keyspace is also missing while a restore replaces it. */
function isFatal(error: unknown, hasStarted: boolean): boolean {
  if (!(error instanceof StoreError)) return true;
  return error.code === 'keyspace-not-found' ? !hasStarted : hasCode(error, 'bad-request', 'key-too-large', 'unauthenticated', 'forbidden');
}
