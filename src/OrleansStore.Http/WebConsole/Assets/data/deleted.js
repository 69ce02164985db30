// Undoes deletions of records and files. It leaves out the records of queues, because a completed job would run again.
import { bringBack, listDeletedFiles } from '../api/files.js';
import { listDeleted, restoreVersion } from '../api/history.js';
import { belongsToQueue } from '../api/queues.js';
import { h } from '../ui/dom.js';
import { bytes } from '../ui/format.js';
import { notice, toast } from '../ui/notices.js';
import { button, code, heading, hrefOf, muted, pagedTable, rowButton } from '../ui/widgets.js';
import { breadcrumbs, permittedPrefixes, scopeForm, scopeOf } from './scope.js';
import { excerpt } from './values.js';

const EXCERPT_BYTES = 200;

async function undelete(keyspace, record, done) {
  toast(`Restored the key at revision ${(await restoreVersion(keyspace, record.name, record, null)).revision}.`);
  done();
}

/** Reports a deletion, and offers to undo it. */
export const undoNotice = (keyspace, record, done) =>
  notice('good', 'Deleted ', code(record.name), '. ',
    !belongsToQueue(record.name) && button('Undo', () => undelete(keyspace, record, done), { kind: 'small' }));

const KINDS = {
  keys: {
    noun: 'key',
    command: 'ostore undelete',
    list: listDeleted,
    columns: keyspace => [
      ['Key', ({ name }) => h('a', { href: hrefOf('keys', { keyspace, name, view: 'history' }) }, code(name)), 'half'],
      ['Last value', record => code(excerpt(record.bytes, EXCERPT_BYTES)), 'wide.half.clipped'],
    ],
    undelete,
  },
  files: {
    noun: 'file',
    command: 'ostore file undelete',
    list: listDeletedFiles,
    columns: () => [['File', ({ name }) => code(name), 'main']],
    async undelete(keyspace, { name }, done) {
      await bringBack(keyspace, name);
      toast('Brought back the file. It has no expiry and no lease.');
      done();
    },
  },
};

/** Shows the recent deletions of the page `keys` or `files`. */
export function deletedPage(page, context) {
  const [kind, { keyspace, prefix }] = [KINDS[page], scopeOf(context.parameters)];
  const columns = [
    ...kind.columns(keyspace),
    ['Size', entry => bytes(entry.size), 'number'],
    ['', entry => (page === 'keys' && belongsToQueue(entry.name)
      ? muted('part of a queue')
      : rowButton('Undelete', entry.name, () => kind.undelete(keyspace, entry, entries.refresh))), 'buttons'],
  ];
  const entries = pagedTable(columns, next => kind.list(keyspace, prefix, next, context.signal), `The history has no deleted ${kind.noun} with this prefix.`);
  return [
    heading(`Deleted ${page}`, ['The history keeps them for 10 minutes by default. To restore many at once, use ', code(kind.command), '.']),
    scopeForm(page, context, 'List', h('input', { type: 'hidden', name: 'view', value: 'deleted' })),
    permittedPrefixes(page, keyspace),
    h('section.card', {}, h('header', {}, breadcrumbs(page, keyspace, prefix)), entries.element),
  ];
}
