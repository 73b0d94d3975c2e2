/** Parses just enough of a Prometheus rule to find the metrics and labels that it needs. */

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: Readonly<Record<string, string>>;
}

interface Series {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Prometheus adds these labels to every series that it scrapes. */
const ADDED_LABELS = ['job', 'instance'];
const METRIC = /\b((?:etcd|grpc_server|process|raftchart)_\w+)(?:\{([^}]*)\})?/g;
const MATCHER = /(\w+)\s*(?:=~|!~|!=|=)\s*"([^"]*)"/g;

/** Parses metrics in the Prometheus text format. */
export const seriesOn = (page: string): readonly Series[] =>
  [...page.matchAll(/^(\w+)(?:\{(.*)\})? \S+$/gm)].map(([, name = '', labels = '']) => ({
    name,
    labels: Object.fromEntries([...labels.matchAll(MATCHER)].map(([, label, value]) => [label, value])),
  }));

/** Returns a message for each metric name, label or label value that no series has. */
export function missingFor(rule: Rule, page: readonly Series[]): readonly string[] {
  const metrics = [...rule.expr.matchAll(METRIC)];
  const missing = metrics.flatMap(([, name = '', matchers = '']) => {
    const series = page.filter((each) => each.name === name);
    if (series.length === 0) return [`there is no ${name}`];
    return [...matchers.matchAll(MATCHER)]
      .filter(([, label = '']) => !ADDED_LABELS.includes(label))
      .flatMap(([, label = '', values = '']) => values.split('|').map((value) => [label, value] as const))
      .filter(([label, value]) => !series.some(({ labels }) => labels[label] === value))
      .map(([label, value]) => `no ${name} has ${label}="${value}"`);
  });
  const used = page.filter(({ name }) => metrics.some((metric) => metric[1] === name));
  const known = [...ADDED_LABELS, ...used.flatMap(({ labels }) => Object.keys(labels))];
  const groups = [...rule.expr.matchAll(/\bby \(([^)]*)\)/g)].map(([, by = '']) => by.split(/,\s*/));
  const kept = groups[0] ?? known;
  const shown = [...JSON.stringify(rule.annotations).matchAll(/\$labels\.(\w+)/g)].map(
    ([, label = '']) => label,
  );
  return [
    ...missing,
    ...groups
      .flat()
      .filter((label) => !known.includes(label))
      .map((label) => `no series has the label ${label}`),
    ...shown.filter((label) => !kept.includes(label)).map((label) => `the text has no label ${label}`),
  ].map((sentence) => `${rule.alert}: ${sentence}`);
}
