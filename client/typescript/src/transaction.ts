import { type Api, tokensOf } from './api.ts';
import { contentOf, type Entry, getRecord } from './entry.ts';
import { hasCode, StoreError, succeeds } from './errors.ts';
import type { CompareBody, StepBody } from './generated.ts';
import { type Integer, parseJson, stringifyJson } from './json.ts';
import { encodeKey } from './keys.ts';
import type { CallOptions, Expiry, LockedOptions } from './options.ts';
import { backoffMs, pause } from './time.ts';

export interface PutOptions extends Expiry {
  contentType?: string;
}

/** A result outside the bounds fails with `out-of-range`. `ttl` applies only if the increment creates the record. */
export interface IncrementOptions extends Expiry {
  min?: Integer;
  max?: Integer;
}

export type TransactionFunction<T> = (tx: Transaction) => T | Promise<T>;

/** A record, by its encoded key, or a document. */
type Subject = { key: string } | { collection: string; id: string };

const maxRounds = 100;

/** One round of a transaction. Its reads see the stored state, and its writes are collected until its function returns. */
export class Transaction {
  readonly #api: Api;
  readonly #signal: AbortSignal | undefined;
  readonly #guards = new Map<string, CompareBody>();
  readonly #written = new Set<string>();
  readonly #steps: StepBody[] = [];
  #isOpen = true;

  private constructor(api: Api, signal: AbortSignal | undefined) {
    this.#api = api;
    this.#signal = signal;
  }

  /** @internal Runs rounds until one commits. No round begins before the previous one is known to have changed nothing. */
  static async run<T>(api: Api, work: TransactionFunction<T>, options: LockedOptions): Promise<T> {
    for (let round = 0; round < maxRounds; round++) {
      options.signal?.throwIfAborted();
      const tx = new Transaction(api, options.signal);
      try {
        const result = await Promise.try(work, tx).finally(() => tx.#isOpen = false);
        if (await tx.#tryCommit(tokensOf(options))) return result;
      } catch (error) {
        // The function may have failed, or chosen a write that the store refuses, only because it has read an outdated or inconsistent state.
        if (hasCode(error, 'outcome-unknown', 'unavailable') || options.signal?.aborted || await tx.#areReadsCurrent()) throw error;
      }

      await pause(backoffMs(2, Math.min(round, 6)), options.signal);
    }

    throw new StoreError('throttled', `The transaction conflicted with other writes ${maxRounds} times in a row. Nothing was written.`);
  }

  /** Reads a record. The transaction commits only if the record is still the same, or still missing. */
  get(key: string): Promise<Entry | undefined> {
    return this.read(this.#api, { key: encodeKey(key) }, options => getRecord(this.#api, key, options));
  }

  put(key: string, value: string | Uint8Array, { ttl, contentType }: PutOptions = {}): void {
    const content = contentOf(value, contentType);
    this.#writeRecord(key, encoded => ({ put: { key: encoded, value: content.bytes.toBase64(), contentType: content.contentType, ttl } }));
  }

  putJson(key: string, value: unknown, options: Expiry = {}): void {
    this.put(key, stringifyJson(value), { ...options, contentType: 'application/json' });
  }

  delete(key: string): void {
    this.#writeRecord(key, encoded => ({ delete: { key: encoded } }));
  }

  /** Adds to a counter. This causes no conflict unless the transaction also reads the key. */
  increment(key: string, by: Integer = 1, { min, max, ttl }: IncrementOptions = {}): void {
    this.#writeRecord(key, encoded => ({ increment: { key: encoded, by, min, max, ttl } }));
  }

  /** @internal Performs a read, and makes its revision a condition of the commit. */
  async read<T extends { revision: Integer }>(api: Api, subject: Subject, get: (options: CallOptions) => Promise<T | undefined>): Promise<T | undefined> {
    this.#check(api);
    if (this.#written.has(stringifyJson(subject))) throw new TypeError(`The transaction has already written ${stringifyJson(subject)}. Read it first.`);
    const found = await get({ signal: this.#signal });
    const guard = { ...subject, revision: found?.revision ?? 0 };
    this.#guards.set(stringifyJson(guard), guard);
    return found;
  }

  /** @internal Adds a step to the commit. */
  write(api: Api, step: StepBody, subject?: Subject): void {
    this.#check(api);
    this.#steps.push(parseJson<StepBody>(stringifyJson(step))); // The copy keeps later changes of the caller's objects out of the commit.
    if (subject) this.#written.add(stringifyJson(subject));
  }

  #writeRecord(key: string, step: (encoded: string) => StepBody): void {
    const encoded = encodeKey(key);
    this.write(this.#api, step(encoded), { key: encoded });
  }

  #check(api: Api): void {
    if (api !== this.#api) throw new TypeError('The transaction belongs to another Store object.');
    if (!this.#isOpen) throw new TypeError('The function of the transaction has already returned. Await everything within it.');
  }

  async #tryCommit(locks: string[]): Promise<boolean> {
    if (this.#steps.length === 0) return this.#guards.size <= 1 || this.#areReadsCurrent();

    // oxlint-disable-next-line unicorn/no-thenable -- The server's format names this member, and it is no function.
    const body = { if: [...this.#guards.values()], then: this.#steps, lock: locks.length > 0 ? locks : undefined };
    try {
      await this.#api.call('transact', { body, options: { signal: this.#signal } });
      return true;
    } catch (error) {
      if (hasCode(error, 'precondition-failed') && (error.problem?.failedGuard?.index ?? Infinity) < body.if.length) return false;
      throw error;
    }
  }

  async #areReadsCurrent(): Promise<boolean> {
    const body = { if: [...this.#guards.values()] };
    return body.if.length === 0 || succeeds('precondition-failed', this.#api.call('transact', { body, isRead: true, options: { signal: this.#signal } }));
  }
}
