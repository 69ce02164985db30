import { h, update } from './dom.js';
import { problem, toast } from './notices.js';

const REFRESH_MS = 4000;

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

/**
 * Refreshes a region or a table regularly, so that it shows changes that were made elsewhere. It pauses under a dialog, which returns the focus to its button.
 * It also pauses after a refusal, which would fill the audit log.
 */
export function keepFresh(view, signal, interval = REFRESH_MS) {
  const later = () => setTimeout(async () => {
    if (!signal.aborted) {
      await (document.hidden || document.querySelector('dialog') || view.isRefused || view.poll());
      later();
    }
  }, interval);
  later();
  return view;
}

/** Shows the result of `load` with `show({ result, error })`, unless a later load has begun. `poll` loads only if none is running. */
function loader(load, show) {
  let [latest, running] = [0, 0];
  const view = {
    element: h('div.region', {}, empty('Loading…')),
    async refresh() {
      const turn = ++latest;
      running++;
      const outcome = await load().then(result => ({ result }), error => ({ error }));
      running--;
      if (turn === latest) {
        view.isRefused = [401, 403].includes(outcome.error?.status);
        show(outcome);
      }
    },
    poll: () => running === 0 && view.refresh(),
  };
  view.refresh();
  return view;
}

/** Creates a region whose content is loaded. A failure replaces the content. */
export function region(load, signal) {
  const view = loader(load, ({ result, error }) => signal.aborted || update(view.element, error ? problem(error) : result));
  return view;
}

/** Creates a table that grows by pages. `load(next)` returns { entries, next }, and a page may be empty. Once it has grown, only `refresh` resets it. */
export function pagedTable(columns, load, whenEmpty) {
  let [next, hasGrown, resets] = [null, false, 0];
  const loadSome = async from => {
    let page = await load(from);
    while (page.entries.length === 0 && page.next) {
      page = await load(page.next);
    }

    return page;
  };
  const footer = () => h('footer', {}, next ? button('Load more', append) : null);
  const append = async () => {
    hasGrown = true;
    const [turn, page] = [resets, await loadSome(next)];
    if (turn === resets) {
      const rows = page.entries.map(entry => row(columns, entry));
      view.element.querySelector('tbody').append(...rows);
      next = page.next;
      view.element.lastChild.replaceWith(footer());
      rows[0]?.querySelector('a, button')?.focus();
    }
  };
  const view = loader(loadSome, ({ result, error }) => {
    if (!hasGrown) {
      [next, resets] = [result?.next, resets + 1];
      update(view.element, error ? problem(error) : table(columns, result.entries, whenEmpty), footer());
    }
  });
  const { refresh, poll } = view;
  return Object.assign(view, {
    poll: () => hasGrown || poll(),
    refresh() {
      hasGrown = false;
      return refresh();
    },
  });
}
