// Explains why an index has refused a document.
import { collectionOf, getCollection, nameOfMember } from '../api/collections.js';
import { fromWire } from '../api/names.js';
import { h } from '../ui/dom.js';
import { notice } from '../ui/notices.js';
import { code, hrefOf } from '../ui/widgets.js';

/** Returns the notice for a refused write, and passes the path of the index's last member to `selectMember`. For an element, that is the path of its array. */
export async function explainRefusal(keyspace, error, selectMember) {
  const { key, index, holder } = error.refusal;
  const name = collectionOf(fromWire(key));

  // A user who may write one document need not have the right to read the schema. The store's message must do then.
  const collection = name && await getCollection(keyspace, name).catch(failure => console.debug(failure));
  const members = collection?.indexes.find(each => each.name === index)?.members;
  if (!members) {
    return notice('critical', error.message);
  }

  const { path } = members.at(-1);
  selectMember(path.includes('[]') ? path.slice(0, path.indexOf('[]')) : path);
  const other = holder ? h('a', { href: hrefOf('keys', { keyspace, name: fromWire(holder) }) }, code(fromWire(holder))) : 'Another document';
  const cause = error.code === 'duplicate-value'
    ? [other, ` has the same ${members.length > 1 ? 'values' : 'value'}, but the index `, code(index), ' is unique. Nothing was saved.']
    : error.message;
  return notice('critical', h('strong', {}, code(members.map(nameOfMember).join(', ')), ': '), cause);
}
