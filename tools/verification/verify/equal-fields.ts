/** How the protocol tests compare messages and states. */

interface TesterContext {
  equals(actual: unknown, expected: unknown, testers: never): boolean;
}

/**
 * A vitest equality tester that ignores fields missing from the expected object, so that adding a field to a
 * message does not break the tests of its other fields. The type checker already rejects unintended fields.
 */
export function equalFields(
  this: TesterContext,
  actual: unknown,
  expected: unknown,
  testers: unknown,
): boolean | undefined {
  if (!isPlain(actual) || !isPlain(expected)) return undefined;
  return Object.keys(expected).every((name) => this.equals(actual[name], expected[name], testers as never));
}

function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
