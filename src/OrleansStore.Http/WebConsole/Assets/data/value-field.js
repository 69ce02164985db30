import { h } from '../ui/dom.js';
import { field, select } from '../ui/forms.js';
import { toast } from '../ui/notices.js';
import { asHex, asText, compactJson, findJsonError, findMember, fromHex, fromText, indentJson, isDenseJson } from './values.js';

/**
 * Creates the editor of a value, with a choice between text and hexadecimal. `read()` returns the bytes, and throws if the digits are malformed.
 * `selectMember(path)` moves the focus to a member of a JSON value.
 */
export function valueField(bytes) {
  const onkeydown = event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && area.form.requestSubmit();
  const area = h('textarea.code', { rows: 14, spellcheck: 'false', autocapitalize: 'off', onkeydown });
  const format = select([['text', 'Text'], ['hex', 'Hexadecimal']], 'text', { 'aria-label': 'Format', onchange: convert });
  let newline = null;

  // JSON on one line is shown indented, and saved on one line again. This is the stored text in that case.
  let dense = null;

  function show(value, prefersText) {
    const shown = prefersText ? asText(value) : null;
    [area.value, newline, format.value] = shown ? [shown.text, shown.newline, 'text'] : [asHex(value), null, 'hex'];
    dense = shown && isDenseJson(shown.text) ? shown.text : null;
    area.value = dense ? indentJson(dense) : area.value;
  }

  function read() {
    const typed = newline ? fromText(area.value, newline) : fromHex(area.value);
    if (!dense || findJsonError(typed)) {
      return typed;
    }

    return fromText(compactJson(area.value) === compactJson(dense) ? dense : compactJson(area.value, dense), newline);
  }

  function selectMember(path) {
    const range = newline && !findJsonError(read()) && findMember(area.value, path);
    if (range) {
      area.setSelectionRange(...range);
      area.focus();
    }
  }

  function convert() {
    const prefersText = format.value === 'text';
    try {
      show(read(), prefersText);
      if (prefersText && !newline) {
        toast('These bytes cannot be edited as text without changing them.', 'info');
      }
    } catch (error) {
      format.value = 'hex';
      toast(error.message, 'critical');
    }
  }

  show(bytes, true);
  return { element: h('div.value', {}, field('Value', area), format), read, selectMember };
}
