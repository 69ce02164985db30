// The controls that choose a keyspace and a prefix.
import { get } from '../api/http.js';
import { folderOf, fromBase64, nameOf, nameOfText, normalize } from '../api/names.js';
import { session } from '../api/session.js';
import { h } from '../ui/dom.js';
import { field, input, select } from '../ui/forms.js';
import { toast } from '../ui/notices.js';
import { code, hrefOf } from '../ui/widgets.js';

export const scopeOf = parameters => ({ keyspace: parameters.keyspace ?? 'default', prefix: normalize(parameters.prefix ?? '') });

/** Returns the prefix of an access rule as a name. */
export const prefixOf = rule => (rule.prefixBase64 ? nameOf(fromBase64(rule.prefixBase64)) : nameOfText(rule.prefix));

function keyspaceControl(keyspace, signal) {
  // Without the right to list the keyspaces, the user types the name.
  if (!session.may('monitor')) {
    return input({ name: 'keyspace', value: keyspace, required: true });
  }

  const control = select([keyspace], keyspace, { name: 'keyspace', onchange: () => control.form.requestSubmit() });
  get('v1/keyspaces', {}, signal).then(
    ({ keyspaces }) => control.append(...keyspaces.filter(each => each.name !== keyspace).map(each => h('option', {}, each.name))),
    error => signal.aborted || toast(`The keyspaces could not be listed. ${error.message}`, 'warning'));
  return control;
}

/** Creates the form that opens a page for another keyspace or prefix. Further controls with a name become parameters too. */
export function scopeForm(page, { parameters, signal, reload }, action, ...controls) {
  const { keyspace, prefix } = scopeOf(parameters);
  const onsubmit = event => {
    event.preventDefault();
    const target = hrefOf(page, Object.fromEntries(new FormData(event.target)));
    if (new URL(target, location).href === location.href) {
      reload();
    } else {
      location.hash = target;
    }
  };
  return h('form.scope', { role: 'search', onsubmit },
    field('Keyspace', keyspaceControl(keyspace, signal)),
    controls,
    h('div.grow', {}, field('Prefix', input({ name: 'prefix', value: prefix, class: 'code', placeholder: 'everything' }))),
    h('button.button', { type: 'submit' }, action));
}

/** Links to the keyspace and to each folder of a name. */
export function breadcrumbs(page, keyspace, name) {
  const folders = folderOf(name).match(/[^/]*\//g) ?? [];
  return h('nav.breadcrumbs', { 'aria-label': 'Folders' },
    h('a', { href: hrefOf(page, { keyspace }) }, keyspace),
    folders.map((folder, i) => h('a', { href: hrefOf(page, { keyspace, prefix: folders.slice(0, i + 1).join('') }) }, code(folder))));
}

/** Links to the prefixes of the user's rules. The store refuses a list that they cover only in part. */
export function permittedPrefixes(page, keyspace) {
  const rules = session.caller.mode === 'on' && !session.may('backup') ? session.caller.rules : [];
  const links = rules.map(rule => h('a.button.small', {
    href: hrefOf(page, { keyspace: rule.keyspace === '*' ? keyspace : rule.keyspace, prefix: prefixOf(rule) }),
  }, code(`${rule.keyspace}: ${prefixOf(rule) || 'everything'}`)));
  return links.length > 0 && h('p.alternatives', {}, 'Your rules cover:', links);
}
