import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awkwardNames, store } from './support/shared.ts';

test('a job is delayed, deduplicated, made due and cancelled by its id', async () => {
  const queue = store.queue<{ account: bigint }>('queues/../é %41?');
  const [value, at] = [{ account: 2n ** 63n - 1n }, new Date(Date.now() + 3_600_000)];
  const first = await queue.enqueue(value, { id: '../1', at });
  assert.deepEqual(await queue.enqueue(value, { id: '../1', delay: '1s' }), { added: false, token: first.token });

  const [job] = await Array.fromAsync(queue.jobs('delayed'));
  assert.deepEqual([job?.id, job?.value, new Date(job?.at ?? '')], ['../1', value, at]);
  assert.equal(await queue.retry('../1'), true);
  assert.partialDeepStrictEqual(await queue.statistics(), { name: queue.name, due: 1, delayed: 0 });
  assert.deepEqual([await queue.cancel('../1'), await queue.cancel('../1'), await queue.retry('../1')], [true, false, false]);
});

test('schedules are declared, listed and ended', async () => {
  const queue = store.queue<string>('queues/scheduled');
  for (const id of awkwardNames) await queue.schedule(id, { cron: '0 7 1 1 *', zone: 'Europe/Paris' }, id);

  const schedules = await Array.fromAsync(queue.schedules());
  assert.deepEqual(new Map(schedules.map(({ id, value }) => [id, value])), new Map(awkwardNames.map(id => [id, id])));
  assert.match(schedules[0]?.next ?? '', /-01-01T06:00:00/);
  assert.deepEqual([await queue.unschedule('..'), await queue.unschedule('..')], [true, false]);
  await assert.rejects(queue.schedule('bad', { cron: 'daily' }, ''), { code: 'bad-request' });
});
