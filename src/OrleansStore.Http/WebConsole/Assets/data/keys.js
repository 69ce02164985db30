import { collectionOf } from '../api/collections.js';
import { folderOf, normalize } from '../api/names.js';
import { deleteRecord, flagsOf, listRecords, readRecord, writeRecord } from '../api/records.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bucketNumber, bytes, time } from '../ui/format.js';
import { field, input } from '../ui/forms.js';
import { button, code, empty, facts, heading, hrefOf, region } from '../ui/widgets.js';
import { deletedPage, undoNotice } from './deleted.js';
import { saveBytes } from './downloads.js';
import { editor } from './editor.js';
import { historyPage } from './history.js';
import { listing } from './listing.js';
import { breadcrumbs, scopeOf } from './scope.js';

const TTL_HINT = 'Such as 30s, 10m, 7d or never.';

const RECORDS = {
  page: 'keys',
  collection: 'kv',
  noun: 'key',
  icon: 'key',
  list: listRecords,
  columns: [
    ['Type', item => item.contentType, 'wide.clipped'],
    ['Expires', item => item.expires && time(item.expires), 'wide.number'],
    ['Revision', item => item.revision, 'wide.number'],
    ['Size', item => bytes(item.size), 'number'],
  ],
};

// The page of a record hands it to the list that follows its deletion.
let justDeleted = null;

function newRecordPage({ parameters, guard }) {
  const { keyspace, prefix } = scopeOf(parameters);
  const key = input({ value: folderOf(prefix), required: true, class: 'code' });
  const target = {
    before: field('Key', key, 'Write a byte that has no character as \\x00, and a backslash as \\\\.'),
    keyspace,
    ttlHint: TTL_HINT,
    read: () => readRecord(keyspace, key.value),
    write: (former, edits) => writeRecord(keyspace, key.value, former, edits),
    done: () => { location.hash = hrefOf('keys', { keyspace, name: normalize(key.value) }); },
  };
  return [heading('New key', breadcrumbs('keys', keyspace, prefix)), h('section.card', {}, editor(null, target, guard))];
}

function recordPage({ parameters, signal, guard, reload }) {
  const [{ keyspace }, name] = [scopeOf(parameters), normalize(parameters.name)];
  const target = {
    keyspace,
    ttlHint: TTL_HINT,
    read: () => readRecord(keyspace, name, signal),
    write: (former, edits) => writeRecord(keyspace, name, former, edits),
    done: reload,
  };

  async function remove(record) {
    const { revision } = record;
    const text = ['This deletes ', code(name), ` in keyspace ${keyspace}, if it still has revision ${revision}.`];
    if (await confirm({ title: 'Delete this key?', text, action: 'Delete', submit: () => deleteRecord(keyspace, name, revision) })) {
      justDeleted = { ...record, keyspace, name };
      guard(() => false);
      location.hash = hrefOf('keys', { keyspace, prefix: folderOf(name) });
    }
  }

  const draw = record => [
    h('header', {},
      facts([
        ['Revision', record.revision], ['Size', bytes(record.bytes.length)],
        ['Bucket', record.bucket !== undefined && `${bucketNumber(record.bucket)} of ${keyspace}`],
        ['Expires', record.expires ? time(record.expires) : 'never'], ['Lease', record.lease && code(record.lease)], ['Flags', flagsOf(record)],
      ]),
      h('div.actions', {}, button('Download', () => saveBytes(record.bytes, name)), button('Delete…', () => remove(record), { kind: 'danger' }))),
    editor(record, target, guard),
  ];
  const body = region(() => target.read().then(record => (record ? draw(record) : empty('This key does not exist.'))), signal);
  const history = h('a.button', { href: hrefOf('keys', { keyspace, name, view: 'history' }) }, 'History');
  const collection = collectionOf(name) && h('a.button', { href: hrefOf('collections', { keyspace, name: collectionOf(name) }) }, 'Collection');
  return [heading(code(name), breadcrumbs('keys', keyspace, name), collection, history), h('section.card.details', {}, body.element)];
}

export function keysPage(context) {
  if (context.parameters.name) {
    return context.parameters.view === 'history' ? historyPage(context) : recordPage(context);
  }

  if (context.parameters.view === 'deleted') {
    return deletedPage('keys', context);
  }

  if (context.parameters.new) {
    return newRecordPage(context);
  }

  const create = h('a.button.primary', { href: hrefOf('keys', { ...scopeOf(context.parameters), new: 'key' }) }, 'New key');
  const deleted = h('a.button', { href: hrefOf('keys', { ...scopeOf(context.parameters), view: 'deleted' }) }, 'Deleted keys');
  const undo = justDeleted && undoNotice(justDeleted.keyspace, justDeleted, () => context.signal.aborted || context.reload());
  justDeleted = null;
  return [heading('Keys', null, deleted, create), undo, ...listing(RECORDS, context).elements];
}
