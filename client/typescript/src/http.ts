// One HTTP exchange with one endpoint. It uses node:http, because fetch collapses the keys "." and "..", and does not tell whether it has sent a request.

import http from 'node:http';

export interface HttpRequest {
  method: string;
  /** The encoded path and query, which are sent unchanged. */
  target: string;
  headers: Record<string, string>;
  body: Uint8Array | undefined;
  signal: AbortSignal | undefined;
}

/** A connection has failed, or has carried something other than a response of the store. */
export class ConnectionError extends Error {
  override name = 'ConnectionError';
  /** False if the request cannot have reached the endpoint. */
  readonly isSent: boolean;

  constructor(message: string, isSent: boolean, cause?: unknown) {
    super(message, { cause });
    this.isSent = isSent;
  }
}

/** Sends a request, and returns when the headers of the response have arrived. It never follows a redirect. */
export function exchange(endpoint: URL, agent: http.Agent, message: HttpRequest, silenceMs: number): Promise<http.IncomingMessage> {
  const { method, target, headers, body, signal } = message;
  const { promise, resolve, reject } = Promise.withResolvers<http.IncomingMessage>();
  const request = http.request(endpoint, { method, headers, signal, agent, path: endpoint.pathname.replace(/\/$/, '') + target, timeout: silenceMs });
  let isSent = false;
  request.on('socket', socket => {
    isSent = !socket.connecting;
    if (!isSent) socket.once(endpoint.protocol === 'https:' ? 'secureConnect' : 'connect', () => isSent = true);
  });
  request.on('timeout', () => request.destroy(silence(silenceMs)));
  request.on('error', cause => reject(new ConnectionError(cause.message || String((cause as NodeJS.ErrnoException).code), isSent, cause)));
  request.on('response', response => {
    request.setTimeout(0);
    resolve(response);
  });
  request.end(body);
  return promise;
}

/** Reads the body of a response. The time that the consumer takes does not count as silence. */
export async function* chunksOf(response: http.IncomingMessage, silenceMs: number): AsyncGenerator<Buffer> {
  const startTimer = (): NodeJS.Timeout => setTimeout(() => response.destroy(silence(silenceMs)), silenceMs);
  let timer = startTimer();
  try {
    for await (const chunk of response) {
      clearTimeout(timer);
      yield chunk as Buffer;
      timer = startTimer();
    }
  } catch (cause) {
    throw new ConnectionError('The response broke off.', true, cause);
  } finally {
    clearTimeout(timer);
  }
}

function silence(silenceMs: number): Error {
  return new Error(`The endpoint was silent for ${silenceMs} ms.`);
}
