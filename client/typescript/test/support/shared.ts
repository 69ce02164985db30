import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Store, StoreError } from '../../src/index.ts';
import { cli } from '../../tools/server.ts';

export const endpoint = process.env.ORLEANSSTORE_TEST_ENDPOINT ?? assert.fail("Run the tests with 'npm test', which starts their store.");

/** A client that reaches the shared store directly. */
export const store = new Store({ endpoints: [endpoint] });

/** Names that a URL could change or split. */
export const awkwardNames = ['.', '..', 'a/../b', 'a//b/', '%41', '100%', 'a?b=c&d#e', 'a b+c', 'é😀', '{x}/y', 'a\\b', 'x/keep-alive', '$&'];

export const run = promisify(execFile);

/** Runs the command line, and returns its output. */
export async function ostore(...args: string[]): Promise<string> {
  return (await run('dotnet', [cli, ...args], { env: { ...process.env, OSTORE_ENDPOINTS: endpoint } })).stdout;
}

/** Polls until a condition holds. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + 30_000;
  while (!await condition()) {
    assert.ok(performance.now() < deadline, `This never became true: ${String(condition)}`);
    await sleep(20);
  }
}

/** Describes an error by its code, and by whether the server or the client has raised it. */
export function codeOf(error: unknown): string {
  return error instanceof StoreError ? `${error.code} from the ${error.problem ? 'server' : 'client'}` : String(error);
}

/** Waits until a signal aborts, and returns its reason. */
export async function reasonOf(signal: AbortSignal): Promise<unknown> {
  await until(() => signal.aborted);
  return signal.reason;
}
