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

/** Creates a region that is drawn again after every change, by a query that waits for one. */
function liveRegion(path, draw, signal) {
  const element = h('div.region', {}, empty('Loading…'));
  async function follow(index) {
    // The timeout does not count the wait in the store, but it does in the browser.
    const query = { index, wait: `${WAIT_SECONDS}s` };
    const answer = await call('GET', path, { query, signal, timeout: 1500 * WAIT_SECONDS }).catch(error => ({ error }));
    if (!signal.aborted) {
      update(element, answer.error ? problem(answer.error) : draw(answer));
      setTimeout(follow, answer.error ? RETRY_MS : PAUSE_MS, answer.index);
    }
  }

  follow();
  return element;
}

const tagsOf = ({ tags }) => tags.length > 0 && code(tags.join(', '));

function servicesCard(signal) {
  const columns = [
    ['Service', ({ name }) => h('a', { href: hrefOf('services', { name }) }, code(name)), 'main'],
    ['Instances', service => Object.keys(LEVELS).filter(kind => service[kind] > 0).map(kind => [badge(LEVELS[kind], `${service[kind]} ${kind}`), ' '])],
    ['Datacenters', service => service.datacenters.join(', '), 'wide'],
    ['Tags', tagsOf, 'wide'],
  ];
  const draw = answer => table(columns, answer.services, 'No service is registered. Add one with ostore service register.');
  return card('All services', null, liveRegion('v1/services', draw, signal));
}

function instancesCard(name, signal) {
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
    ['Address', ({ address, port }) => code(`${address.includes(':') ? `[${address}]` : address}:${port}`), 'wide'],
    ['Datacenter', instance => instance.datacenter, 'wide'],
    ['Status', ({ status }) => badge(LEVELS[status], status)],
    ['Tags', tagsOf, 'wide'],
    ['Checks', ({ checks }) => (checks.length > 0 ? checks.map(describe) : muted('none')), 'wide.half'],
    ['', buttonsOf, 'buttons'],
  ];
  const draw = answer => table(columns, answer.instances, 'The service has no instances.');
  return card('Instances', h('a', { href: hrefOf('services') }, 'All services'), liveRegion(`v1/services/${segment(name)}`, draw, signal));
}

export function servicesPage({ parameters: { name }, signal }) {
  return name ? [heading(['Service ', code(name)]), instancesCard(name, signal)] : [heading('Services'), servicesCard(signal)];
}
