// The versions of a file or of a folder, including those of deleted files. They are loaded on request, because most folders keep none.
import { bringBack, listVersions, openFile, urlOfFile } from '../api/files.js';
import { session } from '../api/session.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, time } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { button, card, code, pagedTable, rowButton } from '../ui/widgets.js';
import { saveAddress, saveBytes } from './downloads.js';
import { askDeletion, askProtection, retentionOf } from './versioning.js';

export async function download(keyspace, name, { version }) {
  if (session.canUseLinks) {
    saveAddress(urlOfFile(keyspace, name, version), name);
  } else {
    saveBytes(await (await openFile(keyspace, name, version)).blob(), name);
  }
}

function stateOf({ versioning: { latest, deleteMarker, mode, retainUntil, legalHold } }) {
  const place = latest ? 'current' : 'old';
  return [
    deleteMarker ? 'deleted' : place,
    retainUntil && h('div.muted', {}, retentionOf({ mode, retainUntil })), legalHold && h('div.muted', {}, 'legal hold'),
  ];
}

function askRestoration(keyspace, { name, version }) {
  const text = [`This copies version ${version} of `, code(name), ' to a new current version.'];
  const submit = () => bringBack(keyspace, name, version).then(() => toast('Brought back the version.'));
  return confirm({ title: 'Bring back this version?', text, action: 'Bring back', submit });
}

/** `selection` has either the `name` of a file or a `prefix`. */
export function versionsCard(keyspace, selection, { signal, mayDiscard, reload }) {
  function actions(file) {
    const action = (label, run) => rowButton(label, `version ${file.version}`, run);
    const changing = dialog => async () => await mayDiscard() && await dialog(keyspace, file) && reload();
    return [
      !file.versioning.deleteMarker && [
        action('Download', () => download(keyspace, file.name, file)),
        !file.versioning.latest && action('Bring back…', changing(askRestoration)),
        action('Protect…', changing(askProtection)),
      ],
      action('Remove…', changing(askDeletion)),
    ];
  }

  const columns = [
    ['File', file => code(file.name)], ['Version', file => file.version], ['State', stateOf], ['Size', file => bytes(file.size)],
    ['Since', file => time(file.versioning.since)], ['', actions],
  ];
  const list = h('div');
  const show = () => list.replaceChildren(pagedTable(columns, next => listVersions(keyspace, selection, next, signal), 'There are no versions.').element);
  return card('Versions', button('Show versions', show), list);
}
