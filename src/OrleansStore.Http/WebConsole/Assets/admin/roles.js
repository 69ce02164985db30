import { call, get, segment } from '../api/http.js';
import { bytesOf, toBase64 } from '../api/names.js';
import { prefixOf } from '../data/scope.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { checkboxes, field, input } from '../ui/forms.js';
import { badge, button, card, code, rowButton, table } from '../ui/widgets.js';

const STORE_RIGHTS = ['monitor', 'operate', 'backup', 'impersonate', 'admin'];
const KEY_RIGHTS = ['read', 'write', 'lock', 'enqueue'];

const pathOf = name => `v1/access/roles/${segment(name)}`;

/** Creates the fields for the rights and the rules of a role. `read()` returns the body of the request. */
function roleFields(role) {
  const [rights, container, rules] = [checkboxes('Rights for the whole store', STORE_RIGHTS, role.rights), h('div.rules'), new Set()];

  function addRule(rule) {
    const [keyspace, prefix] = [input({ value: rule.keyspace, required: true }), input({ value: prefixOf(rule), class: 'code', placeholder: 'all keys' })];
    const granted = checkboxes('Rights', KEY_RIGHTS, rule.rights);
    const read = () => ({ keyspace: keyspace.value, prefixBase64: toBase64(bytesOf(prefix.value)), rights: granted.values() });
    const element = h('div.rule', {}, field('Keyspace', keyspace), field('Prefix', prefix), granted.element, button('Remove', () => {
      rules.delete(read);
      element.remove();
      add.focus();
    }));
    rules.add(read);
    container.append(element);
    return prefix;
  }

  const add = button('Add a rule', () => addRule({ keyspace: 'default', prefix: '', rights: ['read'] }).focus(), { kind: 'small' });
  role.rules.forEach(addRule);
  return {
    elements: [rights.element, h('fieldset', {}, h('legend', {}, 'Rules for keys, files and locks'), container, add)],
    read: () => ({ rights: rights.values(), rules: [...rules].map(read => read()) }),
  };
}

function create() {
  const [name, fields] = [input({ required: true }), roleFields({ rights: [], rules: [] })];
  const submit = () => call('PUT', pathOf(name.value), { headers: { 'If-None-Match': '*' }, json: fields.read() });
  return ask({ title: 'New role', size: 'large', content: [field('Name', name), fields.elements], action: 'Create', submit });
}

async function edit(name) {
  const role = await get(pathOf(name));
  const fields = roleFields(role);

  // Roles have no revision, so this check is not atomic. It catches a change that was made while the dialog was open.
  const submit = async () => {
    if (JSON.stringify(await get(pathOf(name))) !== JSON.stringify(role)) {
      throw new Error('The role was changed while you were editing. Nothing was saved. Cancel, and edit it again.');
    }

    await call('PUT', pathOf(name), { json: fields.read() });
  };
  return ask({ title: `Edit ${name}`, size: 'large', content: fields.elements, action: 'Save', submit });
}

const remove = name => confirm({
  title: `Delete the role ${name}?`, text: 'The store refuses this while a user has the role.', action: 'Delete', submit: () => call('DELETE', pathOf(name)),
});

export function rolesCard(roles, changing) {
  const describe = ({ rights, rules }) => [
    rights.map(right => badge('info', right)),
    rules.map(rule => h('div', {}, `${rule.rights.join(', ')} on `, code(`${rule.keyspace}: ${prefixOf(rule) || 'everything'}`))),
  ];
  const buttonsOf = ({ name }) => name !== 'admin' && [
    rowButton('Edit', `role ${name}`, changing(() => edit(name), `Changed ${name}.`)),
    rowButton('Delete', `role ${name}`, changing(() => remove(name), `Deleted ${name}.`), 'danger'),
  ];
  return card('Roles', button('New role…', changing(create, 'Created the role.'), { kind: 'small' }),
    table([['Name', role => h('strong', {}, role.name)], ['Rights', describe, 'main'], ['', buttonsOf, 'buttons']], roles));
}
