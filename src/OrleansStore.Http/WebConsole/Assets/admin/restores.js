import { call, get, serverNow } from '../api/http.js';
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
    options.keyspace ? ['The keyspace ', code(options.as ?? options.keyspace), ' gets'] : 'All keyspaces of the backup get',
    ' the state of ', time(backup.time), ' from ', code(backup.id), backup.own ? '.' : ', which belongs to another store.',
    options.replace && ' All present data of the keyspaces with the same names is deleted first.',
    !options.keyspace && ' Missing users and roles are added, without their credentials. Existing ones stay as they are.',
  ],
  action: 'Restore',
  name: options.replace ? options.as ?? options.keyspace ?? 'replace' : undefined,
  submit: () => call('POST', 'v1/restores', { json: { backup: backup.id, target: backup.target, ...options } }),
});

/** Throws if the store would refuse the restore because a keyspace has data. One that an earlier attempt has closed can be continued. */
async function refuseOccupied(backup, options) {
  const names = options.keyspace ? [options.as ?? options.keyspace] : backup.keyspaces;
  for (const { name } of (await get('v1/keyspaces')).keyspaces.filter(each => each.state === 'active' && names.includes(each.name))) {
    const { records, files = 0 } = await get(`v1/keyspaces/${name}`, { usage: true });
    if (records + files > 0) {
      throw new Error(`The keyspace ${name} is not empty. Choose "${REPLACE}", or restore it under a new name.`);
    }
  }
}

export const abortRestores = () => confirm({
  title: 'Give up all unfinished restores?',
  text: 'This removes what they have loaded, and deletes the keyspaces that they have created. Data that they have replaced does not come back.',
  action: 'Give up',
  submit: () => call('DELETE', 'v1/restores'),
});

/** Asks for the options of a restore and starts it. Without a backup, it also asks for a time. Resolves to true if the restore has begun. */
export async function restore(target, backup) {
  const [at, keyspace, name] = [input({ type: 'datetime-local', step: 1, required: true, value: time(serverNow()).replace(' ', 'T') }), input(), input()];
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
    await (options.replace || refuseOccupied(chosen, options));
  };
  const content = [
    backup ? h('p', {}, code(backup.id)) : field('Time', at, 'In the time zone of this browser. The store chooses the last backup at or before it.'),
    field('Keyspace', keyspace, 'Leave it empty to restore all keyspaces, and to add missing users and roles.'),
    field('New name', name, 'Restores the keyspace beside the original.'),
    flags.element,
  ];
  return await ask({ title: `Restore from ${target.name}`, content, action: 'Continue', submit }) && start(chosen, options);
}
