// Earlier versions of records. The store keeps them in the history of each bucket.
import { inKeyspace, readExactly, serverNow } from './http.js';
import { fromWire, toWire } from './names.js';
import { putRecord, versionOf } from './records.js';

const PAGE = 100;
const BEGINNING = '1970-01-01T00:00:00Z';

/** Lists the last versions of the deleted records that the history still has. */
export async function listDeleted(keyspace, prefix, cursor, signal) {
  const query = { prefix: toWire(prefix), at: BEGINNING, deleted: 'known', values: true, limit: PAGE, cursor: cursor && encodeURIComponent(cursor) };
  const { items, next } = await readExactly('GET', inKeyspace(keyspace, 'kv'), { query, signal });
  return { entries: items.map(item => ({ ...versionOf(item), name: fromWire(item.key) })), next };
}

/** Writes a version again, if the record is still `current`, whose expiry and lease stay. If that is null, the key must be free, and they come back too. */
export async function restoreVersion(keyspace, name, version, current) {
  const { expires, lease } = current ?? version;
  if (expires && Date.parse(expires) <= serverNow()) {
    throw new Error('The time to live of this record has passed, so it was not restored. You can copy the value from its history.');
  }

  try {
    return await putRecord(keyspace, name, current?.revision ?? 0, { ...version, expires, lease, isPermanent: !expires && !lease });
  } catch (error) {
    throw error.code === 'precondition-failed' ? new Error('The key has changed in the meantime, so nothing was restored.') : error;
  }
}
