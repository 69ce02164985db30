import { call, get } from '../api/http.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { time } from '../ui/format.js';
import { checkboxes, field, input } from '../ui/forms.js';
import { code } from '../ui/widgets.js';

const REPLACE = 'Replace existing keyspaces';
const PLACEMENT = 'Let the store choose the datacenters';

// The second dialog names the backup, so that the user sees the store's choice before anything changes.
const start = (backup, options) => confirm({
  title: 'Restore this backup?',
  text: [
    options.keyspace ? ['The keyspace ', code(options.as ?? options.keyspace), ' gets'] : 'All keyspaces, users and roles get',
    ' the state of ', time(backup.time), ' from ', code(backup.id), backup.own ? '.' : ', which belongs to another store.',
    options.replace && ' Existing keyspaces with the same names are deleted first.',
  ],
  action: 'Restore',
  name: options.replace ? options.as ?? options.keyspace ?? 'replace' : undefined,
  submit: () => call('POST', 'v1/restores', { json: { backup: backup.id, target: backup.target, ...options } }),
});

/** Asks for the options of a restore and starts it. Without a backup, it also asks for a time. Resolves to true if the restore has begun. */
export async function restore(target, backup) {
  const [at, keyspace, name] = [input({ type: 'datetime-local', step: 1, required: true, value: time(Date.now()).replace(' ', 'T') }), input(), input()];
  const flags = checkboxes('Options', [REPLACE, PLACEMENT], []);
  let [chosen, options] = [backup, null];
  const submit = async () => {
    options = {
      keyspace: keyspace.value.trim() || undefined,
      as: name.value.trim() || undefined,
      replace: flags.values().includes(REPLACE),
      defaultPlacement: flags.values().includes(PLACEMENT),
    };
    if (options.as && !options.keyspace) {
      throw new Error('A new name needs the keyspace to restore.');
    }

    chosen = backup ?? await get('v1/backups/find', {
      at: new Date(at.value).toISOString(), target: encodeURIComponent(target.name), keyspace: options.keyspace && encodeURIComponent(options.keyspace),
    });
  };
  const content = [
    backup ? h('p', {}, code(backup.id)) : field('Time', at, 'In the time zone of this browser. The store chooses the last backup at or before it.'),
    field('Keyspace', keyspace, 'Leave it empty to restore all keyspaces, users and roles.'),
    field('New name', name, 'Restores the keyspace beside the original.'),
    flags.element,
  ];
  return await ask({ title: `Restore from ${target.name}`, content, action: 'Continue', submit }) && start(chosen, options);
}
