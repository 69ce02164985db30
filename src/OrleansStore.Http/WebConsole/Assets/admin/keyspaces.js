import { call, get, segment, send } from '../api/http.js';
import { ask, confirm, inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, number } from '../ui/format.js';
import { field, input, select } from '../ui/forms.js';
import { toast } from '../ui/notices.js';
import { badge, button, facts, heading, hrefOf, muted, region, rowButton, table } from '../ui/widgets.js';
import { describePolicy, policyForm } from './policy-form.js';

const BUCKET_COUNTS = Array.from({ length: 15 }, (_, power) => String(2 ** power));

const pathOf = name => `v1/keyspaces/${segment(name)}`;

function create() {
  const [name, buckets, policy] = [input({ required: true }), select(BUCKET_COUNTS, '64'), policyForm({ primary: 'ring' })];
  return ask({
    title: 'New keyspace',
    size: 'large',
    content: [h('div.columns', {}, field('Name', name), field('Buckets', buckets, 'This cannot be changed later.')), policy.elements],
    action: 'Create',
    submit: () => call('PUT', pathOf(name.value), { headers: { 'If-None-Match': '*' }, json: { buckets: Number(buckets.value), ...policy.changes() } }),
  });
}

async function edit(name) {
  const response = await send('GET', pathOf(name));
  const [policy, headers] = [policyForm(await response.json()), { 'If-Match': response.headers.get('ETag').replace('W/', '') }];
  const submit = () => call('PUT', pathOf(name), { headers, json: policy.changes() });
  return ask({ title: `Edit ${name}`, size: 'large', content: policy.elements, action: 'Save', submit });
}

async function showUsage(name) {
  const { records, bytes: size, files = 0, fileBytes = 0 } = await get(pathOf(name), { usage: true });
  await inform(`Usage of ${name}`, facts([['Records', number(records)], ['Size', bytes(size)], ['Files', number(files)], ['Size of files', bytes(fileBytes)]]));
}

const remove = name => confirm({
  title: `Delete the keyspace ${name}?`,
  text: 'This deletes all its keys, files, locks and leases. Only a backup can bring them back.',
  action: 'Delete',
  name,
  submit: () => call('DELETE', pathOf(name)),
});

export function keyspacesPage({ signal }) {
  const changing = (action, message) => async () => {
    if (await action()) {
      toast(message);
      await keyspaces.refresh();
    }
  };
  const buttonsOf = ({ name }) => [
    rowButton('Usage', name, () => showUsage(name)),
    name !== 'default' && [
      rowButton('Edit', name, changing(() => edit(name), `Changed ${name}.`)),
      rowButton('Delete', name, changing(() => remove(name), `Deleted ${name}.`), 'danger'),
    ],
  ];
  const columns = [
    ['Name', ({ name, state }) => [h('a', { href: hrefOf('keys', { keyspace: name }) }, name), state !== 'active' && badge('warning', state)]],
    ['Buckets', each => number(each.buckets), 'wide.number'],
    ['Primary', each => `${each.primary}${each.followsCallers ? ', follows callers' : ''}`, 'wide'],
    ['Policy', each => muted(describePolicy(each).join(' · ') || 'default'), 'wide.main'],
    ['', buttonsOf, 'buttons'],
  ];
  const keyspaces = region(async () => table(columns, (await get('v1/keyspaces', {}, signal)).keyspaces), signal);
  return [
    heading('Keyspaces', null, button('New keyspace…', changing(create, 'Created the keyspace.'), { kind: 'primary' })),
    h('section.card', {}, keyspaces.element),
  ];
}
