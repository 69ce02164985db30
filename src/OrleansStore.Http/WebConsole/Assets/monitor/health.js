// Decides how healthy the store is from the reports of its silos. It does no IO.
import { count, list } from '../ui/format.js';
import { ADVICE } from './advice.js';
import { findBackupProblems } from './backups.js';

const LEVELS = ['critical', 'warning', 'info'];

const HEADLINES = {
  good: 'The store is healthy',
  info: 'The store is healthy, with notes',
  warning: 'The store works, but needs attention',
  critical: 'The store needs action now',
};

// The links show this better.
const SHOWN_ELSEWHERE = ['datacenter-unreachable'];

const STATES = {
  ready: ['good', 'Ready'],
  warned: ['warning', 'Warning'],
  unready: ['critical', 'Not ready'],
  silent: ['unknown', 'No report'],
  down: ['critical', 'Unreachable'],
};

const adviceOf = reason => ADVICE.get(reason.code) ?? [reason.blocking ? 'critical' : 'warning', reason.code, null];

/** Lists the silos that have sent no report and that no other silo reaches, in datacenters of which another silo has reported. */
function findMissingSilos(datacenters, silos) {
  const isAlive = name => silos.some(silo => silo.silo === name || silo.links.some(link => link.peer === name && link.state === 'up'));
  return datacenters.filter(each => each.silos?.length > 1 && silos.some(silo => silo.datacenter === each.name))
    .flatMap(each => each.silos.filter(name => !isAlive(name)).map(name => ({ name, datacenter: each.name })));
}

/** Lists one link for each pair of datacenters. It is down if either end says so of a silo that is not missing, and unknown if neither has reported. */
function linksOf(datacenters, silos, missing) {
  const names = datacenters.map(each => each.name);
  const homes = new Map(datacenters.flatMap(each => (each.silos ?? [each.name]).map(name => [name, each.name])));
  missing.forEach(silo => homes.delete(silo.name));
  const viewsOf = (own, peer) => silos.filter(silo => silo.datacenter === own).flatMap(silo => silo.links).filter(link => homes.get(link.peer) === peer);
  return names.flatMap((from, i) => names.slice(i + 1).map(to => {
    const views = [...viewsOf(from, to), ...viewsOf(to, from)];
    const view = views.find(link => link.state !== 'up') ?? views[0];
    return { from, to, state: view?.state ?? 'unknown', reason: view?.reason, roundTripMs: view?.roundTripMs };
  }));
}

function stateOf(name, silos, links, missing) {
  const own = silos.filter(silo => silo.datacenter === name);
  if (own.length === 0) {
    return links.some(link => link.state === 'up' && (link.from === name || link.to === name)) ? 'silent' : 'down';
  }

  // Every silo reports the blocks of the whole store, so those warnings say nothing about its own datacenter.
  const isOwn = reason => !SHOWN_ELSEWHERE.includes(reason.code) && !reason.code.startsWith('files-') && adviceOf(reason)[0] !== 'info';
  const isWarned = own.some(silo => !silo.ready || silo.reasons.some(isOwn)) || missing.some(silo => silo.datacenter === name);
  return own.every(silo => !silo.ready) ? 'unready' : isWarned ? 'warned' : 'ready';
}

