/** Parses Go durations, as etcd's flags take them: 300ms, 1h30m, 0.5s. */

const msOf: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

const whole = /^(?:\d+(?:\.\d*)?(?:ns|us|µs|μs|ms|s|m|h))+$/;
const part = /(\d+(?:\.\d*)?)(ns|us|µs|μs|ms|s|m|h)/g;

/** Returns undefined if the string is not a duration. */
export function msOfDuration(text: string): number | undefined {
  if (!whole.test(text)) return undefined;
  const parts = [...text.matchAll(part)];
  return parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * (msOf[unit ?? ''] ?? 0), 0);
}
