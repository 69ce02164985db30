// Shows the silos of each datacenter, with the progress of their moves.
import { call, segment } from '../api/http.js';
import { monitor } from '../monitor/monitor.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, number } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { badge, card, muted, region, rowButton, table } from '../ui/widgets.js';

const LEVELS = { active: 'good', absent: 'warning', lost: 'critical' };

const CHANGES = {
  drain: ['Drain', 'Its replicas and blocks move to the other silos of its datacenter. You can resume it later.'],
  resume: ['Resume', 'It gets its share of the replicas and blocks back.'],
  lost: ['Declare lost', 'Its replicas and blocks are rebuilt on the other silos of its datacenter.'],
  remove: ['Remove', 'It leaves the store for good.'],
};

function stateOf({ state, reachable, waitsFor }) {
  return [
    (reachable || state !== 'active') && badge(LEVELS[state] ?? 'info', state),
    !reachable && badge('critical', 'unreachable'),
    waitsFor && h('div', {}, muted(waitsFor)),
  ];
}

async function change({ name }, verb) {
  const [action, text] = CHANGES[verb];
  const submit = () => call('POST', `v1/silos/${segment(name)}/${verb}`);
  if (await confirm({ title: `${action}: silo ${name}?`, text, action, submit, name: ['lost', 'remove'].includes(verb) ? name : undefined })) {
    toast(`Changed the silo ${name}.`);
    monitor.restart();
  }
}

function buttonsOf(silo) {
  const verbs = { draining: ['resume', 'remove'], lost: ['remove'] }[silo.state] ?? ['drain'];
  return [...verbs, ...(silo.reachable || silo.state === 'lost' ? [] : ['lost'])]
    .map(verb => rowButton(CHANGES[verb][0], `silo ${silo.name}`, () => change(silo, verb), verb === 'resume' ? undefined : 'danger'));
}

function drawSilos({ silos }) {
  const byDatacenter = Map.groupBy(silos, silo => silo.datacenter);

  // The store refuses to take away the last active silo of a datacenter.
  const isLast = silo => byDatacenter.get(silo.datacenter).every(each => each === silo || ['draining', 'lost'].includes(each.state));
  return table([
    ['Silo', silo => h('strong', {}, silo.name)],
    ['Datacenter', silo => silo.datacenter, 'wide'],
    ['State', stateOf],
    ['Replicas', silo => number(silo.replicas), 'wide.number'],
    ['Leaders', silo => silo.reachable && number(silo.leaders), 'wide.number'],
    ['Records', silo => silo.reachable && bytes(silo.bytes), 'wide.number'],
    ['Requests/s', silo => silo.reachable && number(silo.requestsPerSecond), 'wide.number'],
    ['Moves left', silo => number(silo.movesLeft), 'wide.number'],
    ['', silo => (silo.state === 'draining' || !isLast(silo)) && buttonsOf(silo), 'buttons'],
  ], [...byDatacenter.values()].flat(), 'This datacenter does not report its silos.');
}

export function silosCard(signal) {
  let isLoading = false;
  const silos = region(() => {
    isLoading = true;
    return call('GET', 'v1/topology/silos', { signal }).then(drawSilos).finally(() => { isLoading = false; });
  }, signal);

  // A dialog returns the focus to the button that opened it, so that button must stay.
  monitor.subscribe(() => isLoading || document.querySelector('dialog') || silos.refresh(), signal);
  return card('Silos', muted('to add one, start a server with --seed'), silos.element);
}
