import type { Integer } from './json.ts';
import type { Duration } from './time.ts';

export interface StoreOptions {
  /** The URLs of the datacenters, in the order of preference. The client connects to no other address. */
  endpoints: readonly string[];
  /** The keyspace of all calls; `default` if it is omitted. */
  keyspace?: string;
  /** A bearer token, or a function that returns the current one. The function is called for each request. */
  token?: string | (() => string | Promise<string>);
  /** For HTTPS: the authorities to trust, and a client certificate with its key, all as PEM. */
  tls?: { ca?: string; cert?: string; key?: string };
  /** Allows a token with an `http://` endpoint on another machine. */
  allowInsecureHttp?: boolean;
  /** How long a request is repeated during an outage; 30 s by default. */
  timeout?: Duration;
  /** How long an endpoint may be silent before the client tries the next one; 5 s by default. */
  attemptTimeout?: Duration;
}

export interface CallOptions {
  /** Ends the call with the signal's reason, or with an `OutcomeUnknownError` if its write may already have been sent. */
  signal?: AbortSignal;
}

export interface ReadOptions extends CallOptions {
  /** The default, `linearizable`, sees every acknowledged write. `bounded` may be up to 5 s behind, and `eventual` needs no majority. */
  consistency?: 'linearizable' | 'bounded' | 'eventual';
}

export interface ChangeOptions extends CallOptions {
  /** Makes separate calls count as one write. By default, each call has a random key. */
  idempotencyKey?: string;
}

export interface LockedOptions extends CallOptions {
  /** The locks that the caller must still hold. Otherwise the write fails with `lock-lost`. */
  lock?: { readonly token: string } | ReadonlyArray<{ readonly token: string }>;
}

/** A write whose condition does not hold fails with `precondition-failed`. */
export interface WriteOptions extends ChangeOptions, LockedOptions {
  /** Requires this revision, or with 0 that the target is missing. */
  revision?: Integer;
  /** Requires that the target exists, or that it is missing. */
  exists?: boolean;
}

export interface Expiry {
  /** The time to live. The default is that of the keyspace. */
  ttl?: Duration | 'never';
}
