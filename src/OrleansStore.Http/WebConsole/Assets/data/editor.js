// Edits a record or a small file with compare-and-set. A conflict never loses the user's text.
import { serverNow } from '../api/http.js';
import { hasLeaseEnded } from '../api/leases.js';
import { confirm, confirmDiscard } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { field, form, input } from '../ui/forms.js';
import { notice, toast } from '../ui/notices.js';
import { button } from '../ui/widgets.js';
import { explainRefusal } from './refusals.js';
import { valueField } from './value-field.js';
import { findJsonError, readable } from './values.js';

/** Returns a deleted entry as it can be created again, with revision 0, and a sentence for each thing that it then lacks. */
async function revive(former, { keyspace, lostOnDeletion }) {
  const hasExpired = Date.parse(former.expires) <= serverNow();
  const hasEnded = Boolean(former.lease) && await hasLeaseEnded(keyspace, former.lease);
  return {
    entry: { ...former, revision: 0, ...(hasExpired && { expires: undefined }), ...(hasEnded && { lease: undefined }) },
    losses: [
      hasExpired && 'Its time to live has passed, so it would be created without one.',
      hasEnded && 'Its lease has ended, so it would be created without one.',
      lostOnDeletion,
    ].filter(Boolean),
  };
}

function drawConflict(former, current, losses, overwrite, discard) {
  const what = !current ? ['It was deleted while you were editing.', ...losses].join(' ')
    : former?.revision ? `It was changed while you were editing: from revision ${former.revision} to ${current.revision}.`
      : 'It exists already.';

  // Only the start of a large file is read.
  const shown = current?.bytes && readable(current.bytes, current.size > current.bytes.length ? current.bytes.length - 1 : Infinity);
  const actions = h('div.actions', {},
    button(current ? 'Overwrite it' : 'Create it again', overwrite, { kind: 'danger' }),
    button('Discard my edits', discard));
  const element = notice('warning',
    h('strong', {}, 'Nothing was saved. '), what, current?.bytes && [' It now holds:', h('pre.code', { tabindex: 0 }, shown)], actions);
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
 * The target has `keyspace`, read(), write(former, { bytes, contentType, ttl }) and done(). It may add `before`, a field; `ttlHint`, which enables that field;
 * and `lostOnDeletion`, a sentence about what a deleted entry cannot get back.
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
      if (error.refusal?.index) {
        conflict.replaceChildren(await explainRefusal(target.keyspace, error, value.selectMember));
      } else if (error.code === 'precondition-failed' || (error.code === 'lease-ended' && former?.lease)) {
        conflict.replaceChildren(await resolve(former));
      } else {
        throw error;
      }

      conflict.scrollIntoView({ block: 'nearest' });
    }
  }

  // An overwrite is conditional too: on the revision that the user has now seen.
  async function resolve(former) {
    const current = await target.read();
    const { entry, losses } = !current && former ? await revive(former, target) : { entry: current, losses: [] };
    return drawConflict(former, current, losses, () => save(entry), async () => await confirmDiscard() && finish());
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
