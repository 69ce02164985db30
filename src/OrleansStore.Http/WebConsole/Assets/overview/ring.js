// The hash ring. Buckets are in the order of their hashes; the outer band shows the leader, and the inner band the primary datacenter.
import { h, svg } from '../ui/dom.js';
import { bucketNumber, number } from '../ui/format.js';
import { colorOf } from './colors.js';

const MAX_SEGMENTS = 256;

function arc(radius, index, count) {
  const gap = Math.min(0.018, 1.2 / count);
  const point = angle => `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
  const [start, end] = [(2 * Math.PI * index) / count + gap / 2, (2 * Math.PI * (index + 1)) / count - gap / 2];
  return `M${point(start)}A${radius} ${radius} 0 ${count === 1 ? 1 : 0} 1 ${point(end)}`;
}

/** A bucket without a leader is either asleep, which is normal, or holds an election. A datacenter without a replica cannot know. */
function kindOf(bucket, isDown) {
  if (bucket.replicas.filter(isDown).length >= bucket.replicas.length / 2) {
    return 'leaderless';
  }

  return bucket.leader && !isDown(bucket.leader) ? 'led' : ['hibernated', 'absent'].includes(bucket.state) ? 'asleep' : 'leaderless';
}

function drawSegment(status, group, index, count) {
  // A segment of several buckets shows the first one, unless another has a problem.
  const bucket = group.find(each => each.kind === 'leaderless') ?? group[0];
  const leader = { led: `led by ${bucket.leader}`, asleep: 'asleep', leaderless: 'no leader' }[bucket.kind];
  const stroke = { led: colorOf(status, bucket.leader), asleep: 'var(--border-strong)', leaderless: 'var(--critical)' }[bucket.kind];
  return svg('g', {},
    svg('title', {}, `Bucket ${bucketNumber(bucket.id)}: ${leader}. Primary ${bucket.primary}, replicas in ${bucket.replicas.join(', ')}.`),
    svg('path.leader', { d: arc(88, index, count), style: { stroke } }),
    svg('path.primary', { d: arc(70, index, count), style: { stroke: colorOf(status, bucket.primary) } }));
}

function drawLegend(status, buckets) {
  const tally = test => number(buckets.filter(test).length);
  const line = (color, name, ...counts) => h('tr', {},
    h('th', { scope: 'row' }, h('i.swatch', { style: { background: color } }), name), counts.map(count => h('td', {}, count)));
  return h('table.legend', {},
    h('thead', {}, h('tr', {}, h('td'), h('th', { scope: 'col' }, 'Leads'), h('th', { scope: 'col' }, 'Primary'))),
    h('tbody', {},
      status.datacenters.map(({ name }) => line(
        colorOf(status, name), name, tally(each => each.kind === 'led' && each.leader === name), tally(each => each.primary === name))),
      line('var(--border-strong)', 'Asleep', tally(each => each.kind === 'asleep'), ''),
      line('var(--critical)', 'No leader', tally(each => each.kind === 'leaderless'), '')));
}

export function drawRing({ status, health }) {
  const isDown = name => health.datacenters.some(each => each.name === name && each.state === 'down');
  const buckets = status.buckets.map(bucket => ({ ...bucket, kind: kindOf(bucket, isDown) }));
  const count = Math.min(buckets.length, MAX_SEGMENTS);
  const size = buckets.length / count;
  return h('div.ring', {},
    svg('svg', { viewBox: '-100 -100 200 200', role: 'img', 'aria-label': 'The hash ring. The table next to it has its figures.' },
      Array.from({ length: count }, (_, i) => drawSegment(status, buckets.slice(i * size, (i + 1) * size), i, count)),
      svg('text.total', { y: 4 }, number(buckets.length)),
      svg('text.note', { y: 21 }, buckets.length === 1 ? 'bucket' : 'buckets')),
    drawLegend(status, buckets));
}
