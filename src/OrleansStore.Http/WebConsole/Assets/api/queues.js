// Queues. Their names are plain text, and the keys of their jobs stay percent-encoded.
import { call, get, inKeyspace, readExactly, segment } from './http.js';
import { toWire } from './names.js';

// Each queue of a page is counted by a request of its own.
const QUEUES_PER_PAGE = 25;

const pathOf = (keyspace, queue) => inKeyspace(keyspace, `queues/${segment(queue)}`);

const pagesOf = (path, query, signal) => async cursor => {
  const { items, next } = await readExactly('GET', path, { query: { ...query, cursor: cursor && encodeURIComponent(cursor) }, signal });
  return { entries: items, next };
};

export const belongsToQueue = name => name.includes('/@queue/');

export const queuePages = (keyspace, prefix, signal) => pagesOf(inKeyspace(keyspace, 'queues'), { prefix: toWire(prefix), limit: QUEUES_PER_PAGE }, signal);

export const jobPages = (keyspace, queue, state, signal) => pagesOf(`${pathOf(keyspace, queue)}/jobs`, { state }, signal);

export const schedulePages = (keyspace, queue, signal) => pagesOf(`${pathOf(keyspace, queue)}/schedules`, {}, signal);

export const countJobs = async (keyspace, queue, signal) => get(pathOf(keyspace, queue), {}, signal);

/** Retries or cancels the job with a `key`, or all jobs of a `state`. Reports the number of changed jobs after each page, until `signal` aborts. */
export async function changeJobs(keyspace, queue, action, selection, onChanged, signal) {
  let through;
  do {
    const page = await call('POST', `${pathOf(keyspace, queue)}/${action}`, { json: { ...selection, through } });
    onChanged(page.count);
    through = page.through;
  } while (through && !signal.aborted);
}
