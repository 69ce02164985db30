// Shows how much each process keeps in sorted tables on disk.
import { h } from '../ui/dom.js';
import { bytes } from '../ui/format.js';
import { muted, table } from '../ui/widgets.js';

const COLUMNS = [
  ['Datacenter', ({ datacenter, silo }) => [h('strong', {}, datacenter), silo !== datacenter && muted(` ${silo}`)]],
  ['Tables', ({ tables }) => `${tables.count}`, 'wide.number'],
  ['On disk', ({ tables }) => bytes(tables.diskBytes), 'number'],
  ['Pending merges', ({ tables }) => `${tables.pendingMerges}`, 'number'],
  ['Cache', ({ tables }) => bytes(tables.cacheBytes), 'wide.number'],
  ['Hit rate', ({ tables: { cacheHitRate: rate = null } }) => (rate === null ? muted('no reads') : `${(100 * rate).toFixed(1)} %`), 'number'],
];

export function drawTables({ silos }) {
  return table(COLUMNS, (silos?.silos ?? []).filter(silo => silo.tables?.count > 0), 'No tables yet. Records are on disk, in logs and snapshots.');
}
