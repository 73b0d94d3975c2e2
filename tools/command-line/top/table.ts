/** Formats the status of a cluster as a table. */

import { visibleText } from '../../../runtime/base/visible-text.ts';
import type { ClusterStatus, MemberStatus } from '../../lib/members/cluster-status.ts';
import { cut, padded, widthOf } from '../../lib/terminal/text-width.ts';

export interface TableOptions {
  /** In columns. Wider lines are truncated. */
  readonly width: number;
  readonly colours: boolean;
}

interface Column {
  readonly title: string;
  /** Numbers are aligned to the right. */
  readonly isNumber?: boolean;
  readonly text: (member: MemberStatus) => string;
}

const numberText = (value: number | null | undefined) =>
  value === null || value === undefined ? '-' : `${value}`;

/** The most important columns come first, because a narrow terminal truncates the rest. */
const columns: readonly Column[] = [
  { title: 'MEMBER', text: ({ name }) => name },
  { title: 'ROLE', text: roleText },
  { title: 'TERM', isNumber: true, text: ({ own }) => numberText(own?.term) },
  { title: 'LOG', text: logText },
  { title: 'COMMIT', isNumber: true, text: ({ own }) => numberText(own?.commitIndex) },
  { title: 'APPLIED', isNumber: true, text: ({ own }) => numberText(own?.lastApplied) },
  { title: 'LAG', isNumber: true, text: ({ lag, own }) => (own?.role === 'leader' ? '' : numberText(lag)) },
  { title: 'PROGRESS', text: ({ followed }) => followed?.progress ?? '' },
  { title: 'NEXT', isNumber: true, text: ({ followed }) => followed?.nextIndex.toString() ?? '' },
  { title: 'MATCH', isNumber: true, text: ({ followed }) => followed?.matchIndex.toString() ?? '' },
  { title: 'IN FLIGHT', isNumber: true, text: flightText },
  { title: 'ENDPOINT', text: ({ endpoint }) => endpoint ?? '-' },
  { title: 'STATE', text: ({ own }) => own?.state ?? '' },
  { title: 'RAFTCHART', text: ({ own }) => own?.build ?? '' },
  { title: 'STORE VERSION', text: ({ own }) => own?.version?.toString() ?? '' },
];

/** Returns the lines without line breaks. */
export function tableOf(status: ClusterStatus, { width, colours }: TableOptions): readonly string[] {
  const { members, notes } = status;
  const shown = (line: string) => cut(visibleText(line), width);
  const widths = columns.map(({ title, text }) =>
    Math.max(title.length, ...members.map((member) => widthOf(visibleText(text(member))))),
  );
  const lineOf = (textOf: (column: Column) => string) => {
    const cells = columns.map((column, i) =>
      padded(visibleText(textOf(column)), widths[i] as number, column.isNumber),
    );
    return cut(cells.join('  ').trimEnd(), width);
  };
  const paint = colours ? painted : (line: string) => line;
  const reasons = members.filter(({ silence }) => silence !== null).map(silenceText);
  const full = members.filter(({ own }) => own?.diskIsFull === true).map(fullDiskText);
  const remarks = [...reasons, ...full, ...notes].map(shown);
  return [
    shown(headline(status)),
    '',
    paint(
      lineOf(({ title }) => title),
      bold,
    ),
    ...members.map((member) =>
      paint(
        lineOf(({ text }) => text(member)),
        colourOf(member),
      ),
    ),
    ...(remarks.length === 0 ? [] : ['', ...remarks]),
  ];
}

const bold = '1';
const green = '32';
const red = '31';

function colourOf({ silence, own }: MemberStatus): string {
  if (silence !== null || own?.diskIsFull === true) return red;
  return own?.role === 'leader' ? green : '';
}

const painted = (line: string, code: string) => (code === '' ? line : `\x1b[${code}m${line}\x1b[0m`);

function headline({ clusterId, term, leader, members }: ClusterStatus): string {
  const silent = members.filter(({ silence }) => silence !== null).length;
  if (silent === members.length) return `cluster ${clusterId}: no server answers; the last term was ${term}`;
  const count = members.length === 1 ? '1 member' : `${members.length} members`;
  const silentText = silent === 0 ? '' : `, ${silent === 1 ? '1 does' : `${silent} do`} not answer`;
  return `cluster ${clusterId}: term ${term}, ${leader === null ? 'no leader' : `${leader} leads`}, ${count}${silentText}`;
}

function roleText({ own, isLearner, silence }: MemberStatus): string {
  if (silence !== null) return 'silent';
  return isLearner && own?.role === 'follower' ? 'learner' : (own?.role ?? '');
}

function logText({ own }: MemberStatus): string {
  if (own === null || own.firstLogIndex === null || own.lastLogIndex === null) return '-';
  const { firstLogIndex, lastLogIndex } = own;
  return firstLogIndex > lastLogIndex ? `empty, ${lastLogIndex}` : `${firstLogIndex}..${lastLogIndex}`;
}

function flightText({ followed }: MemberStatus): string {
  if (followed === null) return '';
  const { inFlightMessages, inFlightBytes } = followed;
  return inFlightMessages === 0 ? '0' : `${inFlightMessages} (${bytesText(inFlightBytes)})`;
}

function silenceText({ name, endpoint, silence }: MemberStatus): string {
  const { silentMs = 0, hasAnswered = false, reason = '' } = silence ?? {};
  const since = silentMs === 0 ? '' : ` ${hasAnswered ? 'for' : 'in'} ${durationText(silentMs)}`;
  const location = endpoint === null ? '' : ` at ${endpoint}`;
  const verb = silentMs === 0 ? 'does not answer' : 'has not answered';
  return `${name}${location} ${verb}${since}: ${reason}.`;
}

const fullDiskText = ({ name }: MemberStatus) =>
  `The disk of ${name} is full, so it rejects puts and falls behind. Free some space; it then resumes automatically.`;

/** Uses the two largest units. */
export function durationText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

export function bytesText(bytes: number): string {
  if (bytes < 1024) return `${Math.round(bytes)} B`;
  return bytes < 1_048_576 ? `${(bytes / 1024).toFixed(1)} KiB` : `${(bytes / 1_048_576).toFixed(1)} MiB`;
}
