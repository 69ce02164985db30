// Keys, paths and lock names are bytes. The console holds them as "names": text in which \xNN is a byte that has no visible form, and \\ is a backslash.
// The conversion loses nothing, and two different keys never get the same name.

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

// Control and format characters can hide or reorder text, and other spaces look like the ordinary one.
const INVISIBLE = /^(?! )[\p{Cc}\p{Cf}\p{Z}]/u;
const UNRESERVED = /[A-Za-z0-9\-._~/]/;

export const hexOf = byte => byte.toString(16).toUpperCase().padStart(2, '0');

/** Returns the text of UTF-8 bytes, or null if they are not valid. A byte-order mark is kept. */
export function textOf(bytes) {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}

export function nameOf(bytes) {
  let name = '';
  for (let at = 0; at < bytes.length;) {
    const length = bytes[at] < 0xC0 ? 1 : bytes[at] < 0xE0 ? 2 : bytes[at] < 0xF0 ? 3 : 4;
    const character = textOf(bytes.subarray(at, at + length));
    const isVisible = character !== null && !INVISIBLE.test(character);
    name += !isVisible ? `\\x${hexOf(bytes[at])}` : character === '\\' ? '\\\\' : character;
    at += isVisible ? length : 1;
  }

  return name;
}

/** Returns the bytes of a name. A backslash that starts no escape stands for itself. */
export function bytesOf(name) {
  const parts = name.split(/(\\\\|\\x[0-9A-Fa-f]{2})/);
  return Uint8Array.from(parts.flatMap((part, i) => (i % 2 === 0 ? [...encoder.encode(part)] : part === '\\\\' ? 0x5C : parseInt(part.slice(2), 16))));
}

/** Returns the name of a plain text, such as the name of a local file. */
export const nameOfText = text => nameOf(encoder.encode(text));

/** Returns the usual spelling of a name that a user has typed. */
export const normalize = name => nameOf(bytesOf(name));

/** Returns the percent-encoding of a name, as the API expects it in addresses and in JSON. */
export const toWire = name => [...bytesOf(name)].map(byte => (UNRESERVED.test(String.fromCharCode(byte)) ? String.fromCharCode(byte) : `%${hexOf(byte)}`))
  .join('');

export const fromWire = encoded => normalize(encoded.replaceAll('%', '\\x'));

export const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

export const fromBase64 = text => Uint8Array.from(atob(text), character => character.charCodeAt(0));

/** Returns the part of a name up to and including its last slash. */
export const folderOf = name => name.slice(0, name.lastIndexOf('/') + 1);
