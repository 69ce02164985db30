// Shows the background work of every process, with its last success and error.
import { h } from '../ui/dom.js';
import { count, number, time } from '../ui/format.js';
import { badge, code, muted, table } from '../ui/widgets.js';

const COLUMNS = [
  ['Datacenter', ({ datacenter, silo }) => [h('strong', {}, datacenter), silo !== datacenter && muted(` ${silo}`)]],
  ['Worker and last error', ({ name, lastError, lastFailure }) => [name, lastError && h('div', {}, muted(time(lastFailure)), ' ', code(lastError))], 'main'],
  ['State', worker => (worker.consecutiveFailures > 0 ? badge('warning', 'failing') : badge('good', worker.running > 0 ? 'running' : 'idle'))],
  ['Last success', worker => (worker.lastSuccess ? time(worker.lastSuccess) : muted('none')), 'wide'],
  ['Failures', worker => number(worker.failures), 'wide.number'],
];

export function drawWorkers({ silos }, showsAll) {
  const all = (silos?.silos ?? []).flatMap(({ datacenter, silo, workers }) => (workers ?? []).map(worker => ({ datacenter, silo, ...worker })));
  const shown = all.filter(worker => showsAll || worker.consecutiveFailures > 0).sort((left, right) => right.consecutiveFailures - left.consecutiveFailures);
  return table(COLUMNS, shown, all.length > 0 ? `None of the ${count(all.length, 'worker')} is failing.` : 'No datacenter has reported its workers.');
}
