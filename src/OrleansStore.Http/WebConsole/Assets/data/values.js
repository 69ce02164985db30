// Converts between the bytes of a value and the text in an editor, without changing a byte.
import { hexOf, textOf } from '../api/names.js';

const HEX_COLUMNS = 16;

/** Returns { text, newline } if a text area can hold the bytes, or else null. A text area turns every line ending into a line feed. */
export function asText(bytes) {
  const text = textOf(bytes);
  const newline = text?.includes('\r') ? '\r\n' : '\n';
  const lines = text?.split(newline);
  return !lines || lines.some(line => /[^\P{Cc}\t]/u.test(line)) ? null : { text: lines.join('\n'), newline };
}

/** Returns why the bytes are not JSON, or null if they are. */
export function findJsonError(bytes) {
  try {
    JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    return null;
  } catch (error) {
    return error.message;
  }
}

// These functions change only the white space between tokens. Parsing would round large numbers, and reorder or drop members.
const JSON_TOKENS = /"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|[^\s"{}[\],:]+/g;

const tokensOf = text => [...text.matchAll(JSON_TOKENS)];

/** Returns JSON on one line, with the white space that `sample` has after commas and colons, and at its end. */
export function compactJson(text, sample = '') {
  const tokens = tokensOf(sample);
  const spaceAfter = mark => (sample[tokens.find(([token]) => token === mark)?.index + 1] === ' ' ? ' ' : '');
  const spaces = new Map([[':', spaceAfter(':')], [',', spaceAfter(tokens.some(([token]) => token === ',') ? ',' : ':')]]);
  return tokensOf(text).map(([token]) => token + (spaces.get(token) ?? '')).join('') + sample.slice(sample.trimEnd().length);
}

/** Whether a text is a JSON object or array on one line. Other JSON has a layout that its author chose. */
export const isDenseJson = text => /^[ \t]*[[{]/.test(text) && !text.trim().includes('\n') && !findJsonError(fromText(text, '\n'));

export function indentJson(text) {
  let depth = 0;
  const line = change => `\n${'  '.repeat(Math.min(depth += change, 32))}`;
  return compactJson(text).replace(JSON_TOKENS, token => (token === '{' || token === '[' ? token + line(1)
    : token === '}' || token === ']' ? line(-1) + token
      : token === ',' ? token + line(0)
        : token === ':' ? ': ' : token));
}

/** Returns the range [start, end) of the value of a member in valid JSON, or null. For an object or an array, it is that of the opening bracket. */
export function findMember(text, path) {
  const [tokens, names] = [tokensOf(text), []];
  for (const [i, { 0: token, index }] of tokens.entries()) {
    if (tokens[i + 1]?.[0] === ':') {
      names[names.length - 1] = JSON.parse(token);
    } else if (token === '}' || token === ']') {
      names.pop();
    } else if (tokens[i - 1]?.[0] === ':' && names.length === path.length && names.every((name, depth) => name === path[depth])) {
      return [index, index + token.length];
    } else if (token === '{' || token === '[') {
      names.push(null);
    }
  }

  return null;
}

export const fromText = (text, newline) => new TextEncoder().encode(text.replaceAll('\n', newline));

export const asHex = bytes => Array.from(bytes, (byte, i) => `${i === 0 ? '' : i % HEX_COLUMNS ? ' ' : '\n'}${hexOf(byte)}`).join('');

export function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 || /[^0-9a-f]/i.test(digits)) {
    throw new Error('The value is not hexadecimal. Write each byte as two digits, such as 0A.');
  }

  return Uint8Array.from({ length: digits.length / 2 }, (_, i) => parseInt(digits.slice(2 * i, 2 * i + 2), 16));
}

/** As excerpt, with JSON indented. */
export function readable(bytes, maxBytes) {
  const text = excerpt(bytes, maxBytes);
  return isDenseJson(text) ? indentJson(text) : text;
}

/** Returns the start of a value for reading: as text if it is text, or else in hexadecimal. */
export function excerpt(bytes, maxBytes) {
  const isCut = bytes.length > maxBytes;

  // The cut may fall into a character of up to four bytes.
  const text = (isCut ? [0, 1, 2, 3] : [0]).map(less => textOf(bytes.subarray(0, maxBytes - less))).find(each => each !== null);
  const isText = text !== undefined && !/[^\P{Cc}\t\r\n]/u.test(text);
  return `${isText ? text : asHex(bytes.subarray(0, maxBytes))}${isCut ? '…' : ''}`;
}
