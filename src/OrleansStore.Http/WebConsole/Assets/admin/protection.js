// Shows the protection, release and memory of every process, with the warnings about them.
import { h } from '../ui/dom.js';
import { bytes, time } from '../ui/format.js';
import { notice } from '../ui/notices.js';
import { badge, muted, table } from '../ui/widgets.js';

const CODES = ['protection-differs', 'release-differs', 'memory-differs', 'certificate-expiring', 'certificate-unusable', 'client-certificate-optional'];

const state = (text, isProtected) => badge(isProtected ? 'good' : 'warning', text);

const cell = draw => silo => (silo.protection ? draw(silo.protection) : muted('unknown'));

const COLUMNS = [
  ['Datacenter', ({ datacenter, silo = datacenter }) => [h('strong', {}, datacenter), silo !== datacenter && muted(` ${silo}`)]],
  ['Encryption', cell(own => state(own.encryption, ['encrypted', 'rotating'].includes(own.encryption)))],
  ['Backups', cell(({ encryptsBackups: has = null }) => (has === null ? muted('no target') : state(has ? 'encrypted' : 'plaintext', has))), 'wide'],
  ['Access', cell(own => state(own.access, own.access === 'on'))],
  ['Clients', cell(own => state(own.requiresClientCertificate ? 'mutual TLS' : own.tls ? 'TLS' : 'no TLS', own.tls)), 'wide'],
  ['Certificates until', cell(own => (own.certificateExpiry ? time(own.certificateExpiry) : muted('none'))), 'wide'],
  ['Release', cell(own => own.release), 'wide'],
  ['Memory', cell(own => own.memoryLimitBytes && `${bytes(own.memoryUsedBytes)} of ${bytes(own.memoryLimitBytes)}`), 'wide.number'],
];

export function drawProtection({ health, silos }) {
  const reports = silos?.silos ?? [];
  const byDatacenter = Map.groupBy(reports, silo => silo.datacenter);
  const warnings = new Set(reports.flatMap(silo => silo.reasons).filter(reason => CODES.includes(reason.code)).map(reason => reason.detail));
  const rows = health.datacenters.flatMap(({ name }) => byDatacenter.get(name) ?? { datacenter: name });
  return [table(COLUMNS, rows, 'No datacenter has reported.'), ...[...warnings].map(text => notice('warning', text))];
}
