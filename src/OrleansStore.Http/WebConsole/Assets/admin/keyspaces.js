import { call, get, send } from '../api/http.js';
import { ask, confirm, inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, number } from '../ui/format.js';
import { field, input, select } from '../ui/forms.js';
import { toast } from '../ui/notices.js';
import { badge, button, facts, heading, hrefOf, keepFresh, muted, region, rowButton, table } from '../ui/widgets.js';
import { describePolicy, policyForm, primaryOf } from './policy-form.js';
import { BUCKET_COUNTS, pathOf, split, splitProgress } from './splits.js';

const POLL_MS = 2000;

function create() {
  const [name, buckets, policy] = [input({ required: true }), select(['auto', ...BUCKET_COUNTS], 'auto'), policyForm({ primary: 'ring' })];
  const hint = 'With auto, it uses as many of 64 as it needs. A single bucket never splits.';
  const count = () => buckets.value === 'auto' ? {} : { buckets: Number(buckets.value) };
  return ask({
    title: 'New keyspace',
    size: 'large',
    content: [h('div.columns', {}, field('Name', name), field('Buckets', buckets, hint)), policy.elements],
    action: 'Create',
    submit: () => call('PUT', pathOf(name.value), { headers: { 'If-None-Match': '*' }, json: { ...count(), ...policy.changes() } }),
  });
}

async function edit(name) {
  const response = await send('GET', pathOf(name));
  const [policy, headers] = [policyForm(await response.json()), { 'If-Match': response.headers.get('ETag').replace('W/', '') }];
  const submit = () => call('PUT', pathOf(name), { headers, json: policy.changes() });
  return ask({ title: `Edit ${name}`, size: 'large', content: policy.elements, action: 'Save', submit });
}

async function showUsage(name) {
  const { records, bytes: size, files = 0, fileBytes = 0, locks = 0, leases = 0, sessions = 0, watches = 0 } = await get(pathOf(name), { usage: true });
  await inform(`Usage of ${name}`, facts([
    ['Records', number(records)], ['Size', bytes(size)], ['Files', number(files)], ['Size of files', bytes(fileBytes)],
    ['Locks', number(locks)], ['Leases', number(leases)], ['Sessions', number(sessions)], ['Watches at this silo', number(watches)],
  ]));
}

const remove = name => confirm({
  title: `Delete the keyspace ${name}?`,
  text: 'This deletes all its keys, files, locks and leases. Only a backup can bring them back.',
  action: 'Delete',
  name,
  submit: () => call('DELETE', pathOf(name)),
});

const drawName = ({ name, state, progress }) =>
  [h('a', { href: hrefOf('keys', { keyspace: name }) }, name), state !== 'active' && badge('warning', state), progress];

export function keyspacesPage({ signal }) {
  const changing = (action, message) => async () => {
    if (await action()) {
      toast(message);
      await keyspaces.refresh();
    }
  };
  const buttonsOf = ({ name, buckets, state }) => [
    rowButton('Usage', name, () => showUsage(name)),
    buckets > 1 && state === 'active' && rowButton('Split', name, changing(() => split(name), `Changed ${name}.`)),
    rowButton('Edit', name, changing(() => edit(name), `Changed ${name}.`)),
    name !== 'default' && rowButton('Delete', name, changing(() => remove(name), `Deleted ${name}.`), 'danger'),
  ];
  const columns = [
    ['Name', drawName],
    ['Buckets', ({ buckets, bucketsInUse }) => bucketsInUse < buckets ? `${bucketsInUse} of ${buckets}` : number(buckets), 'wide.number'],
    ['Primary', each => `${primaryOf(each)}${each.followsCallers ? ', follows callers' : ''}`, 'wide'],
    ['Policy', each => muted(describePolicy(each).join(' · ') || 'default'), 'wide.main'],
    ['', buttonsOf, 'buttons'],
  ];
  const keyspaces = region(async () => {
    const all = (await get('v1/keyspaces', {}, signal)).keyspaces;
    const splitting = all.filter(each => each.splittingTo && each.state === 'active');
    await Promise.all(splitting.map(async each => { each.progress = await splitProgress(each.name, signal); }));
    return table(columns, all);
  }, signal);
  keepFresh(keyspaces, signal, POLL_MS);
  return [
    heading('Keyspaces', null, button('New keyspace…', changing(create, 'Created the keyspace.'), { kind: 'primary' })),
    h('section.card', {}, keyspaces.element),
  ];
}
