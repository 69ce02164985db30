import { call, commonHeaders, errorOf, get, inKeyspace, noResponse, orNull, refuseDots, send, serverNow, urlOf } from './http.js';
import { fromWire, toWire } from './names.js';

const PAGE = 100;

function pathOf(keyspace, name, route = 'files') {
  // A browser would resolve the segments of a/../b.
  const encoded = refuseDots(toWire(name));
  return inKeyspace(keyspace, `${route}/${/(^|\/)\.{0,2}\/|\/\.{1,2}$/.test(encoded) ? encoded.replaceAll('/', '%2F') : encoded}`);
}

const conditionOf = former => (former?.revision ? { 'If-Match': `"${former.revision}"` } : { 'If-None-Match': '*' });

/** Returns the top-level folder in which a path lies, or undefined. */
export const topFolderOf = name => /^[^/]+\//.exec(name)?.[0];

export const urlOfFile = (keyspace, name, version) => urlOf(pathOf(keyspace, name), { version });

export async function listFiles(keyspace, prefix, cursor, signal) {
  const page = await get(inKeyspace(keyspace, 'files'), { prefix: toWire(prefix), delimiter: '/', limit: PAGE, cursor }, signal);
  const folders = page.prefixes.map(folder => ({ name: fromWire(folder), isFolder: true }));
  const files = page.items.map(item => ({ ...item, name: fromWire(item.path) }));

  // The empty marker of a top-level folder holds its settings, which the page shows separately.
  return { entries: [...folders, ...files.filter(file => file.size > 0 || file.name !== topFolderOf(prefix))], next: page.next };
}

/** Lists the versions of one file, or of all files below a prefix, the newest of each first. */
export async function listVersions(keyspace, { name, prefix = name }, cursor, signal) {
  const page = await get(inKeyspace(keyspace, 'files'), { prefix: toWire(prefix), versions: true, limit: PAGE, cursor }, signal);
  const entries = page.items.map(item => ({ ...item, name: fromWire(item.path) })).filter(item => name === undefined || item.name === name);
  return { entries, next: entries.length === page.items.length ? page.next : null };
}

/** Lists the files that were deleted recently. */
export async function listDeletedFiles(keyspace, prefix, cursor, signal) {
  const { items, next } = await get(inKeyspace(keyspace, 'files'), { prefix: toWire(prefix), deleted: true, limit: PAGE, cursor }, signal);
  return { entries: items.map(item => ({ ...item, name: fromWire(item.path) })), next };
}

/** Makes a version the current file. Without one, it brings back the last version of a path that has no file. */
export const bringBack = (keyspace, name, version) => call('POST', pathOf(keyspace, name), { query: { undelete: true, version }, timeout: null });

export const getVersioning = (keyspace, folder, signal) => get(pathOf(keyspace, folder, 'file-versioning'), {}, signal);

export const setVersioning = (keyspace, folder, settings) => call('PUT', pathOf(keyspace, folder, 'file-versioning'), { json: settings });

export const protectVersion = (keyspace, { name, version }, change, bypasses) =>
  call('POST', pathOf(keyspace, name, 'file-versions'), { query: { version, 'bypass-governance': bypasses }, json: change });

export const deleteVersion = (keyspace, { name, version, versioning }, bypasses) =>
  call('DELETE', pathOf(keyspace, name, 'file-versions'), { query: { version, marker: versioning.deleteMarker, 'bypass-governance': bypasses } });

/** Returns the file info, or null. */
export const describeFile = (keyspace, name, signal) => orNull(get(pathOf(keyspace, name), { info: true }, signal));

/** Returns the response with a version of a file, or with its first bytes. */
export const openFile = (keyspace, name, version, { length, signal } = {}) =>
  send('GET', pathOf(keyspace, name), { query: { version }, headers: length && { Range: `bytes=0-${length - 1}` }, signal, timeout: null });

export const deleteFile = (keyspace, name, revision) => call('DELETE', pathOf(keyspace, name), { headers: conditionOf({ revision }) });

/** Returns the query that keeps everything of a file but its bytes. If it was deleted, only what the console has read of it can be written again. */
function keeping(former) {
  if (former?.revision !== 0) {
    return former ? { keep: true } : {};
  }

  const { metadata = {}, lease, expires } = former;
  const ttl = expires ? `${Math.max(1, Date.parse(expires) - serverNow())}ms` : lease ? undefined : 'never';
  return { ...Object.fromEntries(Object.entries(metadata).map(([key, value]) => [`meta.${key}`, encodeURIComponent(value)])), lease, ttl };
}

/** Replaces the bytes of a file if it is still `former`, which is null for a new one, and has revision 0 if it was deleted. */
export function writeFile(keyspace, name, former, { bytes, contentType }) {
  const headers = { ...conditionOf(former), ...(contentType && { 'Content-Type': contentType }) };
  return call('PUT', pathOf(keyspace, name), { query: keeping(former), headers, body: bytes });
}

/** Streams a local file to the store. It uses XMLHttpRequest, because fetch does not report progress. */
export function uploadFile(keyspace, name, former, file, onProgress, signal) {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const request = new XMLHttpRequest();
    request.open('PUT', urlOf(pathOf(keyspace, name), keeping(former)));
    const headers = { ...commonHeaders(), ...conditionOf(former), 'Content-Type': file.type || former?.contentType || 'application/octet-stream' };
    Object.entries(headers).forEach(([header, value]) => request.setRequestHeader(header, value));
    request.upload.onprogress = event => onProgress(event.loaded);
    request.onload = () => (request.status < 300 ? resolve() : reject(errorOf(request.status, request.responseText)));
    request.onerror = () => reject(noResponse(false));
    request.onabort = () => reject(signal.reason);
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  });
}
