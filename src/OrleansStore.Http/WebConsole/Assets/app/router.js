import { session } from '../api/session.js';
import { confirmDiscard } from '../ui/dialogs.js';
import { problem } from '../ui/notices.js';

/**
 * Shows the page that the address names. A page is a function of { parameters, signal, guard, mayDiscard, reload } that returns its elements.
 * The signal is set when the user leaves. `guard(hasEdits)` makes the router ask before the user leaves unsaved edits.
 * An action that ends with `reload` first awaits `mayDiscard`, which asks likewise.
 */
export function createRouter(pages, main, onSelected) {
  let [lifetime, hasEdits, address] = [new AbortController(), () => false, location.hash];

  const mayDiscard = async () => !hasEdits() || confirmDiscard();

  function show(movesFocus = false) {
    lifetime.abort();
    document.querySelectorAll('dialog:not(.login)').forEach(dialog => dialog.close());
    [lifetime, hasEdits, address] = [new AbortController(), () => false, location.hash];
    const [, id, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(address);
    const page = pages.find(each => each.id === id) ?? pages.find(each => each.id === (session.may('monitor') ? 'overview' : 'keys'));
    const context = { parameters: Object.fromEntries(new URLSearchParams(query)), signal: lifetime.signal, guard: check => { hasEdits = check; } };
    onSelected(page, context.parameters);
    try {
      main.replaceChildren(...page.show({ ...context, mayDiscard, reload: () => show(true) }).filter(Boolean));
    } catch (error) {
      main.replaceChildren(problem(error));
    }

    if (movesFocus) {
      scrollTo(0, 0);
      main.querySelector('h1')?.focus({ preventScroll: true });
    }
  }

  addEventListener('hashchange', async () => {
    const target = location.hash;
    if (hasEdits()) {
      history.replaceState(null, '', address);
      if (!await confirmDiscard()) {
        return;
      }

      history.replaceState(null, '', target || '#');
    }

    show(true);
  });
  addEventListener('beforeunload', event => {
    if (hasEdits()) {
      event.preventDefault();
    }
  });
  return { show, mayDiscard };
}
