import { h } from '../ui/dom.js';
import { count, duration, list, number } from '../ui/format.js';
import { empty, meter, muted } from '../ui/widgets.js';

/** Shows how far the buckets have come on their way to the latest topology. */
export function drawMoves(topology) {
  if (!topology) {
    return empty('This datacenter does not report a topology.');
  }

  const { done, buckets, settledBuckets, remainingSeconds, datacenters } = topology;
  const named = test => list(datacenters.filter(test).map(each => each.name));
  const [draining, behind] = [named(each => each.state === 'draining'), named(each => each.epoch !== topology.epoch)];
  return h('div.stack', {},
    h('p.lead', {}, done ? 'Nothing is moving' : `${count(buckets - settledBuckets, 'bucket')} to go`),
    meter(settledBuckets / buckets, 'Buckets in place', done ? 'good' : ''),
    muted(`${number(settledBuckets)} of ${number(buckets)} in place${!done && remainingSeconds ? `, about ${duration(remainingSeconds)} left` : ''}`),
    draining && muted(`${done ? 'Drained' : 'Draining'}: ${draining}`),
    !done && behind && muted(`Waiting for ${behind}`));
}
