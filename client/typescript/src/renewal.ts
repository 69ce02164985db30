import { StoreError } from './errors.ts';
import type { Timing } from './failover.ts';
import { pause, timerDelay } from './time.ts';

/** The share of a time to live that the client relies on. The rest allows for clocks that run at different rates. */
const trustedShare = 0.98;

/**
 * Renews a lock or a claim after each third of its time to live, until `end` aborts. It aborts `end` itself as soon as the store refuses a renewal, or the
 * time to live may have passed. That time counts from before the request that has confirmed it, which is `confirmedAt` for the first one.
 */
export async function keepAlive(ttlMs: number, confirmedAt: number, end: AbortController, renew: (timing: Timing) => Promise<unknown>): Promise<void> {
  // Short attempts keep one frozen endpoint from using up the time to live.
  const timing = { timeoutMs: Infinity, attemptMs: Math.max(500, Math.ceil(ttlMs / 6)) };
  const expire = (): void => end.abort(new StoreError('lock-lost', `No renewal was confirmed for ${ttlMs} ms, so another caller may have taken over.`));
  try {
    while (!end.signal.aborted) {
      using _expiry = setTimeout(expire, timerDelay(confirmedAt + ttlMs * trustedShare - performance.now()));
      await pause(confirmedAt + ttlMs / 3 - performance.now(), end.signal);
      confirmedAt = performance.now();
      await renew(timing);
    }
  } catch (error) {
    end.abort(error);
  }
}
