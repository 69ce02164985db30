import { Api, paginate } from './api.ts';
import { Collection } from './collection.ts';
import { contentOf, type Entry, getRecord, listedEntry } from './entry.ts';
import { succeeds, unless } from './errors.ts';
import { Files } from './files.ts';
import { type Integer, stringifyJson } from './json.ts';
import { acquire, type Lock, type LockOptions } from './lock.ts';
import type { Expiry, LockedOptions, ReadOptions, StoreOptions, WriteOptions } from './options.ts';
import { Queue } from './queue.ts';
import { type IncrementOptions, type PutOptions, Transaction, type TransactionFunction } from './transaction.ts';
import { type KeyRange, watch, type WatchEvent, type WatchOptions } from './watch.ts';

export interface ListOptions extends KeyRange, ReadOptions {
  /** The most records to yield; all by default. */
  limit?: number;
  descending?: boolean;
}

/** A client of one keyspace. Create one and keep it. It connects on demand, and its idle connections do not keep the process alive. */
export class Store {
  readonly files: Files;
  readonly #api: Api;

  constructor(options: StoreOptions) {
    this.#api = new Api(options);
    this.files = new Files(this.#api);
  }

  /** Reads a record, or returns undefined if it is missing. */
  get(key: string, options: ReadOptions = {}): Promise<Entry | undefined> {
    return getRecord(this.#api, key, options);
  }

  /** Creates or replaces a record, and returns its new revision. */
  async put(key: string, value: string | Uint8Array, options: PutOptions & WriteOptions = {}): Promise<Integer> {
    const { bytes, contentType } = contentOf(value, options.contentType);
    const headers = { 'Content-Type': contentType };

    // All attempts must send the same bytes, even if the caller changes its array meanwhile.
    return (await this.#api.call('putKey', { path: [key], query: { ttl: options.ttl }, headers, body: Buffer.from(bytes), options })).revision;
  }

  /** Stores a value as JSON, and returns the new revision. */
  async putJson(key: string, value: unknown, options: Expiry & WriteOptions = {}): Promise<Integer> {
    return this.put(key, stringifyJson(value), { ...options, contentType: 'application/json' });
  }

  /** Deletes a record, and returns whether it existed. */
  delete(key: string, options: WriteOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('deleteKey', { path: [key], options }));
  }

  /** Adds to a 64-bit counter, and returns its new value. A missing record counts as 0. */
  async increment(key: string, by: Integer = 1, options: IncrementOptions & WriteOptions = {}): Promise<Integer> {
    const { min, max, ttl } = options;
    return (await this.#api.call('incrementKey', { path: [key], query: { increment: by, min, max, ttl }, options })).value;
  }

  /** Lists records in the order of their keys. The list is no snapshot, so it may show writes that happen meanwhile. */
  async *list({ prefix, start, end, limit, descending, consistency, signal }: ListOptions = {}): AsyncGenerator<Entry> {
    const query = { prefix, start, end, consistency, values: true, order: descending ? 'descending' as const : undefined };
    for await (const item of paginate(page => this.#api.call('scan', { query: { ...query, ...page }, options: { signal } }), limit)) yield listedEntry(item);
  }

  /** Yields changes until the signal aborts, and resumes after any outage. It fails with `compacted` if the history no longer reaches its token. */
  watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent> {
    return watch(this.#api, options);
  }

  /**
   * Runs a function, and commits its writes atomically if nothing that it has read has changed. Otherwise the function runs again, so it must have no other
   * effects. Neither a result nor an error that comes from inconsistent reads reaches the caller.
   */
  transact<T>(work: TransactionFunction<T>, options: LockedOptions = {}): Promise<T> {
    return Transaction.run(this.#api, work, options);
  }

  /** Waits for a lock in order of arrival. The signal ends only the wait. */
  lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return acquire(this.#api, name, true, options);
  }

  /** Takes a lock, or returns undefined if it is held. */
  tryLock(name: string, options: LockOptions = {}): Promise<Lock | undefined> {
    return unless('lock-held', acquire(this.#api, name, false, options));
  }

  collection<T extends object = Record<string, unknown>>(name: string): Collection<T> {
    return new Collection<T>(this.#api, name);
  }

  queue<T = unknown>(name: string): Queue<T> {
    return new Queue<T>(this.#api, name);
  }
}
