import { buffer } from 'node:stream/consumers';
import type { Api } from './api.ts';
import { unless } from './errors.ts';
import type { Reply } from './failover.ts';
import { ConnectionError } from './http.ts';
import { type Integer, parseJson } from './json.ts';
import { decodeKey } from './keys.ts';
import type { ReadOptions } from './options.ts';

interface Metadata {
  revision: Integer;
  contentType?: string | null;
  expires?: string | null;
}

/** A record as it was read. */
export class Entry {
  readonly key: string;
  readonly value: Uint8Array;
  readonly revision: Integer;
  readonly contentType: string | undefined;
  /** When the record expires, as an RFC 3339 time. */
  readonly expires: string | undefined;

  /** @internal */
  constructor(key: string, value: Uint8Array, { revision, contentType, expires }: Metadata) {
    this.key = key;
    this.value = value;
    this.revision = revision;
    this.contentType = contentType ?? undefined;
    this.expires = expires ?? undefined;
  }

  /** Decodes the value, and throws if it is not UTF-8. */
  text(): string {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(this.value);
  }

  /** Parses the value as JSON, which includes the digits of a counter. */
  json<T = unknown>(): T {
    return parseJson<T>(this.text());
  }
}

/** @internal Converts a record of a list or a watch. */
export function listedEntry(item: Metadata & { key: string; value?: string | null }): Entry {
  return new Entry(decodeKey(item.key), Uint8Array.fromBase64(item.value ?? ''), item);
}

/** @internal Reads a record or a document from the response to a get. */
export async function readEntry(key: string, { response: { headers }, chunks }: Reply): Promise<Entry> {
  const value = new Uint8Array(await buffer(chunks));
  const revision = /"(\d+)"/.exec(headers.etag ?? '')?.[1];
  if (!revision) throw new ConnectionError('The response has no revision.', true);
  return new Entry(key, value, { revision: parseJson(revision), contentType: headers['content-type'], expires: headers['orleansstore-expires'] as string });
}

/** @internal */
export function getRecord(api: Api, key: string, options: ReadOptions): Promise<Entry | undefined> {
  return unless('not-found', api.send('getKey', { path: [key], query: { consistency: options.consistency }, options }, reply => readEntry(key, reply)));
}

/** @internal Returns the bytes of a value, and its content type. */
export function contentOf(value: string | Uint8Array, contentType?: string): { bytes: Uint8Array; contentType: string } {
  if (typeof value === 'string') return { bytes: Buffer.from(value), contentType: contentType ?? 'text/plain; charset=utf-8' };
  if (value instanceof Uint8Array) return { bytes: value, contentType: contentType ?? 'application/octet-stream' };
  throw new TypeError('A value must be a string or a Uint8Array. Store other values with putJson.');
}
