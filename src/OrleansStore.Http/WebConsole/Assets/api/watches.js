import { ApiError, inKeyspace, parseExactly, send } from './http.js';
import { toWire } from './names.js';

const HEARTBEAT_MS = 3000;
const RETRY_MS = 1000;
const MAX_MARGIN = 5000;

const pause = () => new Promise(resolve => { setTimeout(resolve, RETRY_MS); });

/** Yields the events of one connection. A datacenter that stays silent for several heartbeats counts as gone. */
async function* connect(path, query, signal) {
  const silence = new AbortController();
  const expire = () => setTimeout(() => silence.abort(new ApiError(0, 'no-response', 'The datacenter has gone silent.')), 4 * HEARTBEAT_MS);
  let timer = expire();
  try {
    const headers = { Accept: 'application/x-ndjson', 'OrleansStore-Heartbeat': HEARTBEAT_MS };
    const response = await send('GET', path, { query, headers, timeout: null, signal: AbortSignal.any([signal, silence.signal]) });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = '', piece; !(piece = await reader.read()).done;) {
      clearTimeout(timer);
      timer = expire();
      const lines = (rest + piece.value).split('\n');
      rest = lines.pop();
      yield* lines.filter(Boolean).map(parseExactly);
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}

/**
 * Follows a watch until the signal is set, and resumes it after interruptions. `position.token` is the place from which it continues.
 * Without a token, the watch of a key starts at `position.revision`, or as soon after it as the history allows.
 * The listener has changed(event), connected(), interrupted(reason) and skipped(). Throws ApiError if the watch cannot continue.
 */
export async function followWatch({ keyspace, prefix, key, files, previous }, position, listener, signal) {
  const selection = { ...(key ? { key: toWire(key) } : { prefix: toWire(prefix) }), files: files || undefined, previous };
  let margin = 0;
  while (!signal.aborted) {
    try {
      const query = { ...selection, ...(position.token ? { from: encodeURIComponent(position.token) } : { revision: position.revision }) };
      for await (const event of connect(inKeyspace(keyspace, 'watch'), query, signal)) {
        position.token = event.token ?? position.token;
        if (event.event === 'open') {
          listener.connected();
        } else if (event.event === 'change') {
          margin = 0;
          listener.changed(event);
        } else if (event.event !== 'progress') {
          throw Object.assign(new ApiError(event.event === 'failed' ? 400 : 503, event.code ?? event.event, event.detail), { oldest: event.oldest });
        }
      }

      listener.interrupted('The connection has ended.');
    } catch (error) {
      if (signal.aborted) {
        return;
      } else if (error.code === 'compacted') {
        position.token = undefined;
        listener.skipped();
        position.revision &&= (error.oldest || 1) + margin;

        // A busy bucket drops more history before the next request arrives, so each attempt starts further ahead.
        if (position.revision && margin < MAX_MARGIN) {
          margin = 4 * margin + 4;
          continue;
        }
      } else if (error.status >= 400 && error.status < 500) {
        throw error;
      } else {
        listener.interrupted(error instanceof ApiError ? error.message : 'The connection was lost.');
      }
    }

    await pause();
  }
}
