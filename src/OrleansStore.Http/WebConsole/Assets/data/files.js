import { listFiles, topFolderOf } from '../api/files.js';
import { folderOf } from '../api/names.js';
import { h } from '../ui/dom.js';
import { bytes, time } from '../ui/format.js';
import { button, heading, hrefOf } from '../ui/widgets.js';
import { deletedPage } from './deleted.js';
import { filePage } from './file.js';
import { listing } from './listing.js';
import { scopeOf } from './scope.js';
import { uploadFiles } from './uploads.js';
import { versioningCard } from './versioning.js';
import { versionsCard } from './versions.js';

const FILES = {
  page: 'files',
  collection: 'files',
  noun: 'file',
  icon: 'file',
  list: listFiles,
  columns: [
    ['Type', file => file.contentType, 'wide.clipped'],
    ['Modified', file => time(file.modified), 'wide.number'],
    ['Size', file => bytes(file.size), 'number'],
  ],
};

export function filesPage(context) {
  if (context.parameters.name) {
    return filePage(context);
  }

  if (context.parameters.view === 'deleted') {
    return deletedPage('files', context);
  }

  const [{ keyspace, prefix }, { signal }] = [scopeOf(context.parameters), context];
  const files = listing(FILES, context);
  const chooser = h('input', { type: 'file', multiple: true, hidden: true, onchange: () => upload([...chooser.files]) });

  async function upload(chosen) {
    chooser.value = '';
    if (chosen.length > 0) {
      await uploadFiles(keyspace, folderOf(prefix), chosen);

      // A prefix that goes beyond the folder may hide the new files.
      if (prefix === folderOf(prefix) || signal.aborted) {
        await files.refresh();
      } else {
        location.hash = hrefOf('files', { keyspace, prefix: folderOf(prefix) });
      }
    }
  }

  const onFiles = (type, action) => addEventListener(type, event => {
    if (event.dataTransfer.types.includes('Files')) {
      event.preventDefault();
      action?.([...event.dataTransfer.files]);
    }
  }, { signal });
  onFiles('dragover');
  onFiles('drop', upload);
  const versions = versionsCard(keyspace, { prefix }, context);
  const versioning = topFolderOf(prefix) ? [versioningCard(keyspace, folderOf(prefix), signal)] : [];
  const actions = [
    h('a.button', { href: hrefOf('files', { keyspace, prefix, view: 'deleted' }) }, 'Deleted files'),
    button('Upload…', () => chooser.click(), { kind: 'primary' }),
  ];
  return [heading('Files', null, chooser, actions), ...files.elements, ...versioning, versions];
}
