import { drawBackupSummary } from '../admin/backups.js';
import { drawDiskSummary, listDisks } from '../admin/disks.js';
import { drawMoves } from '../admin/moves.js';
import { get } from '../api/http.js';
import { session } from '../api/session.js';
import { monitor } from '../monitor/monitor.js';
import { h, update } from '../ui/dom.js';
import { clock, milliseconds, number } from '../ui/format.js';
import { select } from '../ui/forms.js';
import { problem } from '../ui/notices.js';
import { card, empty, heading, hrefOf, muted, region } from '../ui/widgets.js';
import { trafficChart } from './charts.js';
import { drawMap } from './map.js';
import { drawRing } from './ring.js';
import { drawVerdict } from './verdict.js';

// Counting blocks wakes buckets. So that panel is refreshed rarely, and whenever the health changes.
const SLOW_INTERVAL_MS = 60_000;

const THROUGHPUT = [
  { name: 'Reads', key: 'reads', color: '--reads', isFilled: true },
  { name: 'Writes', key: 'writes', color: '--writes', isFilled: true },
  { name: 'Failed', key: 'failed', color: '--critical' },
];

const LATENCY = [
  { name: 'Read p50', key: 'readP50', color: '--reads' },
  { name: 'Read p99', key: 'readP99', color: '--reads', isDashed: true },
  { name: 'Write p50', key: 'writeP50', color: '--writes' },
  { name: 'Write p99', key: 'writeP99', color: '--writes', isDashed: true },
];

// They are needed when this datacenter no longer responds, so they outlive the page.
let endpoints = [];

const more = (page, subject) => h('a', { href: hrefOf(page), 'aria-label': `Manage ${subject}` }, 'Manage');

function refreshRarely(panel, signal) {
  let [last, at] = [null, Date.now()];
  monitor.subscribe(() => {
    const health = monitor.state?.health.findings.map(finding => finding.title).join();
    if (last !== null && !document.hidden && (health !== last || Date.now() - at > SLOW_INTERVAL_MS)) {
      panel.refresh();
      [last, at] = [health, Date.now()];
    }

    last ??= health;
  }, signal);
}

/** Creates the ring with its choice of keyspace. The monitor has only the buckets of default, so those of another keyspace are requested after each poll. */
function ringPanel(signal) {
  const [ring, choice] = [h('div.region', {}, empty('Loading…')), h('span')];
  let [chosen, listed] = ['default', null];
  async function draw() {
    const [state, name] = [monitor.state, chosen];
    const content = name === 'default' ? drawRing(state)
      : await get(`v1/keyspaces/${name}/status`, {}, signal).then(status => drawRing({ ...state, status })).catch(problem);
    if (name === chosen && !signal.aborted) {
      update(ring, content);
    }
  }

  function refresh() {
    const names = [...new Set(['default', ...(monitor.state.status.keyspaces ?? []).map(each => each.name)])];
    if (names.join() !== listed) {
      [listed, chosen] = [names.join(), names.includes(chosen) ? chosen : 'default'];
      const onchange = event => {
        chosen = event.target.value;
        draw();
      };
      choice.replaceChildren(select(names, chosen, { 'aria-label': 'Keyspace of the ring', onchange }));
    }

    draw();
  }

  return { element: card('Hash ring', [muted('outside: leader, inside: primary'), choice], ring), refresh };
}

export function overviewPage({ signal }) {
  if (!session.may('monitor')) {
    return [heading('Overview'), problem({ status: 403, message: `The user '${session.caller.user}' needs the right monitor to see the overview.` })];
  }

  const ring = ringPanel(signal);
  const [verdict, map, moves, backups] = Array.from({ length: 4 }, () => h('div.region', {}, empty('Loading…')));
  const [stamp, panels] = [muted(''), h('div.panels')];
  const disks = region(async () => drawDiskSummary(await listDisks(signal)), signal);
  get('v1/endpoints', {}, signal).then(answer => { endpoints = answer.endpoints; }, console.debug);
  refreshRarely(disks, signal);
  monitor.restart();
  monitor.subscribe(() => {
    const { state } = monitor;
    if (state) {
      update(verdict, drawVerdict(state, endpoints));
      update(backups, drawBackupSummary(monitor.backups));
      panels.classList.toggle('stale', state.health.level === 'unknown');
    }

    if (state?.status) {
      const engine = state.status.engine && `${state.status.engine} engine`;
      update(stamp, [engine, `epoch ${state.status.epoch}`, `updated ${clock(state.updated)}`].filter(Boolean).join(' · '));
      update(map, drawMap(state));
      ring.refresh();
      update(moves, drawMoves(state.topology));
    }
  }, signal);
  panels.append(
    card('Datacenters and links', more('datacenters', 'datacenters'), map),
    ring.element,
    card('Throughput', muted('requests per second, whole store'), trafficChart(THROUGHPUT, number, signal)),
    card('Latency', muted('inside the store'), trafficChart(LATENCY, milliseconds, signal)),
    h('div.trio', {},
      card('Bucket moves', null, moves),
      card('Disks', more('datacenters', 'disks'), disks.element),
      card('Backups', more('backups', 'backups'), backups)));
  return [heading('Overview', null, stamp), verdict, panels];
}
