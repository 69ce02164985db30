import { h, update } from './dom.js';
import { problem, toast } from './notices.js';

/** Returns the address of a page of the console. Names are parameters, so no key can be mistaken for a page. */
export function hrefOf(page, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([name, value]) => value && !(name === 'keyspace' && value === 'default')));
  return `#/${page}${query.size ? '?' : ''}${query.toString().replaceAll('%2F', '/')}`;
}

/** Creates a button. It ignores clicks while its action runs, and shows a failure as a toast. The kind is primary, danger, or small with either. */
export function button(text, action, { kind = '', label } = {}) {
  let isBusy = false;
  const onclick = async () => {
    if (!isBusy) {
      isBusy = true;
      try {
        await action();
      } catch (error) {
        toast(error.message, 'critical');
      } finally {
        isBusy = false;
      }
    }
  };
  return h(`button.button.${kind}`, { type: 'button', 'aria-label': label, onclick }, text);
}

/** Creates a button in a table. Screen readers also hear the subject of its row. */
export const rowButton = (text, subject, action, kind = '') => button(text, action, { kind: `small.${kind}`, label: `${text} ${subject}` });

export const badge = (level, text) => h(`span.badge.${level}`, {}, text);

/** Shows a stored name. It is isolated, so that right-to-left text cannot reorder its surroundings. */
export const code = text => h('bdi.code', {}, text);

export const muted = text => h('span.muted', {}, text);

export const empty = (...content) => h('p.empty', {}, content);

export const heading = (title, description, ...actions) => h('header.page-head', {},
  h('div', {}, h('h1', { tabindex: -1 }, title), description && h('p', {}, description)),
  h('div.actions', {}, actions));

export const card = (title, extras, ...content) => h('section.card', { 'aria-label': title },
  h('header', {}, h('h2', {}, title), h('div.actions', {}, extras)),
  content);

/** Lists pairs of a label and a value. Pairs without a value are left out. */
export const facts = pairs => h('dl.facts', {},
  pairs.filter(([, value]) => value || value === 0).map(([label, value]) => h('div', {}, h('dt', {}, label), h('dd', {}, value))));

export const meter = (share, label, level = '') => h(`div.meter.${level}`, { role: 'meter', 'aria-label': label, 'aria-valuenow': Math.round(100 * share) },
  h('div', { style: { width: `${Math.round(100 * Math.min(share, 1))}%` } }));

/** Creates a row. A column is [title, cell(item), classes], and the classes are number, wide (hidden on phones), main or buttons. */
export const row = (columns, item) => h('tr', {}, columns.map(([, cell, classes = '']) => h(`td.${classes}`, {}, cell(item))));

export function table(columns, items, whenEmpty) {
  if (items.length === 0 && whenEmpty) {
    return empty(whenEmpty);
  }

  const titles = columns.map(([title, , classes = '']) => h(`th.${classes}`, { scope: 'col' }, title || h('span.unseen', {}, 'Actions')));
  return h('div.table', {}, h('table', {}, h('thead', {}, h('tr', {}, titles)), h('tbody', {}, items.map(item => row(columns, item)))));
}

/** Creates a region whose content is loaded. Only the latest load is shown, and a failure replaces the content. */
export function region(load, signal) {
  const element = h('div.region', {}, empty('Loading…'));
  let latest = 0;
  const refresh = async () => {
    const turn = ++latest;
    const content = await load().catch(problem);
    if (turn === latest && !signal.aborted) {
      update(element, content);
    }
  };
  refresh();
  return { element, refresh };
}

/** Creates a table that grows by pages. `load(next)` returns { entries, next }, and a page may be empty. */
export function pagedTable(columns, load, whenEmpty) {
  const [element, footer] = [h('div.region', {}, empty('Loading…')), h('footer')];
  let latest = 0;
  const loadSome = async from => {
    let page = await load(from);
    while (page.entries.length === 0 && page.next) {
      page = await load(page.next);
    }

    return page;
  };
  const offer = (next, turn) => footer.replaceChildren(...(next ? [button('Load more', () => append(next, turn))] : []));
  const append = async (from, turn) => {
    const page = await loadSome(from);
    if (turn === latest) {
      const rows = page.entries.map(entry => row(columns, entry));
      element.querySelector('tbody').append(...rows);
      offer(page.next, turn);
      rows[0]?.querySelector('a, button')?.focus();
    }
  };
  const refresh = async () => {
    const turn = ++latest;
    const page = await loadSome().catch(error => ({ error }));
    if (turn === latest) {
      element.replaceChildren(page.error ? problem(page.error) : table(columns, page.entries, whenEmpty), footer);
      offer(page.next, turn);
    }
  };
  refresh();
  return { element, refresh };
}
