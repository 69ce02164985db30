// Collections of documents. Their names, and those of indexes and members, are plain text.
import { get, inKeyspace, readExactly, segment } from './http.js';
import { bytesOf, fromWire, nameOfText, textOf, toWire } from './names.js';

const PAGE = 50;
const DOCUMENTS = '/@doc/';

const pathOf = (keyspace, name) => inKeyspace(keyspace, `collections/${segment(name)}`);

/** Returns the key of a document as a name. Without an id, it is the prefix of all documents. */
export const keyOfDocument = (collection, id = '') => nameOfText(`${collection}${DOCUMENTS}${id}`);

/** Returns the collection of a document's key, or undefined. */
export const collectionOf = key => (key.includes(DOCUMENTS) ? textOf(bytesOf(key.slice(0, key.indexOf(DOCUMENTS)))) ?? undefined : undefined);

export const nameOfMember = ({ path }) => nameOfText(path.join('.').replaceAll('.[]', '[]'));

export async function listCollections(keyspace, prefix, cursor, signal) {
  const query = { prefix: toWire(prefix), limit: PAGE, cursor: cursor && encodeURIComponent(cursor) };
  const { items, next } = await get(inKeyspace(keyspace, 'collections'), query, signal);
  return { entries: items, next };
}

export const getCollection = (keyspace, name, signal) => get(pathOf(keyspace, name), {}, signal);

const post = (keyspace, name, json, signal) => readExactly('POST', `${pathOf(keyspace, name)}/query`, { json, signal });

export async function queryDocuments(keyspace, name, query, cursor, signal) {
  const { items, next } = await post(keyspace, name, { ...query, limit: PAGE, cursor }, signal);
  return { entries: items.map(item => ({ ...item, name: fromWire(item.key) })), next };
}

export const countDocuments = async (keyspace, name, query, signal) => (await post(keyspace, name, { ...query, count: true }, signal)).count;
