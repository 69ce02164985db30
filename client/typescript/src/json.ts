/** An integer of any size. The client returns a `number` up to `Number.MAX_SAFE_INTEGER`, and a `bigint` beyond that. It accepts both. */
export type Integer = number | bigint;

// TypeScript does not declare access to the source text of JSON.
declare const JSON: typeof globalThis.JSON & {
  parse(text: string, reviver: (name: string, value: unknown, context: { source: string }) => unknown): unknown;
  rawJSON(text: string): unknown;
};

/** Parses JSON. An integer that a `number` would round becomes a `bigint`. */
export function parseJson<T = unknown>(text: string): T {
  // A reviver is slow, and a text without 16 digits in a row has no such integer.
  if (!/\d{16}/.test(text)) return JSON.parse(text) as T;
  return JSON.parse(text, (_: string, value: unknown, { source }: { source: string }) => {
    const digits = typeof value === 'number' && !Number.isSafeInteger(value) && /^(-?\d+)(?:\.0+)?$/.exec(source)?.[1];
    return digits ? BigInt(digits) : value;
  }) as T;
}

/** Writes JSON with all digits of each `bigint`. It throws for `NaN` and the infinities, which `JSON.stringify` replaces with null. */
export function stringifyJson(root: unknown): string {
  const text: string | undefined = JSON.stringify(root, (name, value: unknown) => {
    if (typeof value === 'bigint') return JSON.rawJSON(String(value));
    if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    if (!Number.isFinite(value)) throw new RangeError(`JSON cannot represent ${value}${name && ` in the member '${name}'`}.`);

    // Such a number may already be rounded. With an exponent it is read back as a number, and the server refuses it as a revision or an amount.
    return JSON.rawJSON(value.toExponential());
  });
  if (text === undefined) throw new TypeError(`JSON cannot represent a value of the type ${typeof root}.`);
  return text;
}
