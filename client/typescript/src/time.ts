import { setTimeout as sleep } from 'node:timers/promises';

/** A whole number with a unit, such as `500ms`, `30s` or `7d`. */
export type Duration = `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

const units: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

export function milliseconds(duration: string): number {
  const [, count, unit = ''] = /^(\d+)(ms|s|m|h|d)$/.exec(duration) ?? [];
  if (!units[unit]) throw new RangeError(`'${duration}' is not a duration. Write a whole number with a unit, such as '500ms' or '30s'.`);
  return Number(count) * units[unit];
}

/** Limits a delay to the range of a timer, which would otherwise fire at once. */
export function timerDelay(delayMs: number): number {
  return Math.min(Math.max(delayMs, 0), 2 ** 31 - 1);
}

/** Waits for a time, or until the signal aborts. The caller must check the signal. */
export async function pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  try {
    await sleep(timerDelay(delayMs), undefined, { signal });
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

/** Returns a delay that doubles with each failure up to a second. Half of it is random, so that callers do not retry together. */
export function backoffMs(firstMs: number, earlierFailures: number): number {
  return Math.min(firstMs * 2 ** earlierFailures, 1000) * (1 + Math.random()) / 2;
}
