import { session } from '../api/session.js';
import { openDialog } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { field, form, input } from '../ui/forms.js';

/** Asks for a token. If the store serves nothing without one, the dialog hides the page and stays open. */
export function showLogin() {
  if (document.querySelector('dialog.login')) {
    return;
  }

  const isRequired = session.needsLogin;
  const token = input({ type: 'password', required: true });
  const buttons = [
    !isRequired && h('button.button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'),
    h('button.button.primary', { type: 'submit' }, 'Log in'),
  ];
  const hint = ['A token of the store or of its OpenID issuer. To create the first one, run ', h('code', {}, 'ostore access root-token FILE'), '.'];
  const dialog = openDialog('Log in to OrleansStore', form(field('Token', token, hint), buttons, async () => {
    if (!/^[!-~]+$/.test(token.value.trim())) {
      throw new Error('A token has only ASCII characters, and no spaces.');
    }

    await session.logIn(token.value.trim());
    dialog.close();
  }), isRequired ? 'login.opaque' : 'login');
  dialog.addEventListener('close', () => session.needsLogin && showLogin());
}
