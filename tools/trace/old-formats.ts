/**
 * Converts simulator and explorer traces of the first release to the current format, so that they can still
 * be drawn. They lack the data needed to validate or explain them.
 */

import { z } from 'zod';
import { type ClusterLine, type IncidentLine, TRACE_VERSION } from '../../runtime/raft/trace/trace-lines.ts';
import { oldWriterOf } from './line-kinds.ts';
import { fieldError, MalformedTrace } from './malformed.ts';

/** Converts one line, as JSON.parse returns it. Throws MalformedTrace. */
export type ConvertLine = (line: unknown) => readonly ConvertedLine[];

interface ConvertedStep {
  readonly kind: 'step';
  readonly step: number;
  readonly time: number;
  readonly server: string;
  readonly event: object;
  readonly orders: readonly (readonly unknown[])[];
  readonly after: object;
  readonly threw?: string;
}
type ConvertedLine = ClusterLine | IncidentLine | ConvertedStep;

/**
 * Chooses the converter by the first line of a file. Null if the file has the current format, or is not a
 * trace.
 */
export function converterFor(first: unknown): ConvertLine | null {
  const writer = oldWriterOf(first);
  if (writer === 'explorer') return withHeader({ writer, clock: 'steps' }, fromExplorer);
  return writer === null ? null : withHeader({ writer, clock: 'simulated' }, fromSimulator);
}

function withHeader(header: Pick<ClusterLine, 'writer' | 'clock'>, convert: ConvertLine): ConvertLine {
  const first: ClusterLine = {
    kind: 'cluster',
    format: 'raftchart-trace',
    version: TRACE_VERSION,
    ...header,
  };
  let isFirst = true;
  return (line) => {
    const converted = convert(line);
    const lines = isFirst ? [first, ...converted] : converted;
    isFirst = false;
    return lines;
  };
}

function read<Shape extends z.ZodType>(shape: Shape, line: unknown, writer: string): z.infer<Shape> {
  const { success, data, error } = shape.safeParse(line);
  if (success) return data;
  throw new MalformedTrace(`this is not a valid line of ${writer}'s trace (${fieldError(error, line)}).`);
}

const simulatorLine = z.looseObject({ tick: z.number(), what: z.string() });
/**
 * Events and messages are strings, such as 'RequestVoteRequest n1 t2 last 0@0'. In `sent`, each is prefixed
 * with its receiver.
 */
const simulatorStep = z.looseObject({
  server: z.string(),
  event: z.string(),
  role: z.string(),
  term: z.number(),
  vote: z.string().nullable(),
  last: z.number(),
  commit: z.number(),
  sent: z.array(z.string().regex(/^\S.* /, 'Expected the receiver of a message')),
});

function fromSimulator(line: unknown): readonly ConvertedLine[] {
  const { tick: time, what, ...details } = read(simulatorLine, line, 'a simulator');
  const { server, by, id, seen, cause, kind, shape, target, ticks } = details as Record<string, string>;
  if (what === 'step') return [simulatorStepAt(time, read(simulatorStep, line, 'a simulator'))];
  if (what === 'replace') return [{ kind: 'replaced', time, server: String(server), by: String(by) }];
  if (what === 'failure')
    return [{ kind: 'violation', time, server: server ?? null, id: String(id), text: String(seen) }];
  const links = kind === 'clog' || kind === 'partition' ? ` (${shape})` : '';
  const texts: Readonly<Record<string, string>> = {
    fault: `fault: ${kind}${links} of ${target} for ${ticks}`,
    stop: `${server} stops itself: ${cause}`,
  };
  const text = Object.hasOwn(texts, what) ? texts[what] : undefined;
  return [{ kind: 'note', time, what, details, ...(text === undefined ? {} : { text }) }];
}

function simulatorStepAt(time: number, step: z.infer<typeof simulatorStep>): ConvertedLine {
  const { server, event, role, term, vote, last, commit, sent, start, durable, applied, members, disk } =
    step;
  if (event === 'crash') return { kind: 'crash', time, server, text: 'crashes' };
  const orders = sent.map((text) => {
    const space = text.indexOf(' ');
    return ['send', text.slice(0, space), eventIn(text.slice(space + 1))];
  });
  const known = { logStart: { index: start }, durableIndex: durable, lastApplied: applied, members, disk };
  const after = {
    role,
    currentTerm: term,
    votedFor: vote,
    lastLogIndex: last,
    commitIndex: commit,
    ...known,
  };
  const type = event === 'boot' ? { type: 'Booted' } : eventIn(event);
  return { kind: 'step', step: 0, time, server, event: type, orders, after };
}

