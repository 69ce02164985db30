import { call } from '../api/http.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { bytes, count, number, time } from '../ui/format.js';
import { toast } from '../ui/notices.js';
import { badge, button, card, code, empty, meter, muted, region, rowButton, table } from '../ui/widgets.js';

const FULL_SHARE = 0.9;

const WARNINGS = {
  drain: 'It takes no new copies, and its blocks move to other disks. You can resume it later.',
  lost: 'Its copies are made anew on other disks. If it comes back, it is emptied.',
};

const LAST_DISK = 'It is the last active disk there. A drain never lowers the number of copies, so it cannot finish for files that have a copy in every '
  + 'datacenter. Add another disk first.';

const isLast = (disk, all) => !all.some(each => each !== disk && each.datacenter === disk.datacenter && each.state === 'active' && !each.failed);

// In an outage the store waits most of the timeout for the counts of blocks before it lists the disks without them.
export const listDisks = signal => call('GET', 'v1/disks', { signal, timeout: 4000 });

function stateOf(disk) {
  return disk.failed ? badge('critical', 'failed')
    : !disk.reachable && disk.state !== 'lost' ? badge('critical', 'unreachable')
      : badge({ active: 'good', lost: 'critical' }[disk.state] ?? 'info', disk.state);
}

function spaceOf(disks, label) {
  const known = disks.filter(disk => disk.freeBytes !== undefined);
  const [free, capacity] = ['freeBytes', 'capacityBytes'].map(member => known.reduce((total, disk) => total + disk[member], 0));
  const share = capacity > 0 ? 1 - free / capacity : 0;
  return [meter(share, `Used space of ${label}`, share > FULL_SHARE ? 'warning' : ''), muted(known.length > 0 ? `${bytes(free)} free` : 'unknown')];
}

function describeBlocks({ blocks, problem }) {
  const troubles = ['damaged', 'degraded', 'pending'].filter(kind => blocks?.[kind] > 0).map(kind => `, ${number(blocks[kind])} ${kind}`);
  return muted(blocks ? `${bytes(blocks.bytes)} of files in ${count(blocks.total, 'block')}${troubles.join('')}` : problem);
}

/** Shows one line for each datacenter, for the overview. */
export function drawDiskSummary(answer) {
  const lines = [...Map.groupBy(answer.disks, disk => disk.datacenter)].map(([name, disks]) => {
    const troubled = disks.find(disk => disk.failed || !disk.reachable);
    const [bar, free] = spaceOf(disks, name);
    return [h('strong', {}, name), bar, troubled ? stateOf(troubled) : free];
  });
  return lines.length === 0 ? empty('No disk has reported.') : h('div.stack', {}, h('div.bars', {}, lines), describeBlocks(answer));
}

export function disksCard(signal) {
  async function change(disk, verb, action, caveat) {
    const submit = () => call('POST', `v1/disks/${disk.id}/${verb}`);
    const text = ['Disk ', code(disk.id), ` is in ${disk.datacenter}. ${WARNINGS[verb]}`, caveat && h('strong', {}, ` ${caveat}`)];
    if (await (WARNINGS[verb] ? confirm({ title: `${action}?`, text, action, submit }) : submit())) {
      toast(verb === 'scrub' ? 'The scrub has begun.' : 'Changed the disk.');
      await disks.refresh();
    }
  }

  const buttonsOf = (disk, all) => [
    disk.reachable && rowButton('Scrub', disk.id, () => change(disk, 'scrub')),
    disk.state === 'active'
      ? rowButton('Drain', disk.id, () => change(disk, 'drain', 'Drain the disk', isLast(disk, all) && LAST_DISK), 'danger')
      : rowButton('Resume', disk.id, () => change(disk, 'resume')),
    disk.state !== 'lost' && (!disk.reachable || disk.state !== 'active')
      && rowButton('Lost', disk.id, () => change(disk, 'lost', 'Declare the disk lost'), 'danger'),
  ];
  const columnsOf = all => [
    ['Disk', disk => code(disk.id), 'wide'],
    ['Datacenter', disk => [disk.datacenter, disk.silo && disk.silo !== disk.datacenter && muted(` ${disk.silo}`)]],
    ['State', stateOf],
    ['Space', disk => h('div.space', {}, spaceOf([disk], disk.id)), 'wide'],
    ['Blocks', disk => disk.blocks !== undefined && number(disk.blocks), 'wide.number'],
    ['Scrubbed', disk => (disk.scrubPercent === undefined ? disk.scrubbedAt && time(disk.scrubbedAt) : `${disk.scrubPercent} %`), 'wide.number'],
    ['', disk => buttonsOf(disk, all), 'buttons'],
  ];
  const disks = region(async () => {
    const answer = await listDisks(signal);
    return [table(columnsOf(answer.disks), answer.disks, 'No disk has reported.'), h('footer', {}, describeBlocks(answer))];
  }, signal);
  return card('Disks', button('Refresh', disks.refresh, { kind: 'small' }), disks.element);
}
