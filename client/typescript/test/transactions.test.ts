import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store, type Transaction } from '../src/index.ts';
import { Proxy } from './support/proxy.ts';
import { endpoint, store } from './support/shared.ts';

test('concurrent transactions lose no update', async () => {
  const counters = store.collection<{ count: number }>('txn/counters');
  await Promise.all(Array.from({ length: 12 }, () => store.transact(async tx => {
    const [record, item] = await Promise.all([tx.get('txn/count'), counters.in(tx).get('c')]);
    tx.putJson('txn/count', (record?.json<number>() ?? 0) + 1);
    counters.in(tx).put('c', { count: (item?.document.count ?? 0) + 1 });
  })));

  assert.deepEqual([(await store.get('txn/count'))?.json(), (await counters.get('c'))?.document], [12, { count: 12 }]);
});

test('records, documents, jobs and files commit together or not at all', async () => {
  const [orders, mails] = [store.collection('txn/orders'), store.queue<string>('txn/mails')];
  const upload = await store.files.upload('txn/invoice', '2 books');
  const order = (stock: number) => (tx: Transaction): void => {
    tx.increment('txn/sold', 2, { max: stock });
    orders.in(tx).put('17', { books: 2 });
    mails.in(tx).enqueue('confirm', { id: '17' });
    store.files.in(tx).commit(upload);
  };
  const state = async (): Promise<unknown[]> =>
    [(await store.get('txn/sold'))?.json(), (await orders.get('17'))?.id, (await mails.statistics()).due, (await store.files.get('txn/invoice'))?.size];

  await assert.rejects(store.transact(order(1)), { code: 'out-of-range' });
  assert.deepEqual(await state(), [undefined, undefined, 0, undefined]);
  await store.transact(order(2));
  assert.deepEqual(await state(), [2, '17', 1, 7]);

  await store.transact(tx => {
    tx.delete('txn/sold');
    orders.in(tx).delete('17');
    mails.in(tx).cancel('17');
    store.files.in(tx).delete('txn/invoice');
  });
  assert.deepEqual(await state(), [undefined, undefined, 0, undefined]);
});

for (const outcome of ['result', 'error']) {
  test(`the ${outcome} of inconsistent reads does not reach the caller`, async () => {
    const [left, right] = [`txn/${outcome}/left`, `txn/${outcome}/right`];
    let rounds = 0;
    const values = await store.transact(async tx => {
      const first = await tx.get(left);
      if (++rounds === 1) await store.transact(other => [left, right].forEach(key => other.put(key, 'new')));
      const second = await tx.get(right);
      if (outcome === 'error') assert.equal(first?.text(), second?.text());
      return [first?.text(), second?.text()];
    });

    assert.deepEqual([values, rounds], [['new', 'new'], 2]);
  });
}

test('an error of the function reaches the caller, and nothing is written', async () => {
  await assert.rejects(store.transact(async tx => {
    await tx.get('txn/thrown');
    tx.put('txn/thrown', 'x');
    throw new RangeError('no seats');
  }), /no seats/);

  assert.equal(await store.get('txn/thrown'), undefined);
});

test('a commit whose answer is lost does not run the function again', async () => {
  await using proxy = await Proxy.start();
  proxy.once(/^POST \/v1\/txn/, 'lose');
  let rounds = 0;
  await proxy.client().transact(async tx => {
    rounds++;
    tx.putJson('txn/lost', ((await tx.get('txn/lost'))?.json<number>() ?? 0) + 1);
  });

  assert.deepEqual([rounds, proxy.matching(/txn$/).length, (await store.get('txn/lost'))?.json()], [1, 2, 1]);
});

test('a commit with an unknown outcome does not run the function again', async () => {
  await using proxy = await Proxy.start();
  proxy.fault = ({ body }) => body.includes('"then"') ? 'lose' : undefined;
  const transaction = proxy.client({ timeout: '300ms' }).transact(async tx => {
    tx.putJson('txn/unknown', ((await tx.get('txn/unknown'))?.json<number>() ?? 0) + 1);
  });

  await assert.rejects(transaction, { name: 'OutcomeUnknownError' });
  assert.equal((await store.get('txn/unknown'))?.json(), 1);
});

test('a transaction that always conflicts ends when its signal aborts', async () => {
  const stop = new AbortController();
  let rounds = 0;
  const transaction = store.transact(async tx => {
    await tx.get('txn/busy');
    tx.put('txn/never', 'x');
    await store.increment('txn/busy');
    if (++rounds === 3) stop.abort(new Error('enough'));
  }, { signal: stop.signal });

  await assert.rejects(transaction, /enough/);
  assert.deepEqual([rounds, await store.get('txn/never')], [3, undefined]);
});

test('a write keeps the document as it was at the call', async () => {
  const notes = store.collection<{ text: string }>('txn/notes');
  await store.transact(tx => {
    const note = { text: 'first' };
    notes.in(tx).put('1', note);
    note.text = 'second';
  });

  assert.equal((await notes.get('1'))?.document.text, 'first');
});

test('a transaction refuses the calls that it could not honour', async () => {
  await assert.rejects(store.transact(tx => {
    tx.put('txn/own', 'x');
    return tx.get('txn/own');
  }), /already written/);
  await assert.rejects(store.transact(tx => ['a', 'b'].forEach(value => tx.put('txn/own', value))), { code: 'bad-request', message: /\/then\/1/ });
  await assert.rejects(store.transact(tx => new Store({ endpoints: [endpoint] }).queue('q').in(tx).enqueue(1)), /another Store/);

  const leaked = await store.transact(tx => tx);
  assert.throws(() => leaked.put('txn/late', 'x'), /already returned/);
});
