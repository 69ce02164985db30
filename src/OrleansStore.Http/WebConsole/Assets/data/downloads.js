import { h } from '../ui/dom.js';

const BLOB_LIFETIME_MS = 60_000;

/** Has the browser save a response of the store. It streams to the disk, and the store sends it with a sandbox policy. */
export const saveAddress = (href, name) => h('a', { href, download: name.split('/').findLast(Boolean) ?? 'download' }).click();

/** Has the browser save bytes. A blob has the console's origin, so it must never keep a type that a browser would run, such as HTML or SVG. */
export function saveBytes(bytes, name) {
  const address = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
  saveAddress(address, name);
  setTimeout(() => URL.revokeObjectURL(address), BLOB_LIFETIME_MS);
}
