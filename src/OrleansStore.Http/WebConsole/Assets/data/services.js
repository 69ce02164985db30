import { call, segment } from '../api/http.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { field, input } from '../ui/forms.js';
import { problem, toast } from '../ui/notices.js';
import { badge, card, code, empty, heading, hrefOf, muted, rowButton, table } from '../ui/widgets.js';

const LEVELS = { passing: 'good', warning: 'warning', critical: 'critical' };
const WAIT_SECONDS = 10;
const PAUSE_MS = 300;
const RETRY_MS = 3000;
const MAX_OUTPUT = 300;

/** Creates a region that is drawn again after every change, by a query that waits for one, and whenever the search changes. */
function liveRegion(path, draw, search, signal) {
  const element = h('div.region', {}, empty('Loading…'));
  let answer;
  const redraw = () => answer && update(element, answer.error ? problem(answer.error) : draw(answer));
  search.addEventListener('input', redraw);
  async function follow(index) {
    // The timeout does not count the wait in the store, but it does in the browser.
    const query = { index, wait: `${WAIT_SECONDS}s` };
    answer = await call('GET', path, { query, signal, timeout: 1500 * WAIT_SECONDS }).catch(error => ({ error }));
    if (!signal.aborted) {
      redraw();
      setTimeout(follow, answer.error ? RETRY_MS : PAUSE_MS, answer.index);
    }
  }

  follow();
  return element;
}

const tagsOf = ({ tags }) => tags.length > 0 && code(tags.join(', '));

const addressOf = ({ address, port }) => `${address.includes(':') ? `[${address}]` : address}:${port}`;

const statusesOf = service => Object.keys(LEVELS).filter(status => service[status] > 0);

/** Creates a table of the items whose texts contain every word of the search, in any case. */
function matchingTable(columns, items, textsOf, search, whenEmpty) {
  const words = search.value.toLowerCase().split(/\s+/);
  const matches = items.filter(item => {
    const text = textsOf(item).flat().join(' ').toLowerCase();
    return words.every(word => text.includes(word));
  });
  return table(columns, matches, items.length > 0 ? 'Nothing matches the search.' : whenEmpty);
}

function servicesCard(search, signal) {
  const columns = [
    ['Service', ({ name }) => h('a', { href: hrefOf('services', { name }) }, code(name)), 'main'],
    ['Instances', service => statusesOf(service).map(kind => [badge(LEVELS[kind], `${service[kind]} ${kind}`), ' '])],
    ['Datacenters', service => service.datacenters.join(', '), 'wide'],
    ['Tags', tagsOf, 'wide'],
  ];
  const textsOf = service => [service.name, service.tags, service.datacenters, statusesOf(service)];
  const draw = answer => matchingTable(columns, answer.services, textsOf, search, 'No service is registered. Add one with ostore service register.');
  return card('All services', null, liveRegion('v1/services', draw, search, signal));
}

function instancesCard(name, search, signal) {
  const change = (method, { id, node }, suffix, json) =>
    call(method, `v1/services/${segment(name)}/${segment(id)}${suffix}`, { query: { node: node && encodeURIComponent(node) }, json });

  async function beginMaintenance(instance) {
    const reason = input();
    const content = [h('p', {}, code(instance.id), ' gets no requests until you resume it.'), field('Reason', reason)];
    const submit = () => change('PUT', instance, '/maintenance', { enable: true, reason: reason.value });
    await ask({ title: 'Take this instance out of service?', content, action: 'Take out', submit });
  }

  async function deregister(instance) {
    const text = ['This removes ', code(instance.id), ' and its checks. A program that still runs may register it again.'];
    if (await confirm({ title: 'Deregister this instance?', text, action: 'Deregister', submit: () => change('DELETE', instance, '') })) {
      toast('Deregistered the instance.');
    }
  }

  const buttonsOf = instance => [
    instance.checks.some(check => check.id === `_service_maintenance:${instance.id}`)
      ? rowButton('Resume', instance.id, () => change('PUT', instance, '/maintenance', { enable: false }))
      : rowButton('Maintenance', instance.id, () => beginMaintenance(instance)),
    rowButton('Deregister', instance.id, () => deregister(instance), 'danger'),
  ];
  const describe = check => h('div', {}, badge(LEVELS[check.status], check.kind), ' ', muted(h('bdi', {}, check.output.slice(0, MAX_OUTPUT))));
  const columns = [
    ['Instance', ({ id, node }) => [code(id), node !== undefined && muted([' on ', code(node)])]],
    ['Address', instance => code(addressOf(instance)), 'wide'],
    ['Datacenter', instance => instance.datacenter, 'wide'],
    ['Status', ({ status }) => badge(LEVELS[status], status)],
    ['Tags', tagsOf, 'wide'],
    ['Checks', ({ checks }) => (checks.length > 0 ? checks.map(describe) : muted('none')), 'wide.half'],
    ['', buttonsOf, 'buttons'],
  ];
  const textsOf = instance => [
    instance.id, instance.node, addressOf(instance), instance.datacenter, instance.status, instance.tags,
    Object.entries(instance.metadata ?? {}).map(pair => pair.join('=')),
  ];
  const draw = answer => matchingTable(columns, answer.instances, textsOf, search, 'The service has no instances.');
  return card('Instances', h('a', { href: hrefOf('services') }, 'All services'), liveRegion(`v1/services/${segment(name)}`, draw, search, signal));
}

export function servicesPage({ parameters: { name }, signal }) {
  const search = input({ type: 'search', placeholder: name ? 'Id, address, tag, metadata, datacenter or status' : 'Name, tag, datacenter or status' });
  return [
    heading(name ? ['Service ', code(name)] : 'Services'),
    h('div', { role: 'search' }, field('Search', search)),
    name ? instancesCard(name, search, signal) : servicesCard(search, signal),
  ];
}
