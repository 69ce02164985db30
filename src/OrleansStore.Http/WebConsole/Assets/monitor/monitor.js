// Polls the state of the store, whichever page is open. Its requests wake no bucket.
import { call, get } from '../api/http.js';
import { session } from '../api/session.js';
import { assess, assessSilence } from './health.js';
import { trafficBetween } from './traffic.js';

const INTERVAL_MS = 2000;
const HIDDEN_INTERVAL_MS = 10_000;
const TIMEOUT_MS = 3000;

// A check of the backups reads their targets.
const BACKUPS_INTERVAL_MS = 60_000;
const BACKUPS_RETRY_MS = 5000;
const CHECKED_BACKUPS = 10;

/** How long the samples of the traffic are kept. */
export const HISTORY_MS = 5 * 60_000;

const events = new EventTarget();
let run = new AbortController();

async function poll(signal) {
  const former = monitor.state;
  const read = path => call('GET', path, { signal, timeout: TIMEOUT_MS });
  try {
    // A store that is not formed, or has removed this datacenter, has no topology. The reports of the silos say why.
    const [status, silos, topology] = await Promise.all([read('v1/status'), read('v1/silos'), read('v1/topology').catch(() => null)]);
    const traffic = former?.silos ? trafficBetween(former.silos, silos) : null;
    return { status, silos, topology, traffic, health: assess(status, silos.silos, monitor.backups), updated: Date.now() };
  } catch (error) {
    return { ...former, silos: null, traffic: null, health: assessSilence(former?.health, former?.status?.datacenter, error) };
  }
}

async function checkBackups(signal) {
  const listing = session.mayManageBackups ? get('v1/backups', { limit: CHECKED_BACKUPS }, signal) : { backups: [] };
  const checked = await Promise.all([get('v1/backups/status', {}, signal), listing])
    .then(([{ targets }, { backups }]) => ({ targets, backups }), error => ({ error }));
  if (signal.aborted) {
    return;
  }

  monitor.backups = checked;
  if (monitor.state?.silos) {
    monitor.state.health = assess(monitor.state.status, monitor.state.silos.silos, checked);
    events.dispatchEvent(new Event('change'));
  }

  const isKnown = checked.targets?.every(target => target.readable);
  setTimeout(() => signal.aborted || checkBackups(signal), isKnown ? BACKUPS_INTERVAL_MS : BACKUPS_RETRY_MS);
}

async function loop(signal) {
  const state = await poll(signal);
  if (signal.aborted) {
    return;
  }

  monitor.state = state;
  monitor.history = [...monitor.history.filter(sample => sample.at > Date.now() - HISTORY_MS), { at: Date.now(), ...state.traffic }];
  events.dispatchEvent(new Event('change'));

  // The status lists every bucket, so a store with many thousands of them is polled less often.
  const delay = Math.max(document.hidden ? HIDDEN_INTERVAL_MS : INTERVAL_MS, (state.status?.buckets.length ?? 0) / 4);
  setTimeout(() => signal.aborted || loop(signal), delay);
}

export const monitor = {
  /** The latest { status, silos, topology, traffic, health, updated }, or null. If the datacenter is silent, only `health` is certain to be there. */
  state: null,

  /** The latest check of the backups: { targets, backups }, { error }, or null. Only an administrator gets the list of backups. */
  backups: null,

  /** The samples of the traffic, oldest first. A sample without figures is a gap. */
  history: [],

  /** Calls the listener after every poll, and now if there is a state. */
  subscribe(listener, signal) {
    events.addEventListener('change', listener, { signal });
    if (this.state) {
      listener();
    }
  },

  /** Polls now. Without the right to monitor, it stops instead, so that the audit log does not fill with refusals. */
  restart() {
    run.abort();
    run = new AbortController();
    if (session.caller && session.may('monitor')) {
      loop(run.signal);
      checkBackups(run.signal);
    } else if (this.state) {
      [this.state, this.backups] = [null, null];
      events.dispatchEvent(new Event('change'));
    }
  },
};

document.addEventListener('visibilitychange', () => document.hidden || monitor.restart());
