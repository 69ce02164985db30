// Edits a record or a small file with compare-and-set. A conflict never loses the user's text.
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { field, form, input } from '../ui/forms.js';
import { notice, toast } from '../ui/notices.js';
import { button } from '../ui/widgets.js';
import { valueField } from './value-field.js';
import { excerpt, findJsonError } from './values.js';

const EXCERPT_BYTES = 4096;

function drawConflict(former, current, overwrite, discard) {
  const what = !current ? 'It was deleted while you were editing.'
    : former ? `It was changed while you were editing: from revision ${former.revision} to ${current.revision}.`
      : 'It exists already.';
  const actions = h('div.actions', {},
    button(current ? 'Overwrite it' : 'Create it again', overwrite, { kind: 'danger' }),
    button('Discard my edits', discard));
  const element = notice('warning',
    h('strong', {}, 'Nothing was saved. '), what, current?.bytes && [' It now holds:', h('pre.code', { tabindex: 0 }, excerpt(current.bytes, EXCERPT_BYTES))],
    actions);
  element.role = 'alert';
  return element;
}

/** Asks before invalid JSON replaces an object or an array, or is saved with a JSON content type. A bare number is too often just text. */
function confirmFormat(former, { bytes, contentType }) {
  const wasJson = former?.bytes && !findJsonError(former.bytes) && /^\s*[[{]/.test(new TextDecoder().decode(former.bytes));
  const error = (wasJson || /[/+]json\s*(;|$)/i.test(contentType)) && findJsonError(bytes);
  return !error || confirm({ title: 'Save invalid JSON?', text: `Programs that read this value as JSON will fail: ${error}`, action: 'Save anyway' });
}

/**
 * Creates the form. `stored` is { bytes, revision, contentType }, or null for a new entry.
 * The target has read(), write(former, { bytes, contentType, ttl }) and done(). It may add `before`, a field, and `ttlHint`, which enables that field.
 */
export function editor(stored, target, guard) {
  const value = valueField(stored?.bytes ?? new Uint8Array());
  const [contentType, ttl] = [input({ value: stored?.contentType ?? 'text/plain' }), input({ placeholder: stored ? 'unchanged' : 'default' })];
  const conflict = h('div.failure');
  let isEdited = false;

  function finish() {
    isEdited = false;
    target.done();
  }

  async function save(former) {
    const edits = { bytes: value.read(), contentType: contentType.value.trim(), ttl: ttl.value.trim() };
    if (!await confirmFormat(former, edits)) {
      return;
    }

    conflict.replaceChildren();
    try {
      toast(`Saved at revision ${(await target.write(former, edits)).revision}.`);
      finish();
    } catch (error) {
      if (error.code !== 'precondition-failed') {
        throw error;
      }

      // An overwrite is conditional too: on the revision that the user has now seen.
      const current = await target.read();
      const discard = async () => await confirm({ title: 'Discard your edits?', text: 'They have not been saved.', action: 'Discard' }) && finish();
      conflict.replaceChildren(drawConflict(former, current, () => save(current), discard));
      conflict.scrollIntoView({ block: 'nearest' });
    }
  }

  const options = h('div.columns', {}, field('Content type', contentType), target.ttlHint && field('Time to live', ttl, target.ttlHint));
  const element = form([target.before, value.element, options, conflict], h('button.button.primary', { type: 'submit' }, 'Save'), () => save(stored));
  element.addEventListener('input', event => {
    isEdited ||= event.target.tagName !== 'SELECT';
    if (target.before?.contains(event.target)) {
      conflict.replaceChildren();
    }
  });
  guard(() => isEdited);
  return element;
}
