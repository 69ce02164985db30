import { addAbortListener } from 'node:events';
import { inspect } from 'node:util';
import type { Api } from './api.ts';
import { PermanentJobError, unless } from './errors.ts';
import type { ClaimedJob } from './generated.ts';
import type { LockedOptions } from './options.ts';
import { keepAlive } from './renewal.ts';
import { timerDelay } from './time.ts';
import { Transaction, type TransactionFunction } from './transaction.ts';

export interface Job<T> extends Omit<ClaimedJob, 'key' | 'value'> {
  value: T;
  /** Aborts when the worker stops, when the time limit has passed, and as soon as the job may be cancelled or belong to another worker. */
  signal: AbortSignal;
  /** Completes the job in a transaction, whose writes therefore happen exactly once. It fails with `lock-lost` if the worker no longer has the job. */
  complete: <Result>(work: TransactionFunction<Result>, options?: LockedOptions) => Promise<Result>;
}

/** Returning completes the job. Throwing fails the attempt, unless the worker is stopping and the error comes from `job.signal`. */
export type JobHandler<T> = (job: Job<T>) => unknown;

/** @internal The parts of a worker that its attempts need. */
export interface Workplace<T> {
  api: Api;
  queue: string;
  handler: JobHandler<T>;
  visibilityMs: number;
  timeLimitMs: number | undefined;
  stop: AbortSignal;
  report: (error: unknown, job: Job<T>) => void;
}

const maxErrorLength = 2000;

/** @internal One attempt at a claimed job. It renews the claim while the handler runs, and then completes, fails or releases the job. */
export class Attempt<T> {
  readonly #worker: Workplace<T>;
  readonly #key: string;
  readonly #job: Job<T>;
  readonly #handling = new AbortController();
  readonly #claim = new AbortController();
  #state: 'running' | 'committing' | 'completed' = 'running';

  constructor(worker: Workplace<T>, { key, ...job }: ClaimedJob) {
    this.#worker = worker;
    this.#key = key;
    this.#job = { ...job, value: job.value as T, signal: this.#handling.signal, complete: (work, options = {}) => this.#complete(work, options) };
  }

  /** Runs the attempt. Its errors are reported and not thrown, because the store gives the job to a worker again. */
  async run(claimedAt: number): Promise<void> {
    const { api, queue, visibilityMs, stop, report } = this.#worker;
    const call = { path: [queue], body: { key: this.#key }, options: {} };
    const renewal = keepAlive(visibilityMs, claimedAt, this.#claim, timing =>
      api.call('renewJob', { ...call, ...timing, options: { signal: this.#claim.signal } }));
    try {
      const failure = await this.#handle();
      const isStopped = failure && stop.aborted && isCausedBy(failure.error, stop.reason);
      if (failure && !isStopped) report(failure.error, this.#job);
      if (this.#state === 'completed') return;

      if (!failure) await api.call('completeJob', call);
      else if (isStopped) await api.call('releaseJob', call);
      else await unless('lock-lost', api.call('failJob', { ...call, body: { ...call.body, ...describe(failure.error) } }));
    } catch (error) {
      report(error, this.#job);
    } finally {
      this.#claim.abort();
      await renewal;
    }
  }

  async #handle(): Promise<{ error: unknown } | undefined> {
    const { handler, timeLimitMs, stop } = this.#worker;
    const exceed = (): void => this.#handling.abort(new DOMException(`The attempt has exceeded its time limit of ${timeLimitMs} ms.`, 'TimeoutError'));
    using _limit = timeLimitMs === undefined ? undefined : setTimeout(exceed, timerDelay(timeLimitMs));
    using _stop = addAbortListener(stop, () => this.#handling.abort(stop.reason));
    using _loss = addAbortListener(this.#claim.signal, () => this.#forwardLoss());
    try {
      stop.throwIfAborted();
      await handler(this.#job);
      return undefined;
    } catch (error) {
      return { error };
    }
  }

  async #complete<Result>(work: TransactionFunction<Result>, options: LockedOptions): Promise<Result> {
    const { api, queue } = this.#worker;
    if (this.#state !== 'running') throw new TypeError('The job has already been completed.');
    try {
      const result = await Transaction.run(api, async tx => {
        this.#resume();
        const value = await work(tx);
        tx.write(api, { completeJob: { queue, key: this.#key } });
        this.#state = 'committing';
        return value;
      }, options);
      this.#state = 'completed';
      this.#claim.abort();
      return result;
    } catch (error) {
      this.#resume();
      throw error;
    }
  }

  #resume(): void {
    this.#state = 'running';
    this.#forwardLoss();
  }

  /** The handler's own commit also ends the claim, so a refused renewal means nothing until the result of that commit is known. */
  #forwardLoss(): void {
    if (this.#state === 'running' && this.#claim.signal.aborted) this.#handling.abort(this.#claim.signal.reason);
  }
}

/** Node.js wraps the reason of a signal in an `AbortError`, and this client may wrap it in an `OutcomeUnknownError`. */
function isCausedBy(error: unknown, reason: unknown): boolean {
  return error === reason || (error instanceof Error && (error.name === 'AbortError' || error.cause === reason));
}

function describe(error: unknown): { error: string; permanent: boolean } {
  const text = error instanceof Error ? String(error) : inspect(error);
  return { error: text.slice(0, maxErrorLength).toWellFormed(), permanent: error instanceof PermanentJobError };
}
