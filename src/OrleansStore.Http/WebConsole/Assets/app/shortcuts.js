import { inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';

export function showShortcuts(pages) {
  const entries = [
    ...pages.map(page => [['g', page.shortcut], page.title]),
    [['/'], 'Go to the prefix or search field'],
    [['Ctrl', 'Enter'], 'Save in the editor'],
    [['Esc'], 'Close a dialog'],
    [['?'], 'Show this list'],
  ];
  const lines = entries.map(([keys, text]) => [h('dt', {}, keys.map(key => h('kbd', {}, key))), h('dd', {}, text)]);
  return inform('Keyboard shortcuts', h('dl.shortcuts', {}, lines));
}

export function listenForShortcuts(pages, open) {
  let previous = null;
  addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea, select') || document.querySelector('dialog')) {
      return;
    }

    const page = previous === 'g' && pages.find(each => each.shortcut === event.key);
    const search = event.key === '/' && document.querySelector('[role=search] input:is([name=prefix], [type=search])');
    previous = event.key;
    if (page) {
      open(page);
    } else if (search) {
      event.preventDefault();
      search.focus();
      search.setSelectionRange(search.value.length, search.value.length);
    } else if (event.key === '?') {
      showShortcuts(pages);
    }
  });
}
