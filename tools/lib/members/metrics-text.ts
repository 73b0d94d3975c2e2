/** Reads the metrics of a server in Prometheus's text format. */

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export type Metrics = ReadonlyMap<string, readonly Sample[]>;

const samplePattern = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)(?: \d+)?$/;
const labelPattern = /(\w+)="((?:[^"\\]|\\.)*)"/g;

/** Skips lines that are not samples, such as comments. */
export function metricsIn(text: string): Metrics {
  const metrics = new Map<string, Sample[]>();
  for (const line of text.split('\n')) {
    const [, name, labels = '', value] = samplePattern.exec(line) ?? [];
    if (name === undefined) continue;
    const sample = { labels: labelsIn(labels), value: Number(value) };
    const known = metrics.get(name);
    if (known === undefined) metrics.set(name, [sample]);
    else known.push(sample);
  }
  return metrics;
}

/** The value of a metric. Null if the server does not report it. */
export function numberIn(metrics: Metrics, name: string): number | null {
  return metrics.get(name)?.[0]?.value ?? null;
}

function labelsIn(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries([...text.matchAll(labelPattern)].map(([, label, value]) => [label, value]));
}
