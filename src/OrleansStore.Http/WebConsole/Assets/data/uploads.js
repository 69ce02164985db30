import { describeFile, uploadFile } from '../api/files.js';
import { nameOfText } from '../api/names.js';
import { confirm, openDialog } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, count, time } from '../ui/format.js';
import { problem, toast } from '../ui/notices.js';
import { button, code, muted } from '../ui/widgets.js';

/** Uploads one file, and returns false if the user skips it. An existing file is replaced only after a confirmation, and only in the version that was shown. */
async function uploadOne(keyspace, name, file, progress, signal) {
  const former = await describeFile(keyspace, name, signal);
  const text = former && [
    code(name), ` exists already. It has ${bytes(former.size)}, and was written at ${time(former.modified)}.`,
    ' Its metadata, expiry, lease, S3 headers and tags stay.',
  ];
  if (former && !await confirm({ title: 'Replace this file?', text, action: 'Replace' })) {
    return false;
  }

  await uploadFile(keyspace, name, former, file, sent => { progress.value = sent; }, signal);
  return true;
}

/** Uploads files into a folder, one at a time. Closing the dialog cancels the rest, and an unfinished upload changes nothing. */
export async function uploadFiles(keyspace, folder, files) {
  const cancel = new AbortController();
  const rows = files.map(file => ({ file, name: folder + nameOfText(file.name), progress: h('progress', { max: file.size || 1, value: 0 }) }));
  const close = button('Cancel', () => dialog.close());
  const dialog = openDialog(`Uploading ${count(files.length, 'file')}`, h('div.form', {},
    h('ul.uploads', {}, rows.map(({ file, name, progress }) => h('li', {}, code(name), muted(bytes(file.size)), progress))), h('div.actions', {}, close)));
  dialog.addEventListener('close', () => cancel.abort());
  addEventListener('beforeunload', event => event.preventDefault(), { signal: cancel.signal });
  let [uploaded, hasFailed] = [0, false];
  for (const { file, name, progress } of rows) {
    try {
      const isUploaded = await uploadOne(keyspace, name, file, progress, cancel.signal);
      uploaded += isUploaded ? 1 : 0;
      progress.replaceWith(h('small', {}, isUploaded ? 'Uploaded' : 'Skipped'));
    } catch (error) {
      hasFailed = true;
      progress.replaceWith(problem(error));
    }
  }

  close.textContent = 'Close';
  if (!hasFailed) {
    dialog.close();
  }

  if (uploaded > 0) {
    toast(`Uploaded ${count(uploaded, 'file')}.`);
  }
}
