import type { ProblemAnswer } from './generated.ts';

export type ErrorCode = ProblemAnswer['code'];

/** The store has refused a call, or could not be reached. Unless this is an {@link OutcomeUnknownError}, the call has changed nothing. */
export class StoreError extends Error {
  override name = 'StoreError';
  readonly code: ErrorCode;
  /** The response of the server, with details such as the `refusal` of a document. */
  readonly problem: ProblemAnswer | undefined;

  constructor(code: ErrorCode, message: string, { problem, ...options }: { problem?: ProblemAnswer; cause?: unknown } = {}) {
    super(message, options);
    this.code = code;
    this.problem = problem;
  }
}

/** A write was sent, but the call timed out or was aborted before its answer arrived. The write may have taken effect, or may still do so. */
export class OutcomeUnknownError extends StoreError {
  override name = 'OutcomeUnknownError';
  /** The same call with this `idempotencyKey` takes effect only once, for as long as the store remembers the key. */
  readonly idempotencyKey: string;

  constructor(idempotencyKey: string, cause: unknown) {
    super('outcome-unknown', `The write with the idempotency key '${idempotencyKey}' got no answer. It may or may not take effect.`, { cause });
    this.idempotencyKey = idempotencyKey;
  }
}

/** Thrown by the handler of a job that no further attempt can complete. The job becomes a dead letter at once. */
export class PermanentJobError extends Error {
  override name = 'PermanentJobError';
}

export function hasCode(error: unknown, ...codes: ErrorCode[]): error is StoreError {
  return error instanceof StoreError && codes.includes(error.code);
}

/** Returns the result of a call, or undefined if it fails with the expected code. */
export async function unless<T>(expected: ErrorCode, call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (hasCode(error, expected)) return undefined;
    throw error;
  }
}

/** Returns false if a call fails with the expected code. */
export async function succeeds(expected: ErrorCode, call: Promise<unknown>): Promise<boolean> {
  return await unless(expected, call.then(() => true)) ?? false;
}

/** Tries to free something that also expires by itself. A failure is only a warning, so that it does not replace the outcome of the caller's work. */
export async function cleanUp(subject: string, free: (options: { signal: AbortSignal }) => Promise<unknown>, timeoutMs = 2000): Promise<void> {
  try {
    await free({ signal: AbortSignal.timeout(timeoutMs) });
  } catch (error) {
    process.emitWarning(`${subject} could not be ended in the store, and stays until it expires. ${String(error)}`);
  }
}
