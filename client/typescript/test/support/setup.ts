// Starts the store that the test files share. Each test uses names of its own.

import { type Server, startStore } from '../../tools/server.ts';

let server: Server | undefined;

export async function globalSetup(): Promise<void> {
  server = await startStore();
  process.env.ORLEANSSTORE_TEST_ENDPOINT = server.endpoint;
}

export async function globalTeardown(): Promise<void> {
  await server?.[Symbol.asyncDispose]();
}
