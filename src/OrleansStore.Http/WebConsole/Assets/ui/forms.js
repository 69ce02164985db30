import { h } from './dom.js';
import { problem } from './notices.js';

let lastId = 0;

export const newId = () => `id-${++lastId}`;

/** Labels a control, and adds a hint that screen readers announce with it. */
export function field(label, control, hint) {
  control.id = newId();
  const note = hint && h('small', { id: newId() }, hint);
  if (note) {
    control.setAttribute('aria-describedby', note.id);
  }

  return h('div.field', {}, h('label', { for: control.id }, label), control, note);
}

export const input = (attributes = {}) => h('input', { type: 'text', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });

/** Creates a choice. An option is a value, or a pair of a value and its text. */
export const select = (options, chosen, attributes = {}) => h('select', attributes,
  options.map(option => (Array.isArray(option) ? option : [option, option])).map(([value, text]) => h('option', { value, selected: value === chosen }, text)));

/** Creates a group of check boxes. `values()` returns the checked ones. */
export function checkboxes(legend, options, checked) {
  const boxes = options.map(value => h('input', { type: 'checkbox', value, checked: checked.includes(value) }));
  const element = h('fieldset.checks', {}, h('legend', {}, legend), boxes.map(box => h('label', {}, box, box.value)));
  return { element, values: () => boxes.filter(box => box.checked).map(box => box.value) };
}

/** Creates a form. It is submitted once at a time, and a failure appears above the buttons while the input stays. */
export function form(content, buttons, submit) {
  const failure = h('div.failure');
  const onsubmit = async event => {
    event.preventDefault();
    if (element.ariaBusy === 'true') {
      return;
    }

    element.ariaBusy = 'true';
    failure.replaceChildren();
    try {
      await submit();
    } catch (error) {
      failure.append(problem(error));
      failure.scrollIntoView({ block: 'nearest' });
    } finally {
      element.ariaBusy = 'false';
    }
  };
  const element = h('form.form', { onsubmit }, content, failure, h('div.actions', {}, buttons));
  return element;
}