/** Keeps the text, but drops the parts that a diagram shows in another way. */
function eventIn(text: string): { readonly type: string } {
  const [type = '', first = ''] = text.split(' ');
  if (type.endsWith('Timeout')) {
    const [timer, id] = first.split('/');
    return { type, timer, text: first, ...(id === undefined ? {} : { id }) } as { readonly type: string };
  }
  const [, from, term] = /^\w+(?:Request|Response) (.+?) t(\d+)/.exec(text) ?? [];
  if (from === undefined) return { type, text } as { readonly type: string };
  const [, session = '0'] = / s(\d+) /.exec(text) ?? [];
  const [, previous, count = '0'] = / after (\d+)@\d+ \+(\d+)/.exec(text) ?? [];
  const begin = Number(previous) + 1;
  const entries = count === '0' ? [] : [{ log: [begin, begin + Number(count) - 1] }];
  const words = text
    .replace(` ${from} `, ' ')
    .replace(/ s\d+/, '')
    .replace(/ conflict 0@0$/, '');
  const message = { type, from, term: Number(term), session: Number(session), entries, text: words };
  return message;
}

const explorerLine = z.object({
  step: z.number(),
  kind: z.enum(['arrival', 'loss', 'repetition', 'offer']),
  server: z.string(),
  steps: z
    .array(
      z.object({
        event: z.looseObject({ type: z.string() }),
        sent: z.array(z.object({ to: z.string(), message: z.unknown() })).default([]),
        after: z
          .looseObject({
            role: z.string(),
            logStart: z.object({ index: z.number() }),
            log: z.array(z.unknown()),
            pendingProposals: z.array(z.unknown()).default([]),
            pendingReads: z.array(z.unknown()).default([]),
          })
          .optional(),
        broken: z.string().optional(),
      }),
    )
    .min(1),
  violation: z.object({ id: z.string(), name: z.string(), server: z.string(), seen: z.string() }).optional(),
});

function fromExplorer(line: unknown): readonly ConvertedLine[] {
  const action = read(explorerLine, withBase64(line), 'an explorer');
  const { step: time, kind, server, steps, violation } = action;
  const converted = steps.map(({ event, sent, after, broken }): ConvertedLine => {
    if (kind === 'loss') return { kind: 'lost', time, from: String(event.from), to: server, message: event };
    if (event.type === 'Crashed') return { kind: 'crash', time, server, text: 'crashes' };
    const { log = [], logStart, pendingProposals, pendingReads, ...view } = after ?? {};
    const lastLogIndex = (logStart?.index ?? 0) + log.length;
    const counts = { pendingProposals: pendingProposals?.length, pendingReads: pendingReads?.length };
    return {
      kind: 'step',
      step: 0,
      time,
      server,
      event: event.type === 'Restarted' ? { type: 'Booted' } : event,
      // Each line has the whole log. It replaces the log that was there before.
      orders: [
        ['saveLogStart', logStart, false],
        ['saveEntries', log],
        ...sent.map(({ to, message }) => ['send', to, message]),
      ],
      after: after === undefined ? {} : { ...view, ...counts, logStart, lastLogIndex },
      ...(broken === undefined ? {} : { threw: broken }),
    };
  });
  if (violation === undefined) return converted;
  const text = `${violation.name}: ${violation.seen}`;
  return [...converted, { kind: 'violation', time, server: violation.server, id: violation.id, text }];
}

/** The explorer wrote bytes as lists of numbers. */
function withBase64(value: unknown, field = ''): unknown {
  if (Array.isArray(value)) {
    if (field === 'command' || field === 'data') return { base64: btoa(String.fromCharCode(...value)) };
    return value.map((item) => withBase64(item, field === 'commands' ? 'command' : ''));
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, withBase64(item, name)]));
}
