import { type Api, paginate } from './api.ts';
import { readEntry } from './entry.ts';
import { StoreError, succeeds, unless } from './errors.ts';
import type { CollectionBody, DocumentEntry, QueryBody } from './generated.ts';
import type { Integer } from './json.ts';
import type { CallOptions, Expiry, ReadOptions, WriteOptions } from './options.ts';
import { backoffMs, pause } from './time.ts';
import type { Transaction } from './transaction.ts';

export interface Item<T> {
  id: string;
  document: T;
  revision: Integer;
  /** When the document expires, as an RFC 3339 time. */
  expires?: string;
}

/** A JSON Merge Patch. It replaces the members that it has, merges objects, and removes the members that are null. */
export type Patch<T> = { [Name in keyof T]?: PatchValue<T[Name]> | null };
type PatchValue<T> = T extends readonly unknown[] ? T : T extends object ? Patch<T> : T;

export type Query = Omit<QueryBody, 'count' | 'guard' | 'cursor' | 'limit'>;

/** A collection within a transaction. */
export interface TransactionCollection<T> {
  /** Reads a document. The transaction commits only if the document is still the same, or still missing. */
  get: (id: string) => Promise<Item<T> | undefined>;
  put: (id: string, document: T, options?: Expiry) => void;
  patch: (id: string, patch: Patch<T>) => void;
  delete: (id: string) => void;
}

/** JSON documents with indexes. The client does not check that a stored document has the type `T`. */
export class Collection<T extends object> {
  readonly name: string;
  readonly #api: Api;

  /** @internal */
  constructor(api: Api, name: string) {
    this.name = name;
    this.#api = api;
  }

  /** Adds the missing indexes, and waits until they are built. It fails with `index-not-ready` if stored documents do not fit one of them. */
  async define(schema: Omit<CollectionBody, 'create'>, { signal }: CallOptions = {}): Promise<void> {
    const call = { path: [this.name], options: { signal } };
    let status = await this.#api.call('putCollection', { ...call, body: schema });
    for (let polls = 0; status.preparing || !status.settled; polls++) {
      if (status.stall) throw new StoreError('unavailable', `The indexes of '${this.name}' are declared, but their work has stalled. ${status.stall}`);
      await pause(backoffMs(20, polls), signal);
      status = await this.#api.call('getCollection', call);
    }

    const names = [schema.rebuild, ...(schema.indexes ?? []).map(index => index.name)];
    const failed = status.indexes.find(index => index.state === 'failed' && names.includes(index.name));
    if (failed) {
      const problems = failed.problems.map(({ id, message }) => `\n${id}: ${message}`).join('');
      throw new StoreError('index-not-ready', `The index '${failed.name}' of '${this.name}' has failed. Correct the documents, and rebuild it.${problems}`);
    }
  }

  async get(id: string, options: ReadOptions = {}): Promise<Item<T> | undefined> {
    const call = { path: [this.name, id], query: { consistency: options.consistency }, options };
    const entry = await unless('not-found', this.#api.send('getDocument', call, reply => readEntry(id, reply)));
    return entry && { id, document: entry.json<T>(), revision: entry.revision, expires: entry.expires };
  }

  /** Creates or replaces a document, and returns its new revision. */
  async put(id: string, document: T, options: WriteOptions & Expiry = {}): Promise<Integer> {
    return (await this.#api.call('putDocument', { path: [this.name, id], query: { ttl: options.ttl }, body: document, options })).revision;
  }

  /** Changes members of a document, and returns its new revision. It fails with `not-found` if the document is missing. */
  async patch(id: string, patch: Patch<T>, options: WriteOptions = {}): Promise<Integer> {
    return (await this.#api.call('patchDocument', { path: [this.name, id], body: patch, options })).revision;
  }

  /** Deletes a document, and returns whether it existed. */
  delete(id: string, options: WriteOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('deleteDocument', { path: [this.name, id], options }));
  }

  /** Lists the documents in the order of their ids. */
  list({ limit, consistency, signal }: ReadOptions & { limit?: number } = {}): AsyncGenerator<Item<T>> {
    return paginate(async page => {
      const { items, next } = await this.#api.call('listDocuments', { path: [this.name], query: { ...page, consistency }, options: { signal } });
      return { items: items.map(itemOf<T>), next };
    }, limit);
  }

  /** Yields the matches in the order of the index: all of them, or the first `limit`. */
  query({ limit, ...query }: Query & { limit?: number }, options: ReadOptions = {}): AsyncGenerator<Item<T>> {
    return paginate(page => this.page({ ...query, ...page }, options), limit);
  }

  /** Returns one page of matches, which may be short or empty. Until `next` is null, pass it as the `cursor` of the same query. */
  async page(query: Query & Pick<QueryBody, 'cursor' | 'limit'>, options: ReadOptions = {}): Promise<{ items: Array<Item<T>>; next: string | null }> {
    const { items, next } = await this.#api.call('queryIndex', { path: [this.name], query: { consistency: options.consistency }, body: query, options });
    return { items: items.map(itemOf<T>), next };
  }

  async count(query: Query, options: ReadOptions = {}): Promise<number> {
    const body = { ...query, count: true };
    return Number((await this.#api.call('queryIndex', { path: [this.name], query: { consistency: options.consistency }, body, options })).count);
  }

  /** Returns the calls that take part in a transaction. */
  in(tx: Transaction): TransactionCollection<T> {
    const [api, collection] = [this.#api, this.name];
    return {
      get: id => tx.read(api, { collection, id }, options => this.get(id, options)),
      put: (id, document, { ttl } = {}) => tx.write(api, { putDocument: { collection, id, document, ttl } }, { collection, id }),
      patch: (id, patch) => tx.write(api, { patchDocument: { collection, id, patch } }, { collection, id }),
      delete: id => tx.write(api, { deleteDocument: { collection, id } }, { collection, id }),
    };
  }
}

function itemOf<T>({ id, document, revision, expires }: DocumentEntry): Item<T> {
  return { id, document: document as T, revision, expires: expires ?? undefined };
}
