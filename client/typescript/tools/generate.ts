import { writeFile } from 'node:fs/promises';
import { generate, generatedFile, type OpenApi } from './openapi.ts';
import { startStore } from './server.ts';

await using server = await startStore();
const response = await fetch(`${server.endpoint}/openapi/v1.json`);
await writeFile(generatedFile, generate(await response.json() as OpenApi));
