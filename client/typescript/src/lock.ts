import { hostname } from 'node:os';
import { text as readText } from 'node:stream/consumers';
import type { Api } from './api.ts';
import { cleanUp, succeeds, unless } from './errors.ts';
import { parseAnswer, type Reply } from './failover.ts';
import type { HeldLockAnswer } from './generated.ts';
import type { Integer } from './json.ts';
import type { CallOptions } from './options.ts';
import { keepAlive } from './renewal.ts';
import { type Duration, milliseconds } from './time.ts';

export interface LockOptions extends CallOptions {
  /** How long the lock outlives a holder that has died; 30 s by default. */
  ttl?: Duration;
  /** How many callers may hold the lock at once; 1 by default. */
  permits?: number;
  /** Names the caller in lists of locks; `HOST:PID` by default. */
  text?: string;
}

const disposalTimeoutMs = 15_000;

/** A held lock, which is renewed until it is released or lost. Pass it as the option `lock` of the writes that it protects. */
export class Lock implements AsyncDisposable {
  readonly name: string;
  readonly token: string;
  /** The fencing token, which is higher for each later holder. */
  readonly fence: Integer;
  /** Aborts as soon as the lock may be lost, and when it is released. */
  readonly signal: AbortSignal;
  readonly #api: Api;
  readonly #end = new AbortController();
  readonly #renewal: Promise<void>;
  #release: Promise<boolean> | undefined;

  /** @internal */
  constructor(api: Api, name: string, { lock, fence, ttl }: HeldLockAnswer, confirmedAt: number) {
    this.name = name;
    this.token = lock;
    this.fence = fence;
    this.signal = this.#end.signal;
    this.#api = api;
    const call = { path: [name], query: { lock }, options: { signal: this.signal } };
    this.#renewal = keepAlive(milliseconds(ttl), confirmedAt, this.#end, timing => api.call('keepLockAlive', { ...call, ...timing }));
  }

  /** Releases the lock, and returns false if it was already lost. If this fails, the lock ends after its time to live. */
  release(options: CallOptions = {}): Promise<boolean> {
    this.#end.abort();
    return this.#release ??= this.#renewal.then(() => release(this.#api, this.name, this.token, options));
  }

  /** Releases the lock, and emits a process warning if that fails. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#release) await cleanUp(`The lock '${this.name}'`, options => this.release(options), disposalTimeoutMs);
  }
}

/** @internal Takes a lock. Unless the caller joins the wait queue, this fails with `lock-held` if the lock is taken. */
export async function acquire(api: Api, name: string, queue: boolean, { ttl, permits, text, signal }: LockOptions): Promise<Lock> {
  const call = { path: [name], options: { signal } };
  const body = { ttl, permits, queue, text: text ?? `${hostname()}:${process.pid}` };
  for (;;) {
    let sentAt = performance.now();
    let state: State | undefined = await api.send('takeLock', { ...call, body }, readState);
    const { lock } = state;
    const poll = async (): Promise<State | undefined> => {
      sentAt = performance.now();
      return unless('lock-lost', api.send('keepLockAlive', { ...call, query: { lock } }, readState));
    };

    try {
      while (state && !state.isHeld) state = await poll();

      // The time to live counts from before the request, so a wait or a failover may have used up most of it.
      if (state && performance.now() - sentAt > milliseconds(state.ttl) / 3) state = await poll();
    } catch (error) {
      await cleanUp(`The wait for the lock '${name}'`, options => release(api, name, lock, options));
      throw error;
    }

    // A caller that has stalled has lost its place, and begins again.
    if (state) return new Lock(api, name, state, sentAt);
  }
}

type State = HeldLockAnswer & { isHeld: boolean };

async function readState({ response, chunks }: Reply): Promise<State> {
  return { ...parseAnswer<HeldLockAnswer>(await readText(chunks)), isHeld: response.statusCode !== 202 };
}

function release(api: Api, name: string, lock: string, { signal }: CallOptions): Promise<boolean> {
  return succeeds('lock-lost', api.call('releaseLock', { path: [name], query: { lock }, options: { signal } }));
}
