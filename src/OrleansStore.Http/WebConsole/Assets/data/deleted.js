// Undoes deletions of records.
import { listDeleted, restoreVersion } from '../api/history.js';
import { h } from '../ui/dom.js';
import { bytes } from '../ui/format.js';
import { notice, toast } from '../ui/notices.js';
import { button, code, heading, hrefOf, pagedTable, rowButton } from '../ui/widgets.js';
import { breadcrumbs, permittedPrefixes, scopeForm, scopeOf } from './scope.js';
import { excerpt } from './values.js';

const EXCERPT_BYTES = 200;

async function undelete(keyspace, record, done) {
  toast(`Restored the key at revision ${(await restoreVersion(keyspace, record.name, record, null)).revision}.`);
  done();
}

/** Reports a deletion, and offers to undo it. */
export const undoNotice = (keyspace, record, done) =>
  notice('good', 'Deleted ', code(record.name), '. ', button('Undo', () => undelete(keyspace, record, done), { kind: 'small' }));

export function deletedPage(context) {
  const { keyspace, prefix } = scopeOf(context.parameters);
  const columns = [
    ['Key', ({ name }) => h('a', { href: hrefOf('keys', { keyspace, name, view: 'history' }) }, code(name)), 'half'],
    ['Last value', record => code(excerpt(record.bytes, EXCERPT_BYTES)), 'wide.half.clipped'],
    ['Size', record => bytes(record.size), 'number'],
    ['', record => rowButton('Undelete', record.name, () => undelete(keyspace, record, entries.refresh)), 'buttons'],
  ];
  const entries = pagedTable(columns, next => listDeleted(keyspace, prefix, next, context.signal), 'The history has no deleted key with this prefix.');
  return [
    heading('Deleted keys', ['The history keeps them for 10 minutes by default. To restore many at once, use ', code('ostore undelete'), '.']),
    scopeForm('keys', context, 'List', h('input', { type: 'hidden', name: 'view', value: 'deleted' })),
    permittedPrefixes('keys', keyspace),
    h('section.card', {}, h('header', {}, breadcrumbs('keys', keyspace, prefix)), entries.element),
  ];
}
