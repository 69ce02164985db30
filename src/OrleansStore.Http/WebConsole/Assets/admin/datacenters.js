import { call, segment } from '../api/http.js';
import { session } from '../api/session.js';
import { monitor } from '../monitor/monitor.js';
import { ask, confirm, copyable, inform } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { count, number } from '../ui/format.js';
import { field, input, select } from '../ui/forms.js';
import { problem, toast } from '../ui/notices.js';
import { badge, button, card, code, empty, heading, rowButton, table } from '../ui/widgets.js';
import { drawCallers } from './callers.js';
import { disksCard } from './disks.js';
import { drawMoves } from './moves.js';
import { drawProtection } from './protection.js';
import { silosCard } from './silos.js';
import { drawTables } from './tables.js';
import { drawWorkers } from './workers.js';

function post(name, verb, options = {}) {
  const query = Object.entries(options).filter(([, value]) => value !== undefined).map(([option, value]) => [option, encodeURIComponent(value)]);
  return call('POST', `v1/datacenters/${segment(name)}/${verb}`, { query: Object.fromEntries(query) });
}

/** Tries a change as a dry run, and asks with its cost. Returns the response, or null if the user cancels. */
async function change(name, verb, options, { action, text, typed }) {
  const { copies = 0 } = await post(name, verb, { ...options, 'dry-run': true });
  let answer = null;
  const submit = async () => { answer = await post(name, verb, options); };
  if (await confirm({ title: `${action} ${name}?`, text: `${text} The store will copy ${count(copies, 'replica')}.`, action, submit, name: typed })) {
    toast(`The store is now at epoch ${answer.epoch}.`);
    monitor.restart();
  }

  return answer;
}

const CANCELLED = 'Nothing was changed.';

async function add() {
  const [name, address, region] = [input({ required: true }), input({ required: true, placeholder: '10.0.4.1:5201' }), input()];
  const weight = input({ type: 'number', min: 1, max: 10_000, value: 1, required: true });
  const replaced = select([['', 'none'], ...(monitor.state?.topology?.datacenters ?? []).map(each => each.name)], '');
  let answer = null;
  const submit = async () => {
    const options = { address: address.value.trim(), weight: weight.value, region: region.value || undefined, 'instead-of': replaced.value || undefined };
    const text = replaced.value ? `It takes the place of ${replaced.value}, which is drained.` : 'It gets its share of the buckets once it runs.';
    answer = await change(name.value, 'add', options, { action: 'Add', text }) ?? await Promise.reject(new Error(CANCELLED));
  };
  const content = [
    field('Name', name),
    field('Peer address', address, 'Its peer port. On Orleans, the gateway of a silo.'),
    h('div.columns', {}, field('Weight', weight), field('Region', region)),
    field('Replaces', replaced, 'That datacenter is drained in the same step.'),
  ];
  if (await ask({ title: 'Add a datacenter', content, action: 'Continue', submit })) {
    const steps = h('p', {}, 'Start it with an empty data folder, the addresses of the other datacenters, and this option.');
    await inform(`Now start ${name.value}`, steps, copyable('Option', `--join ${answer.join}`));
  }
}

function edit(datacenter) {
  const [weight, region] = [input({ type: 'number', min: 1, max: 10_000, value: datacenter.weight, required: true }), input({ value: datacenter.region })];
  const submit = async () => {
    const options = { weight: weight.value, region: region.value === (datacenter.region ?? '') ? undefined : region.value };
    if (!await change(datacenter.name, 'set', options, { action: 'Change', text: 'Buckets move to match the new settings.' })) {
      throw new Error(CANCELLED);
    }
  };
  const content = [field('Weight', weight, 'Its relative share of the buckets.'), field('Region', region, 'Replicas go to different regions first.')];
  return ask({ title: `Edit ${datacenter.name}`, content, action: 'Continue', submit });
}

function buttonsOf(datacenter) {
  const { name } = datacenter;
  const offer = (action, verb, text, kind, typed) => rowButton(action, name, () => change(name, verb, {}, { action, text, typed }), kind);
  return [
    rowButton('Edit', name, () => edit(datacenter)),
    datacenter.state === 'draining'
      ? [offer('Resume', 'resume', 'It gets its share of the buckets back.'), offer('Remove', 'remove', 'It leaves the store for good.', 'danger', name)]
      : offer('Drain', 'drain', 'Its buckets and blocks move to the other datacenters.', 'danger'),
  ];
}

function drawTable({ topology, health, silos }) {
  const stateOf = ({ name, state }) => {
    const { level = 'unknown', text = 'Unknown' } = health.datacenters.find(each => each.name === name) ?? {};
    return [badge(level, text), state === 'draining' && badge('info', 'Draining')];
  };
  return table([
    ['Name', each => h('strong', {}, each.name)],
    ['State', stateOf],
    ['Region', each => each.region, 'wide'],
    ['Peer address', each => code(each.address), 'wide'],
    ['Silos', each => silos?.silos.filter(silo => silo.datacenter === each.name).length, 'wide.number'],
    ['Weight', each => each.weight, 'wide.number'],
    ['Buckets', each => number(each.buckets), 'wide.number'],
    ['', buttonsOf, 'buttons'],
  ], topology?.datacenters ?? [], 'This datacenter does not report a topology.');
}

export function datacentersPage({ signal }) {
  if (!session.may('monitor')) {
    return [heading('Datacenters'), problem({ status: 403, message: `The user '${session.caller.user}' needs the right monitor to see the datacenters.` })];
  }

  const [datacenters, protection, moves] = [h('div.region', {}, empty('Loading…')), h('div.region'), h('div.region')];
  const [callers, tables, workers, showsAll] = [h('div.region'), h('div.region'), h('div.region'), h('input', { type: 'checkbox' })];
  const updateWorkers = () => update(workers, drawWorkers(monitor.state ?? {}, showsAll.checked));
  showsAll.addEventListener('change', updateWorkers);
  monitor.subscribe(() => {
    // A dialog returns the focus to the button that opened it, so that button must stay.
    if (monitor.state && !document.querySelector('dialog')) {
      update(datacenters, drawTable(monitor.state));
      update(protection, drawProtection(monitor.state));
      update(moves, drawMoves(monitor.state.topology));
      update(callers, drawCallers(monitor.state));
      update(tables, drawTables(monitor.state));
      updateWorkers();
    }
  }, signal);
  return [
    heading('Datacenters', null, button('Add a datacenter…', add, { kind: 'primary' })),
    h('section.card', { 'aria-label': 'Datacenters' }, datacenters),
    silosCard(signal),
    card('Protection', null, protection),
    card('Bucket moves', null, moves),
    card('Callers', null, callers),
    card('Records on disk', null, tables),
    disksCard(signal),
    card('Background work', h('div.checks', {}, h('label', {}, showsAll, 'Show healthy workers')), workers),
  ];
}
