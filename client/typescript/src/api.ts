import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { Failover, parseAnswer, type Reply, type Timing } from './failover.ts';
import { type Operations, routes } from './generated.ts';
import { stringifyJson } from './json.ts';
import { encodeKey, encodeKey64 } from './keys.ts';
import type { LockedOptions, StoreOptions, WriteOptions } from './options.ts';

/** The arguments of an operation. Those in the path and the query are plain text. */
export interface Call<Name extends keyof Operations> extends Timing {
  path?: string[];
  query?: Operations[Name]['query'];
  body?: Operations[Name]['body'];
  headers?: Record<string, string>;
  /** The options of the user's call, from which the signal, the idempotency key, the conditions and the locks are taken. */
  options: WriteOptions;
  /** Whether the call changes nothing, although its operation can. */
  isRead?: boolean;
}

/** Turns the operations of the OpenAPI document into requests. */
export class Api {
  readonly #failover: Failover;
  readonly #root: string;

  constructor(options: StoreOptions) {
    this.#failover = new Failover(options);
    this.#root = options.keyspace === undefined ? '/v1' : `/v1/keyspaces/${segment(options.keyspace, 'keyspace')}`;
  }

  /** Calls an operation, and returns its JSON answer. */
  call<Name extends keyof Operations>(name: Name, call: Call<Name>): Promise<Operations[Name]['answer']> {
    return this.send(name, call, async ({ response, chunks }) => {
      const body = await text(chunks);
      return response.statusCode === 204 ? undefined : parseAnswer<Operations[Name]['answer']>(body);
    });
  }

  /** Calls an operation, and leaves the body of a successful response to `read`. */
  async send<Name extends keyof Operations, T>(name: Name, call: Call<Name>, read: (reply: Reply) => T | Promise<T>): Promise<T> {
    const { method, path, takesKey } = routes[name];
    const { body, options, isRead, timeoutMs, attemptMs, waitMs } = call;
    const isJson = body !== undefined && !(body instanceof Uint8Array);
    return this.#failover.send({
      method,
      target: this.#root + target(path, call.path ?? [], { ...call.query, ...(options.lock && { lock: tokensOf(options).join() }) }),
      headers: { ...(isJson && { 'Content-Type': 'application/json' }), ...conditions(options), ...call.headers },
      body: isJson ? Buffer.from(stringifyJson(body)) : body as Uint8Array | undefined,
      signal: options.signal,
      idempotencyKey: takesKey && !isRead ? options.idempotencyKey ?? randomUUID() : undefined,
      timeoutMs,
      attemptMs,
      waitMs,
    }, read);
  }
}

/** Yields the items of all pages, up to a limit. It requests a page only when the previous one has been consumed. */
export async function* paginate<T>(
  read: (page: { cursor?: string; limit: number }) => Promise<{ items: T[]; next: string | null }>, limit = Infinity,
): AsyncGenerator<T> {
  const pageSize = 100;
  for (let cursor: string | undefined; limit > 0; ) {
    const { items, next } = await read({ cursor, limit: Math.min(limit, pageSize) });
    yield* items;
    limit -= items.length;
    if (next === null) return;
    cursor = next;
  }
}

export function tokensOf({ lock = [] }: LockedOptions): string[] {
  return [lock].flat().map(each => each.token);
}

function target(template: string, names: string[], query: Record<string, unknown>): string {
  // The web server refuses the byte 0 in a path.
  if (template === routes.getKey.path && names[0]?.includes('\0')) return target(routes.scan.path, [], { ...query, key64: encodeKey64(names[0]) });

  let index = 0;
  const path = template.replace(/\{(\w+)\}/g, (_, parameter: string) => segment(names[index++], parameter));
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${encodeKey(name).replace('%2e', '.')}=${typeof value === 'string' ? encodeKey(value) : stringifyJson(value)}`);
  return pairs.length > 0 ? `${path}?${pairs.join('&')}` : path;
}

/** An empty segment would select another route. */
function segment(name: string | undefined, parameter: string): string {
  if (typeof name !== 'string' || name === '') throw new TypeError(`The ${parameter} must be a string that is not empty.`);
  return encodeKey(name);
}

function conditions({ revision, exists }: WriteOptions): Record<string, string> {
  return {
    ...(exists !== undefined && { [exists ? 'If-Match' : 'If-None-Match']: '*' }),
    ...(revision !== undefined && { 'If-Match': `"${stringifyJson(revision)}"` }),
  };
}