function findNetworkProblems(datacenters, links, missing) {
  const named = state => datacenters.filter(each => each.state === state).map(each => each.name);
  const [down, silent] = [named('down'), named('silent')];
  const broken = links.filter(link => ['down', 'refused'].includes(link.state) && !down.includes(link.from) && !down.includes(link.to));
  return [
    ...down.map(name => ({
      level: 'warning',
      title: `${name} is unreachable`,
      detail: links.find(link => link.reason && (link.from === name || link.to === name))?.reason,
      advice: 'Check its process and its network, and stop no other datacenter meanwhile. If its machine is lost, add a replacement under Datacenters.',
    })),
    ...missing.map(({ name, datacenter }) => ({
      level: 'warning',
      title: `Silo ${name} of ${datacenter} is unreachable`,
      detail: 'If it stays away, the other silos of its datacenter rebuild its replicas and blocks.',
      advice: `Check its process and its network. If its machine is lost, run \`ostore silo lost ${name}\` and then remove it.`,
    })),
    ...broken.map(link => ({
      level: 'warning',
      title: `The link between ${link.from} and ${link.to} is ${link.state}`,
      detail: link.reason,
      advice: 'Check the network, the peer ports and the certificates. Requests take another route meanwhile.',
    })),
    ...silent.map(name => ({
      level: 'warning',
      title: `${name} sent no report`,
      detail: 'It is connected to the store, but its warnings and its traffic are missing here.',
      advice: 'It may be starting, overloaded, or run an older release. Check it with `ostore status` at its own address.',
    })),
  ];
}

function findReportedProblems(silos) {
  const reasons = silos.flatMap(silo => silo.reasons.map(reason => ({ ...reason, datacenter: silo.datacenter })));
  return [...Map.groupBy(reasons.filter(reason => !SHOWN_ELSEWHERE.includes(reason.code)), reason => reason.code).values()].map(group => {
    const [level, title, advice] = adviceOf(group[0]);
    return { level, title, advice, detail: group[0].detail, reporters: [...new Set(group.map(reason => reason.datacenter))] };
  });
}

const findKeyspaceProblems = ({ name, state, buckets, withoutMajority, unreachable }) => [
  withoutMajority > 0 && {
    level: 'critical',
    title: `Keyspace ${name} has no majority`,
    detail: `${withoutMajority} of its ${count(buckets, 'bucket')} cannot be read or written.`,
    advice: `Bring back ${unreachable.length ? list(unreachable) : 'the unreachable datacenters'}.`,
  },
  state === 'restoring' && {
    level: 'warning',
    title: `Keyspace ${name} is closed for a restore`,
    detail: 'It refuses all requests until the restore has ended.',
    advice: 'If that has stopped, repeat it under Backups, or give it up there or with `ostore restore --abort`.',
  },
  state === 'deleting' && { level: 'warning', title: `Keyspace ${name} is being deleted`, advice: 'If that has stopped, delete it again under Keyspaces.' },
].filter(Boolean);

/**
 * Returns { level, headline, findings, datacenters, links } for the responses of /v1/status and /v1/silos, and the last check of the backups.
 * The worst finding comes first. Everything that `ostore status` warns of is a finding, and the level is good only without any.
 */
export function assess(status, silos, backups) {
  const missing = findMissingSilos(status.datacenters, silos);
  const links = linksOf(status.datacenters, silos, missing);
  const datacenters = status.datacenters.map(({ name }) => {
    const state = stateOf(name, silos, links, missing);
    return { name, state, level: STATES[state][0], text: STATES[state][1] };
  });
  const findings = [
    ...findNetworkProblems(datacenters, links, missing), ...findReportedProblems(silos), ...(status.keyspaces ?? []).flatMap(findKeyspaceProblems),
    ...findBackupProblems(backups),
  ].sort((left, right) => LEVELS.indexOf(left.level) - LEVELS.indexOf(right.level));
  const level = findings[0]?.level ?? 'good';
  return { level, headline: HEADLINES[level], findings, datacenters, links };
}

/** Returns the health to show if this datacenter does not respond. What it reported before is no longer known to be true. */
export function assessSilence(former, name, error) {
  const finding = { level: 'critical', title: 'The console gets no data', detail: error.message, advice: 'It keeps trying. The store itself may be fine.' };
  return {
    level: 'unknown',
    headline: `${error.status === 0 ? 'No connection to' : 'No report from'} ${name ?? 'this datacenter'}`,
    findings: [finding],
    datacenters: former?.datacenters.map(each => ({ ...each, state: 'silent', level: 'unknown', text: 'Unknown' })) ?? [],
    links: former?.links.map(link => ({ ...link, state: 'unknown' })) ?? [],
  };
}
