/** The Prometheus text format, version 0.0.4. */
import type { Histogram } from '../../base/histogram.ts';

export type Labels = Readonly<Record<string, string>>;
type Sample = readonly [labels: Labels, value: number | boolean, suffix?: string];

export interface Metric {
  readonly name: string;
  readonly help: string;
  /** Default: gauge. */
  readonly type?: 'gauge' | 'counter' | 'histogram';
  readonly samples: readonly Sample[];
}

export function metric(name: string, help: string, value: number | boolean): Metric {
  return { name, help, samples: [[{}, value]] };
}

export function counter(name: string, help: string, value: number): Metric {
  return { name, help, type: 'counter', samples: [[{}, value]] };
}

export function histogramSamples(histogram: Histogram, labels: Labels): readonly Sample[] {
  return histogram
    .samples()
    .map(({ suffix, le, value }) => [le === undefined ? labels : { ...labels, le }, value, suffix]);
}

/** Omits metrics without samples. */
export function metricsText(metrics: readonly Metric[]): string {
  return metrics
    .filter(({ samples }) => samples.length > 0)
    .map(metricText)
    .join('');
}

function metricText({ name, help, type = 'gauge', samples }: Metric): string {
  const lines = samples.map(
    ([labels, value, suffix = '']) => `${name}${suffix}${labelsText(labels)} ${Number(value)}\n`,
  );
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function labelsText(labels: Labels): string {
  const texts = Object.entries(labels).map(([label, value]) => `${label}="${escaped(value)}"`);
  return texts.length === 0 ? '' : `{${texts.join(',')}}`;
}

/** Server ids may contain any character. */
function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
