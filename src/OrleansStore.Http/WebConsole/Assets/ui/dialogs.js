import { h } from './dom.js';
import { field, form, input, newId } from './forms.js';

/** Opens a modal dialog. The browser traps the focus in it, closes it on Escape, and then restores the focus. */
export function openDialog(title, content, kind = '') {
  const id = newId();
  const dialog = h(`dialog.${kind}`, { 'aria-labelledby': id, onclose: () => dialog.remove() }, h('h2', { id }, title), content);
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

/** Shows a form in a dialog. Resolves to true once `submit` has succeeded, or to false if the user cancels. `submit` gets a signal of the closing. */
export function ask({ title, content, action, submit = () => {}, kind = 'primary', size, startsOnCancel = false }) {
  return new Promise(resolve => {
    const buttons = [
      h('button.button', { type: 'button', autofocus: startsOnCancel, onclick: () => dialog.close() }, 'Cancel'),
      h(`button.button.${kind}`, { type: 'submit' }, action),
    ];

    // A request cannot be taken back. If the dialog is closed meanwhile, the caller still learns the outcome.
    let running = Promise.resolve(false);
    const closing = new AbortController();
    const dialog = openDialog(title, form(content, buttons, async () => {
      const request = Promise.resolve().then(() => submit(closing.signal));
      running = request.then(() => true, () => false);
      await request;
      dialog.close();
    }), size);
    dialog.addEventListener('close', () => {
      closing.abort();
      resolve(running);
    });
  });
}

/** Asks before a destructive action. The focus starts on Cancel. With `name`, the user must type that name. */
export function confirm({ title, text, action, submit, name }) {
  const typed = name && input();
  return ask({
    title,
    action,
    content: [h('p', {}, text), typed && field(`Type ${name} to confirm`, typed)],
    kind: 'destructive',
    startsOnCancel: !name,
    submit: closed => {
      if (typed && typed.value !== name) {
        throw new Error(`The text is not ${name}. Nothing was changed.`);
      }

      return submit?.(closed);
    },
  });
}

export const confirmDiscard = () => confirm({ title: 'Discard your edits?', text: 'They have not been saved.', action: 'Discard' });

/** Shows information, and resolves when the user closes it. */
export function inform(title, ...content) {
  return new Promise(resolve => {
    const close = h('button.button.primary', { type: 'button', onclick: () => dialog.close() }, 'Close');
    const dialog = openDialog(title, h('div.form', {}, content, h('div.actions', {}, close)));
    dialog.addEventListener('close', resolve);
  });
}

/** Shows a text for the user to copy. */
export const copyable = (label, text) => field(label, input({ readonly: true, value: text, class: 'code', onfocus: event => event.target.select() }));
