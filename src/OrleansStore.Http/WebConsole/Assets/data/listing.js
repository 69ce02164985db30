// The list of folders and entries that the pages Keys and Files share.
import { folderOf } from '../api/names.js';
import { countPrefix, deletePrefix } from '../api/prefixes.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { count } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { toast } from '../ui/notices.js';
import { button, code, hrefOf, keepFresh, pagedTable } from '../ui/widgets.js';
import { breadcrumbs, permittedPrefixes, scopeForm, scopeOf } from './scope.js';

async function confirmDeletion({ collection, noun }, keyspace, prefix) {
  const expected = await countPrefix(keyspace, collection, prefix);
  if (expected === 0) {
    toast(`No ${noun} has this prefix.`, 'info');
    return false;
  }

  return confirm({
    title: `Delete ${count(expected, noun)}?`,
    text: [`This deletes every ${noun} that starts with `, code(prefix), ` in keyspace ${keyspace}. If their number changes first, nothing is deleted.`],
    action: `Delete ${count(expected, noun)}`,
    submit: async () => toast(`Deleted ${count(await deletePrefix(keyspace, collection, prefix, expected), noun)}.`),
  });
}

/** Creates the elements of a listing. The kind is { page, collection, noun, icon, list, columns }; its columns are empty for folders. */
export function listing(kind, context) {
  const { keyspace, prefix } = scopeOf(context.parameters);
  const linkOf = ({ name, isFolder }) => h('a.entry', { href: hrefOf(kind.page, { keyspace, [isFolder ? 'prefix' : 'name']: name }) },
    icon(isFolder ? 'folder' : kind.icon), code(name.slice(folderOf(prefix).length) || name));
  const columns = [['Name', linkOf, 'main'], ...kind.columns.map(([title, cell, classes]) => [title, entry => !entry.isFolder && cell(entry), classes])];
  const whenEmpty = prefix ? `No ${kind.noun} has this prefix.` : `This keyspace has no ${kind.noun}s.`;
  const entries = keepFresh(pagedTable(columns, next => kind.list(keyspace, prefix, next, context.signal), whenEmpty), context.signal);
  const deleteAll = async () => await confirmDeletion(kind, keyspace, prefix) && entries.refresh();
  return {
    refresh: entries.refresh,
    elements: [
      scopeForm(kind.page, context, 'List'),
      permittedPrefixes(kind.page, keyspace),
      h('section.card', {},
        h('header', {}, breadcrumbs(kind.page, keyspace, prefix), h('div.actions', {},
          h('a.button.small', { href: hrefOf('watch', { keyspace, prefix, of: kind.page }) }, 'Watch these'),
          prefix && button('Delete all…', deleteAll, { kind: 'small.danger' }))),
        entries.element),
    ],
  };
}
