// The form that queries an index. Its fields are parameters of the address, so the results are there again after a visit to the editor.
import { countDocuments, nameOfMember, queryDocuments } from '../api/collections.js';
import { nameOfText } from '../api/names.js';
import { h } from '../ui/dom.js';
import { count } from '../ui/format.js';
import { field, form, input, select } from '../ui/forms.js';
import { button, card, code, empty, hrefOf, pagedTable, region } from '../ui/widgets.js';

const EXCERPT_LENGTH = 300;
const KINDS = ['text', 'number', 'boolean', 'time', 'duration', 'guid'];
const EXAMPLES = { boolean: 'true or false', time: '2040-01-31T12:00:00Z', duration: '01:30:00' };
const BOUNDS = [['atLeast', 'At least'], ['lessThan', 'Less than'], ['startsWith', 'Starts with']];
const TESTS = [['equal', 'equals'], ['startsWith', 'starts with'], ['atLeast', 'is at least'], ['lessThan', 'is less than']];

/** Converts typed text to JSON. A number keeps all its digits. */
function valueOf(text, kind, label) {
  const pattern = { number: /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i, boolean: /^(true|false)$/ }[kind];
  if (pattern && !pattern.test(text.trim())) {
    throw new Error(`${label} must be ${EXAMPLES[kind] ?? 'a number'}, but is '${text}'.`);
  }

  return pattern ? JSON.rawJSON(text.trim()) : text;
}

/** Returns the body of a query for the fields of the form. */
function queryOf({ name, members }, fields) {
  const given = members.filter((_, i) => fields[`equal${i}`]);
  const [next, bounds] = [members.find((_, i) => !fields[`equal${i}`]), BOUNDS.filter(([bound]) => fields[bound])];
  if (given.some((member, i) => member !== members[i])) {
    throw new Error(`The index sorts by ${nameOfMember(next)} first, so give that a value too. Or use the filter.`);
  }

  if (!next && bounds.length > 0) {
    throw new Error('A range applies to the first member without a value, but all members have one.');
  }

  const filter = fields.path && {
    path: fields.path.replaceAll('[]', '.[]').split('.'), kind: fields.kind, [fields.test]: valueOf(fields.value, fields.kind, 'The value of the filter'),
  };
  return {
    index: name,
    equal: given.map((member, i) => valueOf(fields[`equal${i}`], member.kind, nameOfMember(member))),
    ...Object.fromEntries(bounds.map(([bound, label]) => [bound, valueOf(fields[bound], bound === 'startsWith' ? 'text' : next.kind, label)])),
    where: filter ? [filter] : undefined,
    descending: fields.order === 'descending',
  };
}

function resultsOf(keyspace, collection, query, signal) {
  const columns = [
    ['Id', ({ id, name }) => h('a', { href: hrefOf('keys', { keyspace, name }) }, code(nameOfText(id)))],
    ['Document', ({ document }) => code(JSON.stringify(document).slice(0, EXCERPT_LENGTH)), 'main.clipped'],
    ['Revision', ({ revision }) => revision, 'wide.number'],
  ];
  return pagedTable(columns, next => queryDocuments(keyspace, collection, query, next, signal), 'No document matches.');
}

const countOf = (keyspace, collection, query, signal) =>
  region(async () => empty(`The query matches ${count(await countDocuments(keyspace, collection, query, signal), 'document')}.`), signal);

/** Creates the card. `offer(indexes)` sets the indexes that are ready. */
export function queryCard(keyspace, parameters, signal) {
  const text = (name, label, placeholder) => field(label, input({ name, value: parameters[name], placeholder, class: 'code' }));
  const choice = (name, label, options) => field(label, select(options, parameters[name], { name }));
  const [index, values, results] = [select([], null, { name: 'index', onchange: drawValues }), h('div.columns'), h('div', { 'aria-live': 'polite' })];
  let [indexes, running] = [null, new AbortController()];
  const chosen = () => indexes.find(each => each.name === index.value);

  function drawValues() {
    const typed = index.value === parameters.index ? parameters : {};
    values.replaceChildren(...(chosen()?.members ?? []).map((member, i) => field(
      `${nameOfMember(member)} equals`, input({ name: `equal${i}`, value: typed[`equal${i}`], placeholder: EXAMPLES[member.kind] ?? 'any', class: 'code' }))));
  }

  function run(show) {
    const fields = Object.fromEntries(new FormData(element));
    const query = queryOf(chosen(), fields);
    running.abort();
    running = new AbortController();
    history.replaceState(null, '', hrefOf('collections', { keyspace, name: parameters.name, ...fields }));
    results.replaceChildren(show(keyspace, parameters.name, query, AbortSignal.any([signal, running.signal])).element);
  }

  const element = form([
    h('div.columns', {}, field('Index', index), choice('order', 'Order', ['ascending', 'descending'])),
    values,
    h('fieldset', {}, h('legend', {}, 'Range of the first member without a value'), h('div.columns', {}, BOUNDS.map(([name, label]) => text(name, label)))),
    h('fieldset', {}, h('legend', {}, 'Filter'), h('div.columns', {},
      text('path', 'Member', 'Address.City or Tags[]'), choice('kind', 'Kind', KINDS), choice('test', 'Test', TESTS), text('value', 'Filter value'))),
  ], [h('button.button.primary', { type: 'submit' }, 'Run'), button('Count', () => run(countOf))], () => run(resultsOf));
  const none = empty('No index is ready.');
  [element.hidden, none.hidden] = [true, true];

  function offer(ready) {
    const [isFirst, former] = [!indexes, indexes?.length ? index.value : parameters.index];
    if (JSON.stringify(ready) === JSON.stringify(indexes)) {
      return;
    }

    indexes = ready;
    index.replaceChildren(...ready.map(({ name }) => h('option', { value: name, selected: name === former }, nameOfText(name))));
    [element.hidden, none.hidden] = [ready.length === 0, ready.length > 0];
    if (index.value !== former || !values.hasChildNodes()) {
      drawValues();
    }

    if (isFirst && index.value === former) {
      element.requestSubmit();
    }
  }

  return { element: card('Query', null, none, element, results), offer };
}
