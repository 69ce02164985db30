// Polls the state of the store, whichever page is open. Its requests wake no bucket.
import { call } from '../api/http.js';
import { session } from '../api/session.js';
import { assess, assessSilence } from './health.js';
import { trafficBetween } from './traffic.js';

const INTERVAL_MS = 2000;
const HIDDEN_INTERVAL_MS = 10_000;
const TIMEOUT_MS = 3000;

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
    return { status, silos, topology, traffic, health: assess(status, silos.silos), updated: Date.now() };
  } catch (error) {
    return { ...former, silos: null, traffic: null, health: assessSilence(former?.health, former?.status?.datacenter, error) };
  }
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
    } else if (this.state) {
      this.state = null;
      events.dispatchEvent(new Event('change'));
    }
  },
};

document.addEventListener('visibilitychange', () => document.hidden || monitor.restart());
