// The datacenters and their links as a picture.
import { svg } from '../ui/dom.js';
import { milliseconds, number } from '../ui/format.js';
import { colorOf } from './colors.js';

const [NODE_WIDTH, NODE_HEIGHT, MAX_NAME] = [136, 62, 13];

// With more datacenters, the labels of healthy links would cover each other.
const MAX_LABELLED = 5;

/** Places the datacenters on an ellipse that grows with their number, and returns the box around them. */
function layOut(count) {
  const [radiusX, radiusY] = count <= 3 ? [150, 118] : [count * 46, count * 30];
  const points = Array.from({ length: count }, (_, i) => {
    const angle = (2 * Math.PI * (count % 2 ? i : i - 0.5)) / count - Math.PI / 2;
    return { x: Math.round(radiusX * Math.cos(angle)), y: Math.round(radiusY * Math.sin(angle)) };
  });
  const [top, bottom] = [Math.min(...points.map(point => point.y)), Math.max(...points.map(point => point.y))];
  const [width, height] = [2 * Math.max(130, ...points.map(point => point.x)) + NODE_WIDTH + 8, Math.max(bottom - top + NODE_HEIGHT + 8, 200)];
  return { points, box: `${-width / 2} ${(top + bottom - height) / 2} ${width} ${height}` };
}

function drawLink(link, from, to, count) {
  const text = link.state === 'up' ? milliseconds(link.roundTripMs ?? 0) : link.state;

  // The middles of the two diagonals of a rectangle would meet.
  const share = count === 4 && from.x !== to.x && from.y !== to.y ? 0.34 : 0.5;
  const [x, y] = [from.x + share * (to.x - from.x), from.y + share * (to.y - from.y)];
  return svg(`g.link.${link.state}`, {},
    svg('title', {}, `${link.from} to ${link.to}: ${link.reason ?? link.state}`),
    svg('line', { x1: from.x, y1: from.y, x2: to.x, y2: to.y }),
    count <= MAX_LABELLED && [svg('rect', { x: x - 31, y: y - 10, width: 62, height: 20, rx: 10 }), svg('text', { x, y: y + 4 }, text)]);
}

function drawDatacenter(datacenter, { x, y }, { status, topology, traffic }) {
  const { name } = datacenter;
  const entry = topology?.datacenters.find(each => each.name === name);
  const rate = traffic?.byDatacenter.get(name);
  const note = [entry?.region, rate !== undefined && `${number(rate)} req/s`].filter(Boolean).join(' · ');
  const silos = status.datacenters.find(each => each.name === name)?.silos?.length;
  const state = `${datacenter.text}${entry?.state === 'draining' ? ', draining' : silos > 1 ? `, ${silos} silos` : ''}`;
  return svg(`g.node.${datacenter.level}`, { transform: `translate(${x - NODE_WIDTH / 2} ${y - NODE_HEIGHT / 2})` },
    svg('title', {}, `${name}: ${state}`),
    svg('rect.box', { width: NODE_WIDTH, height: NODE_HEIGHT, rx: 9 }),
    svg('rect', { x: 11, y: 12, width: 9, height: 9, rx: 2.5, style: { fill: colorOf(status, name) } }),
    svg('text.name', { x: 26, y: 21 }, name.length > MAX_NAME ? `${name.slice(0, MAX_NAME - 1)}…` : name),
    svg('text.state', { x: 11, y: 38 }, state),
    svg('text.note', { x: 11, y: 53 }, note.length > 21 && rate !== undefined ? `${number(rate)} req/s` : note.slice(0, 21)));
}

export function drawMap(state) {
  const { datacenters, links } = state.health;
  const { points, box } = layOut(datacenters.length);
  const pointOf = name => points[datacenters.findIndex(each => each.name === name)];
  const summary = `${datacenters.map(each => `${each.name}: ${each.text}`).join('. ')}. ${links.filter(link => link.state === 'up').length} of `
    + `${links.length} links are up.`;
  return svg('svg.map', { viewBox: box, role: 'img', 'aria-label': summary },
    links.map(link => drawLink(link, pointOf(link.from), pointOf(link.to), datacenters.length)),
    datacenters.map((datacenter, i) => drawDatacenter(datacenter, points[i], state)));
}
