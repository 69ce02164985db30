// Runs the server of this checkout for the generator and the tests.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePort } from './ports.ts';

const repository = join(import.meta.dirname, '../../..');
const silo = join(process.env.ORLEANSSTORE_SILO_DIR ?? join(repository, 'silo/bin/Debug/net11.0'), 'OrleansStore.Silo.dll');

/** The assembly of the command line `ostore`. */
export const cli = join(process.env.ORLEANSSTORE_CLI_DIR ?? join(repository, 'client/OrleansStore.Cli/bin/Debug/net11.0'), 'ostore.dll');

export interface Server extends AsyncDisposable {
  readonly endpoint: string;
  readonly process: ChildProcess;
}

/** Starts one datacenter on loopback with a temporary data folder, and waits until it is ready. Disposing of it kills it and deletes the folder. */
export async function startServer(datacenter: string, peers: string, ...flags: string[]): Promise<Server> {
  await using cleanup = new AsyncDisposableStack();
  const folder = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'orleansstore-')));
  const address = `127.0.0.1:${await freePort()}`;
  const placement = ['--engine', 'embedded', '--datacenter', datacenter, '--peers', peers, '--http', address, '--data', folder.path];
  const env = { ...process.env, DOTNET_TieredPGO: '0', DOTNET_EnableWriteXorExecute: '0' }; // These shorten the compilation in a short-lived server.
  const child = spawn('dotnet', [silo, ...placement, '--log-level', 'error', ...flags], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  cleanup.defer(async () => {
    child.kill('SIGKILL');
    await exited;
  });

  const output: string[] = [];
  for await (const line of createInterface(child.stdout)) {
    output.push(line);
    if (line.startsWith('ready:')) {
      child.stdout.resume();
      const owned = cleanup.move();
      const scheme = flags.includes('--http-certificate') ? 'https' : 'http';
      return { endpoint: `${scheme}://${address}`, process: child, [Symbol.asyncDispose]: () => owned.disposeAsync() };
    }
  }

  throw new Error(`${silo} ended before it was ready. Run 'dotnet build' first, or set ORLEANSSTORE_SILO_DIR.\n${output.join('\n')}`);
}

/** Starts a store of one datacenter. */
export async function startStore(...flags: string[]): Promise<Server> {
  return startServer('dc1', `dc1=127.0.0.1:${await freePort()}`, ...flags);
}
