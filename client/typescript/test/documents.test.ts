import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type IndexBody, StoreError } from '../src/index.ts';
import { awkwardNames, store } from './support/shared.ts';

type User = { email: string; team?: string; age?: number | bigint; address?: { city: string; zip: string } };

const email: IndexBody = { name: 'email', members: [{ path: ['email'], kind: 'text' }], unique: true };
const team: IndexBody = { name: 'team', members: [{ path: ['team'], kind: 'text' }, { path: ['age'], kind: 'number' }] };

test('a document is put, patched and deleted under its revision', async () => {
  const users = store.collection<User>('documents/plain');
  const first = await users.put('ada', { email: 'a@example.org', team: 'red', address: { city: 'Bath', zip: '1' } }, { exists: false });
  const second = await users.patch('ada', { team: null, address: { zip: '2' } }, { revision: first });

  const document = { email: 'a@example.org', address: { city: 'Bath', zip: '2' } };
  assert.deepEqual(await users.get('ada'), { id: 'ada', revision: second, expires: undefined, document });
  await assert.rejects(users.delete('ada', { revision: first }), { code: 'precondition-failed' });
  assert.deepEqual([await users.delete('ada'), await users.delete('ada'), await users.get('ada')], [true, false, undefined]);
  await assert.rejects(users.patch('ada', { age: 1 }), { code: 'not-found' });
});

test('a query yields all pages of an index that was built over existing documents', async () => {
  const users = store.collection<User>('documents/queried');
  const ages = Array.from({ length: 120 }, (_, age) => age);
  await store.transact(tx => ages.forEach(age => users.in(tx).put(`u${age}`, { email: `${age}@example.org`, team: age < 110 ? 'red' : 'blue', age })));
  await users.define({ indexes: [team] });
  await users.define({ indexes: [team] });

  const red = { index: 'team', equal: ['red'] };
  assert.deepEqual(await Array.fromAsync(users.query(red), item => item.document.age), ages.slice(0, 110));
  assert.deepEqual(await Array.fromAsync(users.query({ ...red, lessThan: 50, descending: true, limit: 2 }), item => item.id), ['u49', 'u48']);
  assert.equal(await users.count({ ...red, where: [{ path: ['email'], startsWith: '10' }] }), 11);
  const { next } = await users.page({ ...red, limit: 3 });
  assert.deepEqual((await users.page({ ...red, limit: 1, cursor: next })).items.map(item => item.id), ['u3']);
  assert.equal((await Array.fromAsync(users.list())).length, 120);
});

test('a duplicate names its index and its holder', async () => {
  const users = store.collection<User>('documents/unique');
  await users.define({ indexes: [email] });
  await users.put('ada', { email: 'a@example.org' });

  const error: unknown = await users.put('bo', { email: 'a@example.org' }).catch((refusal: unknown) => refusal);
  assert.ok(error instanceof StoreError);
  assert.deepEqual([error.code, error.problem?.refusal?.index, error.problem?.refusal?.holderId], ['duplicate-value', 'email', 'ada']);
});

test('a failed index names the documents that do not fit, and can be rebuilt', async () => {
  const users = store.collection('documents/failed');
  await users.put('odd', { email: 17 });
  await assert.rejects(users.define({ indexes: [email] }), { code: 'index-not-ready', message: /\nodd: / });

  await users.patch('odd', { email: 'o@example.org' });
  await users.define({ rebuild: 'email' });
  assert.equal(await users.count({ index: 'email' }), 1);
});

test('large integers in documents and queries are exact', async () => {
  const users = store.collection<User>('documents/large');
  await users.define({ indexes: [team] });
  await users.put('even', { email: 'e', team: 'red', age: 2n ** 53n });
  await store.transact(tx => users.in(tx).put('odd', { email: 'o', team: 'red', age: 2n ** 53n + 1n }));

  assert.equal((await users.get('odd'))?.document.age, 2n ** 53n + 1n);
  assert.deepEqual(await Array.fromAsync(users.query({ index: 'team', equal: ['red', 2n ** 53n + 1n] }), item => item.document.age), [2n ** 53n + 1n]);
});

test('names and ids stay text', async () => {
  const users = store.collection<User>('documents/../é %41?');
  for (const id of awkwardNames) {
    await users.put(id, { email: id });
    await store.transact(async tx => users.in(tx).patch(id, { team: (await users.in(tx).get(id))?.document.email }));
  }

  const items = await Array.fromAsync(users.list());
  assert.deepEqual(new Map(items.map(item => [item.id, item.document.team])), new Map(awkwardNames.map(id => [id, id])));
});
