import type { Api } from './api.ts';
import { type Entry, listedEntry } from './entry.ts';
import { type ErrorCode, StoreError } from './errors.ts';
import { parseAnswer } from './failover.ts';
import type { ChangeEntry, Operations, WatchEventEntry } from './generated.ts';
import { ConnectionError } from './http.ts';
import { decodeKey } from './keys.ts';
import type { CallOptions } from './options.ts';
import { backoffMs, pause } from './time.ts';

/** A range of keys. `start` is inclusive, and `end` is exclusive. */
export interface KeyRange {
  prefix?: string;
  start?: string;
  end?: string;
}

export interface WatchOptions extends KeyRange, CallOptions {
  /** One key, in place of a range. */
  key?: string;
  /** Resumes after the event with this token. */
  from?: string;
  /** Unless `from` is given, begins with the existing records. */
  initial?: boolean;
}

export type Change = { type: 'put'; key: string; entry: Entry } | { type: 'delete' | 'expire'; key: string; entry?: undefined };

export interface WatchEvent {
  /**
   * After `open`, every later write is delivered. It comes again only if the initial list starts again, and `listed` ends that list. `progress` renews the
   * token while only other keys change.
   */
  type: 'open' | 'change' | 'listed' | 'progress';
  /** All changes of one revision of a bucket. */
  changes: Change[];
  /** Resumes the watch after this event. The events within the initial list have none. */
  token: string | undefined;
}

const heartbeatMs = 2000;
const headers = { Accept: 'application/x-ndjson', 'OrleansStore-Heartbeat': String(heartbeatMs) };

/** @internal */
export async function* watch(api: Api, { key, prefix, start, end, from, initial, signal }: WatchOptions): AsyncGenerator<WatchEvent> {
  if (key === '') throw new TypeError('The key must not be empty.');

  // Only the first connection has a timeout. It reveals a wrong endpoint, while an open watch outlasts any outage.
  for (let timeoutMs: number | undefined, failures = 0; ; timeoutMs = Infinity) {
    const isResumed = timeoutMs !== undefined && from !== undefined;

    // The OpenAPI document describes only the long poll, and therefore requires `wait`.
    const query = { key, prefix, start, end, from, initial: from === undefined ? initial : undefined } as Operations['watch']['query'];
    const { chunks, leave } = await api.send('watch', { query, headers, timeoutMs, waitMs: heartbeatMs, options: { signal } }, reply => reply);
    try {
      for await (const { event, token, changes, code, detail } of eventsOf(chunks)) {
        signal?.throwIfAborted();
        if (event === 'unavailable') break;
        if (event === 'compacted' || event === 'failed') throw new StoreError((code ?? event) as ErrorCode, detail ?? `The watch has ended with '${event}'.`);
        from = token ?? from;
        if (event === 'open' && isResumed) continue;
        if (event !== 'open') failures = 0;
        yield { type: event as WatchEvent['type'], changes: (changes ?? []).map(changeOf), token: token ?? undefined };
      }
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }

    signal?.throwIfAborted();
    leave();
    await pause(backoffMs(20, failures++), signal);
  }
}

/** Parses complete lines only, so an event that breaks off is delivered by the next connection. Empty lines are heartbeats. */
async function* eventsOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<WatchEventEntry> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunks) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    for (const line of lines.filter(Boolean)) yield parseAnswer<WatchEventEntry>(line);
  }
}

function changeOf(change: ChangeEntry): Change {
  const key = decodeKey(change.key);
  return change.type === 'put' ? { type: 'put', key, entry: listedEntry(change) } : { type: change.type as 'delete' | 'expire', key };
}
