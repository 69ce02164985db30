// A server binds its ports some time after they were chosen. So they lie below the range of outgoing connections, and each process reserves a block of them
// by listening on its first port.

import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

const firstPort = 23_000;
const lastPort = 23_999;
const blockSize = 50;

let block: Promise<number> | undefined;
let issued = 0;

/** Returns a free port on loopback. */
export async function freePort(): Promise<number> {
  const start = await (block ??= reserveBlock());
  for (let tries = 1; tries < blockSize; tries++) {
    const port = start + 1 + issued++ % (blockSize - 1);
    const probe = await tryListen(port);
    if (!probe) continue;
    await once(probe.close(), 'close');
    return port;
  }

  throw new Error(`The ${blockSize} ports from ${start} are all in use.`);
}

async function reserveBlock(): Promise<number> {
  for (let start = firstPort; start < lastPort; start += blockSize) {
    if ((await tryListen(start))?.unref()) return start;
  }

  throw new Error(`The ports from ${firstPort} to ${lastPort} are all reserved.`);
}

async function tryListen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw error;
  }
}
