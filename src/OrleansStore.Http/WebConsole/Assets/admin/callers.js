// Shows which users load which keyspaces.
import { h } from '../ui/dom.js';
import { table } from '../ui/widgets.js';

const MAX_ROWS = 20;

const COLUMNS = [
  ['Keyspace', flow => h('strong', {}, flow.keyspace)],
  ['User', flow => flow.user],
  ['Silo', flow => flow.silo, 'wide'],
  ['Running', flow => `${flow.running}`, 'wide.number'],
  ['Waiting', flow => `${flow.waiting}`, 'number'],
  ['Completed/s', flow => `${flow.completedPerSecond}`, 'wide.number'],
  ['Refused/s', flow => `${flow.refusedPerSecond}`, 'wide.number'],
];

export function drawCallers({ silos }) {
  const flows = (silos?.silos ?? []).flatMap(each => (each.flows ?? []).map(flow => ({ ...flow, silo: each.silo })));
  flows.sort((a, b) => b.running + b.waiting - a.running - a.waiting || b.completedPerSecond - a.completedPerSecond);
  return table(COLUMNS, flows.slice(0, MAX_ROWS), 'No requests in the last 30 seconds.');
}
