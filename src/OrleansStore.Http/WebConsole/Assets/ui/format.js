const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const pad = value => String(value).padStart(2, '0');

export const number = value => value.toLocaleString('en-US', { maximumFractionDigits: Math.abs(value) < 10 ? 1 : 0 });

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;

export const list = names => new Intl.ListFormat('en-GB').format(names);

export function bytes(value) {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), BYTE_UNITS.length - 1);
  return `${number(value / 1024 ** power)} ${BYTE_UNITS[power]}`;
}

/** Returns the number of a bucket in its keyspace. The upper half of its id is the keyspace. */
export const bucketNumber = id => id % 2 ** 32;

export const milliseconds = value => (value >= 1000 ? `${number(value / 1000)} s` : `${value < 1 ? +value.toFixed(2) : number(value)} ms`);

export function duration(seconds) {
  const [size, unit] = [[86_400, 'd'], [3600, 'h'], [60, 'min']].find(([length]) => seconds >= 2 * length) ?? [1, 's'];
  return `${Math.round(seconds / size)} ${unit}`;
}

/** Formats the time of day in the browser's time zone. */
export function clock(moment) {
  const date = new Date(moment);
  return `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`;
}

export function time(moment) {
  const date = new Date(moment);
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock(date)}`;
}
