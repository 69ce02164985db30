// The collections of a keyspace, and the page of one. Neither reads a document before the user runs a query.
import { getCollection, keyOfDocument, listCollections, nameOfMember } from '../api/collections.js';
import { nameOfText } from '../api/names.js';
import { h } from '../ui/dom.js';
import { count, number } from '../ui/format.js';
import { notice } from '../ui/notices.js';
import { badge, card, code, heading, hrefOf, keepFresh, meter, muted, pagedTable, region, table } from '../ui/widgets.js';
import { queryCard } from './query.js';
import { permittedPrefixes, scopeForm, scopeOf } from './scope.js';

const POLL_MS = 1000;
const LEVELS = { ready: 'good', building: 'info', failed: 'critical', dropped: 'unknown' };

const progressOf = ({ settled, visited = 0, total = 0 }) => !settled && h('div.space', {},
  meter(total > 0 ? visited / total : 0, 'Progress of the build'),
  muted(total > 0 ? `${number(visited)} of ${count(total, 'document')}` : 'in progress'));

function listPage(context) {
  const { keyspace, prefix } = scopeOf(context.parameters);
  const drawIndex = ({ name, state }) => state !== 'dropped' && h('div', {}, badge(LEVELS[state], state), ' ', code(nameOfText(name)));
  const columns = [
    ['Name', ({ name }) => h('a', { href: hrefOf('collections', { keyspace, name }) }, code(nameOfText(name))), 'half'],
    ['Indexes', ({ indexes }) => indexes.map(drawIndex), 'half'],
    ['Build', each => (each.stall ? badge('warning', 'stalled') : progressOf(each)), 'wide'],
  ];
  const whenEmpty = prefix ? 'No collection has this prefix.' : 'This keyspace has no collections. Create one with ostore index create.';
  const collections = pagedTable(columns, next => listCollections(keyspace, prefix, next, context.signal), whenEmpty);
  return [
    heading('Collections'),
    scopeForm('collections', context, 'List'),
    permittedPrefixes('collections', keyspace),
    h('section.card', {}, keepFresh(collections, context.signal).element),
  ];
}

function drawIndexes(keyspace, collection) {
  const drawProblem = ({ id, message }) =>
    h('div', {}, h('a', { href: hrefOf('keys', { keyspace, name: keyOfDocument(collection.name, id) }) }, code(nameOfText(id))), ': ', h('bdi', {}, message));
  const detailsOf = ({ state, problems }) => (state === 'building' ? progressOf(collection)
    : state === 'failed' && [problems.map(drawProblem), muted('Correct the documents, and run ostore index rebuild.')]);
  const columns = [
    ['Index', ({ name }) => code(nameOfText(name))],
    ['State', ({ state }) => badge(LEVELS[state], state)],
    ['Members', ({ members }) => members.map(member => h('div', {}, code(nameOfMember(member)), muted(` ${member.kind}`))), 'half'],
    ['Rules', ({ unique, ignoreCase }) => [unique && badge('info', 'unique'), ignoreCase && badge('info', 'ignores case')], 'wide'],
    ['Details', detailsOf, 'half'],
  ];
  return [collection.stall && notice('warning', `The work has stalled. ${collection.stall}`), table(columns, collection.indexes, 'It has no indexes.')];
}

function collectionPage({ parameters, signal }) {
  const [{ keyspace }, { name }] = [scopeOf(parameters), parameters];
  const [query, prefix] = [queryCard(keyspace, parameters, signal), keyOfDocument(name)];
  const indexes = region(async () => {
    const collection = await getCollection(keyspace, name, signal);
    query.offer(collection.indexes.filter(index => index.state === 'ready'));
    return drawIndexes(keyspace, collection);
  }, signal);
  return [
    heading(['Collection ', code(nameOfText(name))], h('a', { href: hrefOf('collections', { keyspace }) }, `All collections of ${keyspace}`),
      h('a.button', { href: hrefOf('keys', { keyspace, prefix }) }, 'All documents'),
      h('a.button.primary', { href: hrefOf('keys', { keyspace, prefix, new: 'key' }) }, 'New document')),
    card('Indexes', null, keepFresh(indexes, signal, POLL_MS).element),
    query.element,
  ];
}

export const collectionsPage = context => (context.parameters.name ? collectionPage(context) : listPage(context));
