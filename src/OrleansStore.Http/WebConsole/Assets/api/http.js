// Requests to the datacenter that served the page. Addresses are relative, so a proxy may add a path prefix.

const ROOT = new URL('../../', import.meta.url);
const STORE_TIMEOUT_MS = 15_000;
const SILENCE_MS = 5000;

/** How requests authenticate: with the login cookie, with a token that only this tab knows, or not at all. */
export const credential = { usesCookie: true, token: null };

let reportUnauthenticated = () => {};
let clockOffset = 0;

/** Returns the time by the clock of the server, to about a second. The clock of a browser may be wrong. */
export const serverNow = () => Date.now() + clockOffset;

/** Parses JSON without rounding large numbers. They become raw values, which JSON.stringify writes back unchanged. */
export const parseExactly = text =>
  JSON.parse(text, (_, value, { source }) => (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER ? JSON.rawJSON(source) : value));

/** A failed request. The status is 0 if no response arrived. */
export class ApiError extends Error {
  constructor(status, code, message) {
    super(message);
    Object.assign(this, { status, code });
  }
}

export function onUnauthenticated(listener) {
  reportUnauthenticated = listener;
}

/** Returns the address of a path such as `v1/kv`. The values of the query must be percent-encoded already. */
export function urlOf(path, query = {}) {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== null).map(([name, value]) => `${name}=${value}`);
  return `${ROOT.href}${path}${pairs.length ? '?' : ''}${pairs.join('&')}`;
}

export const inKeyspace = (keyspace, path) => (keyspace === 'default' ? `v1/${path}` : `v1/keyspaces/${segment(keyspace)}/${path}`);

/** Encodes a name as one segment of a path. */
export const segment = name => refuseDots(encodeURIComponent(name));

/** Browsers remove these segments even if they are escaped, so the request would reach another resource. */
export function refuseDots(encoded) {
  if (encoded === '.' || encoded === '..') {
    throw new Error(`A browser cannot address the name '${encoded}'. Use the command line.`);
  }

  return encoded;
}

export function commonHeaders() {
  return { 'OrleansStore-Console': '1', ...(credential.token && { Authorization: `Bearer ${credential.token}` }) };
}

/** Turns an error response into an ApiError, and reports a login that has ended. */
export function errorOf(status, text, isLogin = false) {
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    // The response comes from a proxy.
  }

  if (!isLogin && (status === 401 || body?.code === 'too-many-failures')) {
    reportUnauthenticated();
  }

  const error = new ApiError(status, body?.code ?? 'unknown', body?.detail ?? `The server responded with status ${status}.`);
  return Object.assign(error, { refusal: body?.refusal });
}

export const noResponse = isRead => new ApiError(0, 'no-response', isRead
  ? 'The datacenter did not respond.'
  : 'The datacenter did not respond, so the change may or may not have been made. Check before you repeat it.');

/** Sends a request and returns its response. Throws ApiError unless the status is 2xx. A `timeout` of null is for responses of any duration. */
export async function send(method, path, { query, headers, json, body, signal, timeout = STORE_TIMEOUT_MS, isLogin, isRead = method === 'GET' } = {}) {
  const request = new Request(urlOf(path, query), {
    method,
    headers: { ...commonHeaders(), ...(timeout && { 'OrleansStore-Timeout': timeout }), ...(json && { 'Content-Type': 'application/json' }), ...headers },
    body: json ? JSON.stringify(json) : body,
    credentials: credential.usesCookie ? 'same-origin' : 'omit',
    cache: 'no-store',
    signal: AbortSignal.any([signal, timeout && AbortSignal.timeout(timeout + SILENCE_MS)].filter(Boolean)),
  });
  const response = await fetch(request).catch(() => {
    signal?.throwIfAborted();
    throw noResponse(isRead);
  });
  clockOffset = Date.parse(response.headers.get('Date')) - Date.now() || clockOffset;
  if (!response.ok) {
    throw errorOf(response.status, await response.text(), isLogin);
  }

  return response;
}

/** As send, but returns the parsed body. */
export async function call(method, path, options) {
  const response = await send(method, path, options);
  return response.status === 204 ? null : response.json();
}

export const get = (path, query, signal) => call('GET', path, { query, signal });

/** As call, for a request that changes nothing and returns stored data, whose numbers must stay exact. */
export const readExactly = async (method, path, options) => parseExactly(await (await send(method, path, { ...options, isRead: true })).text());

/** Returns null instead of failing if the record or file does not exist. */
export const orNull = request => request.catch(error => (error.code === 'not-found' ? null : Promise.reject(error)));
