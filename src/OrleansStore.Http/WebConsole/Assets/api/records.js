import { call, get, inKeyspace, orNull, send } from './http.js';
import { bytesOf, folderOf, fromWire, toBase64, toWire } from './names.js';

const PAGE = 100;
const MAX_SCANS = 12;

// Unlike a path, key64 can carry every key.
const addressOf = name => ({ key64: toBase64(bytesOf(name)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '') });

/** Lists keys as folders and records. The API has no delimiter for records, so each scan starts behind the last folder of the one before. */
export async function listRecords(keyspace, prefix, start, signal) {
  const [entries, depth] = [[], folderOf(prefix).length];
  let next = start;
  for (let scans = 0; scans < MAX_SCANS && entries.length < PAGE; scans++) {
    const page = await get(inKeyspace(keyspace, 'kv'), { prefix: toWire(prefix), start: next, limit: PAGE }, signal);
    for (const item of page.items) {
      const name = fromWire(item.key);
      const folder = name.slice(0, name.indexOf('/', depth) + 1);
      if (!folder) {
        entries.push({ ...item, name });
        next = item.key;
      } else if (entries.at(-1)?.name !== folder) {
        entries.push({ name: folder, isFolder: true });

        // The digit 0 follows the slash in ASCII.
        next = `${toWire(folder.slice(0, -1))}0`;
      }
    }

    if (page.next === null) {
      return { entries, next: null };
    }

    // A start is inclusive, and a key of the greatest length has no room for a zero byte after it. So the next scan finds the last record again.
    if (page.items.length > 0 && !entries.at(-1).isFolder) {
      entries.pop();
    }
  }

  return { entries, next };
}

/** Returns a record with its value in `bytes`, or null. */
export async function readRecord(keyspace, name, signal) {
  const response = await orNull(send('GET', inKeyspace(keyspace, 'kv'), { query: addressOf(name), signal }));
  const header = field => response.headers.get(field) ?? undefined;
  return response && {
    bytes: new Uint8Array(await response.arrayBuffer()),

    // A proxy that compresses may have made the tag weak.
    revision: Number(/\d+/.exec(header('ETag'))[0]),
    contentType: header('Content-Type'),
    expires: header('OrleansStore-Expires'),
    lease: header('OrleansStore-Lease'),
    flags: Number(header('OrleansStore-Flags') ?? 0),
    bucket: header('OrleansStore-Bucket'),
  };
}

/** Writes a record if it still has this revision, or does not exist if that is 0. */
export function putRecord(keyspace, name, revision, { bytes, contentType, lease, flags, ttl, expires, isPermanent }) {
  // Without an expiry, a put would get the default time to live of the keyspace.
  const expiry = ttl ? { ttl } : expires ? { expires } : isPermanent ? { ttl: 'never' } : {};
  const key = toWire(name);
  const put = { key, value: toBase64(bytes), contentType: contentType || undefined, lease, flags: flags || undefined, ...expiry };
  return call('POST', inKeyspace(keyspace, 'txn'), { json: { if: [{ key, revision }], then: [{ put }] } });
}

/** Saves edits if the record is still `former`, which is null for a new one. Its lease, flags and expiry are kept. */
export const writeRecord = (keyspace, name, former, edits) =>
  putRecord(keyspace, name, former?.revision ?? 0, { ...former, ...edits, isPermanent: former && !former.lease });

export const deleteRecord = (keyspace, name, revision) =>
  call('DELETE', inKeyspace(keyspace, 'kv'), { query: addressOf(name), headers: { 'If-Match': `"${revision}"` } });
