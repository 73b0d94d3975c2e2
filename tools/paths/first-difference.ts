/** Describes the first difference between two values, or returns null if they are equal. */

export function firstDifference(left: unknown, right: unknown, location = ''): string | null {
  // Nearly all values are equal, so locations are built only once a difference is known.
  if (areEqual(left, right)) return null;
  if (areCollections(left, right)) return firstDifference(itemsOf(left), itemsOf(right), location);
  if (!isObject(left) || !isObject(right) || !areAlike(left, right)) {
    return `${location === '' ? 'value' : location}: ${show(left)} in the chart, ${show(right)} in generated code`;
  }
  const key = Object.keys(left).find((each) => !areEqual(left[each], right[each])) ?? '';
  return firstDifference(left[key], right[key], location === '' ? key : `${location}.${key}`);
}

function areEqual(left: unknown, right: unknown): boolean {
  if (Object.is(left, right)) return true;
  if (areCollections(left, right)) return areEqual(itemsOf(left), itemsOf(right));
  if (!isObject(left) || !isObject(right) || !areAlike(left, right)) return false;
  for (const key of Object.keys(left)) if (!areEqual(left[key], right[key])) return false;
  return true;
}

const areCollections = (left: unknown, right: unknown) =>
  (left instanceof Map && right instanceof Map) || (left instanceof Set && right instanceof Set);

const itemsOf = (collection: unknown) => [...(collection as Iterable<unknown>)];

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
