import { h } from '../ui/dom.js';
import { field, select } from '../ui/forms.js';
import { toast } from '../ui/notices.js';
import { asHex, asText, compactJson, findJsonError, fromHex, fromText, indentJson } from './values.js';

/** Creates the editor of a value, with a choice between text and hexadecimal. `read()` returns the bytes, and throws if the digits are malformed. */
export function valueField(bytes) {
  const onkeydown = event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && area.form.requestSubmit();
  const area = h('textarea.code', { rows: 14, spellcheck: 'false', autocapitalize: 'off', onkeydown });
  const format = select([['text', 'Text'], ['hex', 'Hexadecimal']], 'text', { 'aria-label': 'Format', onchange: convert });
  let newline = null;

  // JSON without white space is shown indented, and saved without it again.
  let isIndented = false;

  function show(value, prefersText) {
    const readable = prefersText ? asText(value) : null;
    [area.value, newline, format.value] = readable ? [readable.text, readable.newline, 'text'] : [asHex(value), null, 'hex'];
    isIndented = Boolean(readable) && /^[[{]/.test(readable.text) && !findJsonError(value) && compactJson(readable.text) === readable.text;
    area.value = isIndented ? indentJson(area.value) : area.value;
  }

  function read() {
    const typed = newline ? fromText(area.value, newline) : fromHex(area.value);
    return isIndented && !findJsonError(typed) ? fromText(compactJson(area.value), newline) : typed;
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
  return { element: h('div.value', {}, field('Value', area), format), read };
}
