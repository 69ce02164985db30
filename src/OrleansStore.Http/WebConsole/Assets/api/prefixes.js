// Deletions by prefix. The collection is `kv` or `files`.
import { call, inKeyspace } from './http.js';
import { toWire } from './names.js';

async function run(keyspace, collection, query) {
  let [total, cursor] = [0, undefined];
  do {
    const page = await call('DELETE', inKeyspace(keyspace, collection), { query: { ...query, cursor } });
    [total, cursor] = [total + page.deleted, page.next];
  } while (cursor);

  return total;
}

export const countPrefix = (keyspace, collection, prefix) => run(keyspace, collection, { prefix: toWire(prefix), 'dry-run': true });

/** Deletes nothing unless the prefix still has the number of entries that the user has confirmed. */
export const deletePrefix = (keyspace, collection, prefix, expect) => run(keyspace, collection, { prefix: toWire(prefix), expect });
