import { isUtf8 } from 'node:buffer';

// A key can have any bytes. If they are not UTF-8, each byte from 0x80 appears as this code unit plus its value. No valid text has these unpaired
// surrogates, so every listed key can be passed back.
const rawByte = 0xdc00;

/** Percent-encodes a key or another name. Dots are escaped too, so that no proxy takes them for a relative path. */
export function encodeKey(key: string): string {
  return key.replace(/[^\w-]/gu, character =>
    /[.\udc80-\udcff]/u.test(character) ? `%${(character.charCodeAt(0) % rawByte).toString(16)}` : encodeURIComponent(character));
}

/** Decodes a percent-encoded key of a response. */
export function decodeKey(encoded: string): string {
  const bytes = bytesOf(encoded);
  return isUtf8(bytes) ? bytes.toString() : String.fromCharCode(...Array.from(bytes, byte => byte < 0x80 ? byte : rawByte + byte));
}

/** Encodes a key for the parameter `key64`. */
export function encodeKey64(key: string): string {
  return bytesOf(encodeKey(key)).toString('base64url');
}

function bytesOf(encoded: string): Buffer {
  return Buffer.from(encoded.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))), 'latin1');
}
