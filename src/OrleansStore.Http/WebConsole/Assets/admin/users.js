import { call, segment } from '../api/http.js';
import { session } from '../api/session.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { checkboxes, field, input } from '../ui/forms.js';
import { badge, button, card, muted, rowButton, table } from '../ui/widgets.js';

const pathOf = name => `v1/access/users/${segment(name)}`;

function create(roles) {
  const [name, chosen] = [input({ required: true }), checkboxes('Roles', roles, [])];
  const submit = () => call('PUT', pathOf(name.value), { headers: { 'If-None-Match': '*' }, json: { roles: chosen.values() } });
  return ask({ title: 'New user', content: [field('Name', name), chosen.element], action: 'Create', submit });
}

/** Sends only the differences, in one request, so that a change by another administrator in the meantime is kept. */
function edit(user, roles) {
  const chosen = checkboxes('Roles', roles, user.roles);
  const submit = () => {
    const json = { roles: chosen.values().filter(role => !user.roles.includes(role)), revoke: user.roles.filter(role => !chosen.values().includes(role)) };
    return json.roles.length + json.revoke.length > 0 && call('POST', `${pathOf(user.name)}/grant`, { json });
  };
  return ask({ title: `Edit ${user.name}`, content: chosen.element, action: 'Save', submit });
}

const remove = name => confirm({
  title: `Delete the user ${name}?`,
  text: `All its credentials stop working.${name === session.caller.user ? ' This is your own user, so you will be logged out.' : ''}`,
  action: 'Delete',
  submit: () => call('DELETE', pathOf(name)),
});

export function usersCard(users, allRoles, changing) {
  const roles = allRoles.map(role => role.name);
  const buttonsOf = user => [
    rowButton('Edit', `user ${user.name}`, changing(() => edit(user, roles), `Changed ${user.name}.`)),
    user.name !== 'anonymous' && rowButton('Delete', `user ${user.name}`, changing(() => remove(user.name), `Deleted ${user.name}.`), 'danger'),
  ];
  return card('Users', button('New user…', changing(() => create(roles), 'Created the user.'), { kind: 'small' }), table([
    ['Name', user => h('strong', {}, user.name)],
    ['Roles', user => (user.roles.length > 0 ? user.roles.map(role => badge('unknown', role)) : muted('none')), 'main'],
    ['', buttonsOf, 'buttons'],
  ], users));
}
