import assert from 'node:assert/strict';
import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import manifest from '../package.json' with { type: 'json' };
import { generate, generatedFile, type OpenApi } from '../tools/openapi.ts';
import { endpoint } from './support/shared.ts';

const root = join(import.meta.dirname, '..');

test('the generated types agree with the OpenAPI document of the server', async () => {
  const api = await (await fetch(`${endpoint}/openapi/v1.json`)).json() as OpenApi;

  assert.ok(await readFile(generatedFile, 'utf8') === generate(api), "src/generated.ts is stale. Run 'npm run generate' in client/typescript.");
});

test('the package has the version of the store', async () => {
  const properties = await readFile(join(root, '../../Directory.Build.props'), 'utf8');

  assert.equal(manifest.version, /<Version>(.*)<\/Version>/.exec(properties)?.[1]);
});

test('no line has more than 160 columns', async () => {
  const files = await Array.fromAsync(glob('{src,test,tools}/**/*.ts', { cwd: root }));
  const long = await Array.fromAsync(files, async file =>
    (await readFile(join(root, file), 'utf8')).split('\n').flatMap((line, index) => line.length > 160 ? [`${file}:${index + 1}`] : []));

  assert.ok(files.length > 0);
  assert.deepEqual(long.flat(), []);
});
