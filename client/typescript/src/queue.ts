import { type Api, paginate } from './api.ts';
import type { JobHandler } from './attempt.ts';
import { succeeds } from './errors.ts';
import type { EnqueueAnswer, EnqueueBody, JobEntry, Operations, QueueAnswer, ScheduleEntry } from './generated.ts';
import type { CallOptions, ChangeOptions } from './options.ts';
import type { Duration } from './time.ts';
import type { Transaction } from './transaction.ts';
import { work, type WorkerOptions } from './worker.ts';

export interface EnqueueOptions {
  /** How long the job waits before it is due. */
  delay?: Duration;
  /** When the job is due, in place of `delay`. */
  at?: Date;
  /** No job is added while another one with this id waits for its first attempt. */
  id?: string;
}

/** A cron expression with an IANA time zone, which is UTC by default, or an interval. */
export type Recurrence = { cron: string; zone?: string } | { every: Duration };

/** A job that waits for its first attempt, by its id, or any job, by its `key` from a list. */
export type JobSelector = string | { key: string };

export type JobState = NonNullable<Operations['listJobs']['query']['state']>;

/** A queue within a transaction. */
export interface TransactionQueue<T> {
  enqueue: (value: T, options?: EnqueueOptions) => void;
  cancel: (job: JobSelector) => void;
}

/** A queue of jobs whose values are JSON. The client does not check that a stored value has the type `T`. */
export class Queue<T> {
  readonly name: string;
  readonly #api: Api;

  /** @internal */
  constructor(api: Api, name: string) {
    this.name = name;
    this.#api = api;
  }

  enqueue(value: T, options: EnqueueOptions & ChangeOptions = {}): Promise<EnqueueAnswer> {
    return this.#api.call('enqueueJob', { path: [this.name], body: jobOf(value, options), options });
  }

  /** Deletes a job, and returns whether it was found. */
  cancel(job: JobSelector, options: ChangeOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('cancelJobs', { path: [this.name], body: selectionOf(job), options }));
  }

  /** Makes a job due now, and returns whether it was found. A dead job gets all its attempts back. */
  retry(job: JobSelector, options: ChangeOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('retryJobs', { path: [this.name], body: selectionOf(job), options }));
  }

  /** Lists the jobs in a state. */
  jobs(state: JobState, { limit, signal }: CallOptions & { limit?: number } = {}): AsyncGenerator<JobEntry & { value: T }> {
    const jobs = paginate(page => this.#api.call('listJobs', { path: [this.name], query: { ...page, state }, options: { signal } }), limit);
    return jobs as AsyncGenerator<JobEntry & { value: T }>;
  }

  /** Counts the jobs in each state. */
  statistics(options: CallOptions = {}): Promise<QueueAnswer> {
    return this.#api.call('getQueue', { path: [this.name], options });
  }

  /** Creates or changes a recurring job. A program can declare it at every start. */
  schedule(id: string, recurrence: Recurrence, value: T, options: ChangeOptions = {}): Promise<ScheduleEntry> {
    return this.#api.call('putSchedule', { path: [this.name, id], body: { ...recurrence, value }, options });
  }

  /** Ends a recurring job, and returns whether it existed. The jobs that it has added stay. */
  unschedule(id: string, options: ChangeOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('deleteSchedule', { path: [this.name, id], options }));
  }

  schedules(options: CallOptions = {}): AsyncGenerator<ScheduleEntry> {
    return paginate(query => this.#api.call('listSchedules', { path: [this.name], query, options }));
  }

  /**
   * Runs a handler for each due job until the signal aborts, and returns when the running handlers have ended. It outlasts outages, and fails only if the
   * store refuses its credential or its options, or has no such keyspace at the start.
   */
  work(handler: JobHandler<T>, options: WorkerOptions = {}): Promise<void> {
    return work(this.#api, this.name, handler, options);
  }

  /** Returns the calls that take part in a transaction. */
  in(tx: Transaction): TransactionQueue<T> {
    return {
      enqueue: (value, options = {}) => tx.write(this.#api, { enqueue: { queue: this.name, ...jobOf(value, options) } }),
      cancel: job => tx.write(this.#api, { cancelJob: { queue: this.name, ...selectionOf(job) } }),
    };
  }
}

function jobOf(value: unknown, { delay, at, id }: EnqueueOptions): EnqueueBody {
  return { value, delay, id, at: at?.toISOString() };
}

function selectionOf(job: JobSelector): { id: string } | { key: string } {
  return typeof job === 'string' ? { id: job } : { key: job.key };
}
