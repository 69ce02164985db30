import assert from 'node:assert/strict';
import { appendFile, mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import manifest from '../package.json' with { type: 'json' };
import { endpoint, run } from './support/shared.ts';

const root = join(import.meta.dirname, '..');

/** Returns the code blocks of a page that have this text after their opening fence. */
async function blocks(page: string, label: string): Promise<string> {
  const markdown = await readFile(join(root, page), 'utf8');
  const found = markdown.matchAll(/^```(.*)\n([^]*?)^```$/gm).filter(match => match[1] === label).map(match => match[2]).toArray();
  assert.ok(found.length > 0, `${page} has no block '${label}'.`);
  return found.join('').replaceAll(/http:\/\/127\.0\.0\.1:510\d/g, endpoint);
}

test('the packed package installs outside the checkout, and the programs of the guide and the README compile and run with it', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'orleansstore-'));
  const outside = { cwd: folder.path };
  await run('npm', ['pack', '--pack-destination', folder.path], { cwd: root });
  await run('npm', ['install', '--prefix', folder.path, '--offline', '--no-audit', `./orleansstore-${manifest.version}.tgz`], outside);

  const programs = { 'desk.mts': '../../infra/docs/guides/typescript.md', 'hello.mts': 'README.md' };
  for (const [file, page] of Object.entries(programs)) {
    await appendFile(join(folder.path, file), await blocks(page, `typescript file=${file}`));
    assert.equal((await run(process.execPath, [file], outside)).stdout, await blocks(page, 'text'));
  }

  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'esnext', '--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
  await run(join(root, 'node_modules/.bin/tsc'), [...options, ...Object.keys(programs)], outside);
});
