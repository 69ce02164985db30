// The page of one file: its facts, and an editor or a preview. The bytes are shown as text or as a raster image, never as a document.
import { deleteFile, describeFile, openFile, urlOfFile, writeFile } from '../api/files.js';
import { folderOf, normalize } from '../api/names.js';
import { session } from '../api/session.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, time } from '../ui/format.js';
import { problem, toast } from '../ui/notices.js';
import { button, code, empty, facts, heading, hrefOf, muted, region } from '../ui/widgets.js';
import { editor } from './editor.js';
import { breadcrumbs, scopeOf } from './scope.js';
import { asText, excerpt } from './values.js';
import { retentionOf } from './versioning.js';
import { download, versionsCard } from './versions.js';

const MAX_EDITED_BYTES = 256 * 1024;
const MAX_IMAGE_BYTES = 16 * 1024 * 1024;
const EXCERPT_BYTES = 4096;

/** Returns the file info with `bytes`, which are all bytes of a small file and the first ones of a large file. Returns null if there is no file. */
async function read(keyspace, name, signal) {
  const file = await describeFile(keyspace, name, signal);
  if (!file) {
    return null;
  }

  try {
    const response = await openFile(keyspace, name, file.version, { signal, length: file.size > MAX_EDITED_BYTES ? EXCERPT_BYTES + 1 : undefined });
    return { ...file, bytes: new Uint8Array(await response.arrayBuffer()) };
  } catch (error) {
    // A damaged file must still show its facts, and offer its deletion.
    return { ...file, error };
  }
}

export function filePage({ parameters, signal, guard, mayDiscard, reload }) {
  const [{ keyspace }, name] = [scopeOf(parameters), normalize(parameters.name)];
  const target = {
    keyspace,
    lostOnDeletion: 'If it had S3 headers or tags, it would be created without them. To keep them, first bring it back under Deleted files, in another tab.',
    read: () => read(keyspace, name, signal),
    write: (former, edits) => writeFile(keyspace, name, former, edits),
    done: reload,
  };

  async function remove({ revision, versioning }) {
    const kept = versioning && ' Its versions stay, below a delete marker. If versioning is suspended, the marker replaces the null version.';
    const text = ['This deletes ', code(name), ` in keyspace ${keyspace}, if it still has revision ${revision}.`, kept];
    if (await confirm({ title: 'Delete this file?', text, action: 'Delete', submit: () => deleteFile(keyspace, name, revision) })) {
      toast('Deleted the file.');
      guard(() => false);
      location.hash = hrefOf('files', { keyspace, prefix: folderOf(name) });
    }
  }

  function drawContent(file) {
    if (file.error) {
      return problem(file.error);
    }

    if (/^image\/(png|jpeg|gif|webp)$/.test(file.contentType) && file.size <= MAX_IMAGE_BYTES && session.canUseLinks) {
      return h('div.form', {}, h('img.preview', { src: urlOfFile(keyspace, name, file.version), alt: 'The content of the file' }));
    }

    return file.size <= MAX_EDITED_BYTES && asText(file.bytes)
      ? editor(file, target, guard)
      : h('div.form', {}, muted(`The first ${bytes(Math.min(file.size, EXCERPT_BYTES))}:`), h('pre.code', { tabindex: 0 }, excerpt(file.bytes, EXCERPT_BYTES)));
  }

  const draw = file => [
    h('header', {},
      facts([
        ['Version', file.versioning?.version ?? file.version], ['Revision', file.versioning && file.revision],
        ['Size', bytes(file.size)], ['Type', file.contentType], ['Modified', time(file.modified)], ['CRC-32C', code(file.crc32c)],
        ['Expires', file.expires && time(file.expires)], ['Lease', file.lease && code(file.lease)],
        ['Retention', retentionOf(file.versioning)], ['Legal hold', file.versioning?.legalHold && 'on'],
        ...Object.entries(file.metadata ?? {}).map(([key, value]) => [`meta.${key}`, code(value)]),
      ]),
      h('div.actions', {}, button('Download', () => download(keyspace, name, file)), button('Delete…', () => remove(file), { kind: 'danger' }))),
    drawContent(file),
  ];
  const body = region(() => target.read().then(file => (file ? draw(file) : empty('This file does not exist.'))), signal);
  const versions = versionsCard(keyspace, { name }, { signal, mayDiscard, reload });
  return [heading(code(name), breadcrumbs('files', keyspace, name)), h('section.card.details', {}, body.element), versions];
}
