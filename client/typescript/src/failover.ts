import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { type ErrorCode, hasCode, OutcomeUnknownError, StoreError } from './errors.ts';
import type { ProblemAnswer } from './generated.ts';
import { chunksOf, ConnectionError, exchange, type HttpRequest } from './http.ts';
import { parseJson } from './json.ts';
import type { StoreOptions } from './options.ts';
import { backoffMs, milliseconds, pause } from './time.ts';

export interface Timing {
  /** Replaces the client's `timeout`. */
  timeoutMs?: number;
  /** Shortens the client's `attemptTimeout`. */
  attemptMs?: number;
  /** How long the server may be silent on purpose. */
  waitMs?: number;
}

export interface Request extends HttpRequest, Timing {
  /** Undefined for a request that is harmless to repeat, and whose outcome is therefore never unknown. */
  idempotencyKey: string | undefined;
}

export interface Reply {
  response: http.IncomingMessage;
  chunks: AsyncGenerator<Buffer>;
  /** Makes later requests begin with another endpoint. */
  leave: () => void;
}

// These refusals also hold for the earlier attempts of a write. Any other says nothing about an attempt that was lost.
const finalCodes: ErrorCode[] = [
  'precondition-failed', 'out-of-range', 'not-a-number', 'not-found', 'lock-lost', 'lock-held', 'duplicate-value', 'invalid-document', 'idempotency-mismatch',
  'file-changed', 'upload-not-found', 'invalid-part',
];
const transientStatuses = [429, 503, 504];
const malformedStatuses = [400, 413, 414, 431];
const maxServerTimeoutMs = 60_000;

/** Repeats a request at one endpoint after another, until it has a definite answer or the timeout has passed. */
export class Failover {
  readonly #endpoints: Array<{ url: URL; agent: http.Agent }>;
  readonly #token: StoreOptions['token'];
  readonly #timeoutMs: number;
  readonly #attemptMs: number;
  #preferred = 0;

  constructor({ endpoints, token, tls, allowInsecureHttp, timeout = '30s', attemptTimeout = '5s' }: StoreOptions) {
    if (!Array.isArray(endpoints) || endpoints.length === 0) throw new TypeError("'endpoints' must be an array of at least one URL.");
    this.#endpoints = endpoints.map((endpoint: string) => {
      if (!/^https?:\/\//.test(endpoint)) throw new TypeError(`The endpoint '${endpoint}' must begin with http:// or https://.`);
      const url = new URL(endpoint);
      if (token !== undefined && url.protocol === 'http:' && !allowInsecureHttp && !/^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname)) {
        throw new TypeError(`The token would travel to ${url.origin} without encryption. Use https://, or set 'allowInsecureHttp'.`);
      }

      return { url, agent: url.protocol === 'https:' ? new https.Agent({ ...tls, keepAlive: true }) : new http.Agent({ keepAlive: true }) };
    });
    this.#token = token;
    this.#timeoutMs = milliseconds(timeout);
    this.#attemptMs = Math.min(milliseconds(attemptTimeout), maxServerTimeoutMs);
  }

  /** Sends a request. `read` gets a successful response, and belongs to the attempt, so a body that breaks off leads to another one. */
  async send<T>(request: Request, read: (reply: Reply) => T | Promise<T>): Promise<T> {
    const { signal, idempotencyKey, timeoutMs = this.#timeoutMs, waitMs = 0 } = request;
    const deadline = performance.now() + timeoutMs + waitMs;
    const count = this.#endpoints.length;
    const first = this.#preferred;
    let isInDoubt = false;
    try {
      for (let attempts = 1; ; attempts++) {
        signal?.throwIfAborted();
        const index = (first + attempts - 1) % count;
        try {
          return await read(await this.#attempt(index, request));
        } catch (error) {
          if (!isTransient(error)) throw error;
          isInDoubt ||= error instanceof ConnectionError ? error.isSent : error.code === 'outcome-unknown';
          signal?.throwIfAborted();
          this.#leave(index);
          if (attempts % count === 0) await pause(Math.min(backoffMs(100, attempts / count - 1), deadline - performance.now()), signal);
          if (performance.now() >= deadline) throw outage(this.#endpoints[index]!.url, error);
        }
      }
    } catch (error) {
      throw isInDoubt && idempotencyKey !== undefined && !hasCode(error, ...finalCodes) ? new OutcomeUnknownError(idempotencyKey, error) : error;
    }
  }

  async #attempt(index: number, request: Request): Promise<Reply> {
    const { url, agent } = this.#endpoints[index]!;
    const { attemptMs = Infinity, waitMs = 0, idempotencyKey } = request;
    const limitMs = Math.min(attemptMs, this.#attemptMs);
    const token = typeof this.#token === 'function' ? await this.#token() : this.#token;

    // The server gets less time than the client waits, so that it can still report that it has done nothing.
    const headers: Record<string, string> = { ...request.headers, 'OrleansStore-Timeout': String(Math.ceil(limitMs * 0.9)) };
    if (token !== undefined) headers.Authorization = `Bearer ${token}`;
    if (idempotencyKey !== undefined) headers['Idempotency-Key'] = `"${idempotencyKey}"`;

    const response = await exchange(url, agent, { ...request, headers }, limitMs + waitMs);
    const chunks = chunksOf(response, limitMs + waitMs);
    if (response.statusCode! >= 300) throw refusal(response, await text(chunks));
    return { response, chunks, leave: () => this.#leave(index) };
  }

  #leave(index: number): void {
    if (this.#preferred === index) this.#preferred = (index + 1) % this.#endpoints.length;
  }
}

/** Parses the body of a response. A body that is not JSON cannot come from the store. */
export function parseAnswer<T>(body: string): T {
  try {
    return parseJson<T>(body);
  } catch (cause) {
    throw new ConnectionError('The response is not JSON.', true, cause);
  }
}

function refusal({ statusCode = 0, statusMessage, headers }: http.IncomingMessage, body: string): Error {
  const problem = headers['content-type']?.startsWith('application/problem+json') ? parseAnswer<ProblemAnswer>(body) : undefined;

  // Only the text tells a wrong URL from a missing record, which a get would otherwise report.
  if (problem?.code === 'not-found' && problem.detail.startsWith('The API has no such path')) {
    return new StoreError('bad-request', `The server has no such route. Give the endpoint without '/v1', and check the server's release.`, { problem });
  }

  if (problem?.code) return new StoreError(problem.code, problem.pointer ? `${problem.detail} (${problem.pointer})` : problem.detail, { problem });
  if (malformedStatuses.includes(statusCode)) return new StoreError('bad-request', `The web server refused the request with ${statusCode} ${statusMessage}.`);

  // A proxy may have forwarded the request before it sent this response.
  return new ConnectionError(`The response ${statusCode} ${statusMessage} does not come from a store.`, true);
}

function isTransient(error: unknown): error is ConnectionError | StoreError {
  return error instanceof ConnectionError || (error instanceof StoreError && transientStatuses.includes(error.problem?.status ?? 0));
}

function outage(endpoint: URL, cause: ConnectionError | StoreError): StoreError {
  return cause instanceof StoreError && cause.code !== 'outcome-unknown'
    ? cause
    : new StoreError('unavailable', `No endpoint served the request in time. The last one was ${endpoint.origin}: ${cause.message}`, { cause });
}
