// The splits of a keyspace: their progress, and the dialog that orders them.
import { call, get, segment } from '../api/http.js';
import { ask } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { number } from '../ui/format.js';
import { field, input, select } from '../ui/forms.js';
import { meter, muted } from '../ui/widgets.js';
import { SIZE } from './policy-form.js';

export const BUCKET_COUNTS = Array.from({ length: 15 }, (_, power) => String(2 ** power));

export const pathOf = name => `v1/keyspaces/${segment(name)}`;

export async function splitProgress(name, signal) {
  const { buckets, splitBuckets, wantedBuckets, waitsFor = '' } = await get(`${pathOf(name)}/split`, {}, signal);
  const present = buckets + splitBuckets;
  const text = `Splitting: ${number(present)} of ${number(wantedBuckets)} buckets. ${waitsFor}`;
  return h('div', {}, meter(present / wantedBuckets, `Split of ${name}`), muted(text));
}

export async function split(name) {
  const state = await get(`${pathOf(name)}/split`);
  const [wanted, shownSize] = [String(state.wantedBuckets), state.splitBytes ? SIZE.show(state.splitBytes) : ''];
  const buckets = select([wanted, ...BUCKET_COUNTS.filter(count => Number(count) > state.wantedBuckets)], wanted);
  const [size, limit] = [input({ value: shownSize, placeholder: 'never' }), select(BUCKET_COUNTS, String(state.maxBuckets))];
  const submit = async () => {
    const text = size.value.trim();
    const json = {
      ...(text !== shownSize && { splitBytes: text === '' ? null : SIZE.parse(text, 'The size') }),
      ...(Number(limit.value) !== state.maxBuckets && { maxBuckets: Number(limit.value) }),
    };
    if (Object.keys(json).length > 0) {
      await call('PUT', pathOf(name), { headers: { 'If-Match': '*' }, json });
    }

    return buckets.value === wanted || call('POST', `${pathOf(name)}/split`, { query: { buckets: buckets.value } });
  };
  const content = [
    field('Buckets', buckets, 'A higher number starts a split now. Buckets cannot be merged again.'),
    h('div.columns', {}, field('Split automatically at', size, 'The size of one bucket, such as 1 GiB.'), field('Up to', limit)),
  ];
  return ask({ title: `Split ${name}`, content, action: 'Apply', submit });
}
