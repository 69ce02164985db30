// The answer to the first question of an operator: is the store healthy, and if not, what should be done?
import { h } from '../ui/dom.js';
import { clock, count, list } from '../ui/format.js';
import { icon } from '../ui/icons.js';

const sentence = text => `${text[0].toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`;

// Messages of the store mark commands with backticks.
const withCode = text => text.split('`').map((part, i) => (i % 2 ? h('code', {}, part) : part));

const drawFinding = ({ level, title, detail, advice, reporters }) => h(`li.${level}`, {},
  icon(level),
  h('div', {},
    h('h3', {}, title, reporters && h('span.muted', {}, ` reported by ${list(reporters)}`)),
    detail && h('p.muted', {}, withCode(reporters ? detail : sentence(detail))),
    advice && h('p', {}, withCode(advice))));

function summarize({ health, updated }) {
  if (health.level === 'unknown') {
    return updated ? `The figures below are from ${clock(updated)}.` : 'No figures have arrived yet.';
  }

  const ready = health.datacenters.filter(each => ['ready', 'warned'].includes(each.state)).length;
  const up = health.links.filter(link => link.state === 'up').length;
  const links = health.links.length > 0 ? `, ${up} of ${count(health.links.length, 'link')} up` : '';
  return `${ready} of ${count(health.datacenters.length, 'datacenter')} ready${links}.`;
}

function drawAlternatives(endpoints, own) {
  // A datacenter announces its own address, so only web addresses become links.
  const others = endpoints.filter(each => (each.silo ?? each.datacenter) !== own && /^https?:\/\//.test(each.address));
  return others.length > 0 && h('p.alternatives', {}, 'Try the console of another datacenter:',
    others.map(each => h('a.button.small', { href: `${each.address.replace(/\/$/, '')}/console/` }, each.silo ?? each.datacenter)));
}

export function drawVerdict(state, endpoints) {
  const { level, headline, findings } = state.health;
  return h(`section.verdict.${level}`, { 'aria-label': 'Health' },
    h('header', {}, icon(level), h('div', {}, h('h2', {}, headline), h('p', {}, summarize(state)))),
    findings.length > 0 && h('ul.findings', {}, findings.map(drawFinding)),
    level === 'unknown' && drawAlternatives(endpoints, state.status?.silo ?? state.status?.datacenter));
}
