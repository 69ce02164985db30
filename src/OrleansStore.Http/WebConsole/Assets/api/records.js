import { call, get, inKeyspace, readExactly } from './http.js';
import { bytesOf, folderOf, fromBase64, fromWire, toBase64, toWire } from './names.js';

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

/** Converts a record of the API to one with its value in `bytes`. */
export const versionOf = ({ value, ...record }) => ({ ...record, bytes: fromBase64(value ?? '') });

/** Returns the flags of a record as text, or undefined if it has none. */
export const flagsOf = ({ flags, wideFlags }) => JSON.stringify(wideFlags ?? flags);

/** Returns a record, or null. Unlike the headers of a GET, a transaction returns all 64 bits of the flags. */
export async function readRecord(keyspace, name, signal) {
  const { bucket, results: [{ items }] } = await readExactly('POST', inKeyspace(keyspace, 'txn'), { json: { then: [{ get: { key: toWire(name) } }] }, signal });
  return items.length > 0 ? { ...versionOf(items[0]), bucket } : null;
}

/** Writes a record if it still has this revision, or does not exist if that is 0. */
export function putRecord(keyspace, name, revision, { bytes, contentType, lease, flags, wideFlags, ttl, expires, isPermanent }) {
  // Without an expiry, a put would get the default time to live of the keyspace.
  const expiry = ttl ? { ttl } : expires ? { expires } : isPermanent ? { ttl: 'never' } : {};
  const key = toWire(name);
  const put = { key, value: toBase64(bytes), contentType: contentType || undefined, lease, ...(wideFlags ? { wideFlags } : { flags }), ...expiry };
  return call('POST', inKeyspace(keyspace, 'txn'), { json: { if: [{ key, revision }], then: [{ put }] } });
}

/** Saves edits if the record is still `former`, which is null for a new one, and has revision 0 if it was deleted. Its lease, flags and expiry are kept. */
export const writeRecord = (keyspace, name, former, edits) =>
  putRecord(keyspace, name, former?.revision ?? 0, { ...former, ...edits, isPermanent: former && !former.lease });

export const deleteRecord = (keyspace, name, revision) =>
  call('DELETE', inKeyspace(keyspace, 'kv'), { query: addressOf(name), headers: { 'If-Match': `"${revision}"` } });
