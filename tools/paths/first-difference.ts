/** Describes the first difference between two values, or returns null if they are equal. */

export function firstDifference(left: unknown, right: unknown, location = ''): string | null {
  if (Object.is(left, right)) return null;
  if (left instanceof Map && right instanceof Map) return firstDifference([...left], [...right], location);
  if (left instanceof Set && right instanceof Set) return firstDifference([...left], [...right], location);
  if (!isObject(left) || !isObject(right) || !areAlike(left, right)) {
    return `${location === '' ? 'value' : location}: ${show(left)} in the chart, ${show(right)} in generated code`;
  }
  for (const key in left) {
    const found = firstDifference(left[key], right[key], location === '' ? key : `${location}.${key}`);
    if (found !== null) return found;
  }
  return null;
}

/** True if both have the same constructor and keys. */
function areAlike(left: object, right: object): boolean {
  if (left.constructor !== right.constructor) return false;
  const keys = Object.keys(left);
  return keys.length === Object.keys(right).length && keys.every((key) => key in right);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Formats a value as one line of JSON, with readable maps, sets and byte arrays. */
export function show(value: unknown): string {
  const text = JSON.stringify(value, (_, each: unknown) => {
    if (each instanceof Uint8Array) return `bytes ${Buffer.from(each).toString('hex')}`;
    if (each instanceof Map) return { map: [...each] };
    return each instanceof Set ? { set: [...each] } : each;
  });
  return text ?? String(value);
}
