/** A small diagram of a server's roles and its last transition, laid out with a CSS grid. */

import './role-chart.css';
import { computed } from '@preact/signals';
import { branches as ownBranches } from '../../../../generated/server/branches.ts';
import { edgeLabel, type RoleEdge, reasonOf, roleOf, roleOutline } from '../../protocol/role-outline.ts';
import { termStyle } from '../palette.ts';
import { isMoving, shownMoment, source, timeline } from '../view-state.ts';
import { lastTransitions, type TakenTransition } from './taken-transitions.ts';

/** The branches of the edited spec if the run uses one, or else those of the built-in spec. */
const branches = computed(() => source.value?.spec?.Explainer.branchesOf('') ?? ownBranches);
const outline = computed(() => roleOutline(branches.value));

/** The roles form a ring, clockwise from the top left. The grid tracks between them hold the arrows. */
function cellOf(role: string) {
  const { roles } = outline.value;
  const [position, perRow] = [roles.indexOf(role), Math.max(2, Math.ceil(roles.length / 2))];
  return position < perRow
    ? { row: 2, column: 2 * position + 1 }
    : { row: 4, column: 4 * perRow - 2 * position - 1 };
}

export function RoleChart({ server }: { readonly server: string }) {
  const { roles, edges } = outline.value;
  const { role: path = '', currentTerm = 0 } =
    timeline.value.snapshotAt(server, shownMoment.value)?.view ?? {};
  const isRunning = timeline.value.isRunningAt(server, shownMoment.value);
  const active = isRunning ? roles.find((role) => role === roleOf(path)) : undefined;
  const { change, stay } = active === undefined ? {} : lastTransitions(server, branches.value);
  // Self-transitions are hidden while the run moves, because one would flash up at every heartbeat.
  const loop = isMoving.value ? undefined : stay;
  const status = `${server} ${isRunning ? `has ${roleOf(path)}` : 'is down'}`;
  const how = change === undefined ? '' : ` It was a ${change.from} before. ${change.branch.why}`;
  const step = loop === undefined ? '' : ` The selected step handles ${loop.branch.on}, and keeps the role.`;
  const words = active === undefined ? `${status}.` : `${server} is a ${active}.${how}${step}`;
  return (
    <div class="role-chart" role="img" aria-label={words}>
      {edges.map((edge) => {
        const taken = edge.from === change?.from && edge.to === change.to ? change : undefined;
        return (
          <Arrow key={`${edge.from} ${edge.to}`} edge={edge} taken={taken} isPast={loop !== undefined} />
        );
      })}
      {loop !== undefined && <Loop {...loop} />}
      {roles.map((role) => {
        const { row, column } = cellOf(role);
        const style = { gridArea: `${row} / ${column}`, ...(role === active ? termStyle(currentTerm) : {}) };
        return (
          <span key={role} class="role" data-active={role === active ? role : undefined} style={style}>
            {role}
          </span>
        );
      })}
      {active === undefined && path !== '' && <p class="chart-status">{status}</p>}
    </div>
  );
}

interface ArrowProps {
  readonly edge: RoleEdge;
  /** Present if this arrow is the last change of the role. */
  readonly taken: TakenTransition | undefined;
  /** True if the selected step comes after this role change, and is emphasized instead of it. */
  readonly isPast: boolean;
}

/** Longer reasons do not fit beside an arrow. */
const MAX_CHARACTERS = 56;

function Arrow({ edge, taken, isPast }: ArrowProps) {
  const { roles, edges } = outline.value;
  const [from, to] = [cellOf(edge.from), cellOf(edge.to)];
  const [x, y] = [Math.sign(to.column - from.column), Math.sign(to.row - from.row)];
  const direction = y === 0 ? (x > 0 ? 'east' : 'west') : x === 0 ? 'upright' : 'diagonal';
  const aside = edges.some((other) => other.from === edge.to && other.to === edge.from) ? 4 : 0;
  const style = {
    gridRow: between(from.row, to.row),
    gridColumn: between(from.column, to.column),
    // The style sheet moves an upright arrow, because its side depends on which one has the label.
    ...(x !== 0 && { translate: `${y * aside}px ${-x * aside}px` }),
    '--aside': `${aside}px`,
  };
  const isBold = taken !== undefined && !isPast;
  const isOnRing = roles[(roles.indexOf(edge.from) + 1) % roles.length] === edge.to;
  const shown = taken === undefined ? edge : { ...edge, branches: [taken.branch] };
  const reason = isBold ? reasonOf(taken.branch) : '';
  const id = `${edge.from}-${edge.to}`;
  return (
    <div
      class={`transition ${direction} ${from.column === 1 ? 'first' : ''} ${isBold ? 'bold' : ''}`}
      style={style}
      data-taken={taken && `${edge.from} ${edge.to}`}
      data-selected={taken?.isSelected || undefined}
    >
      <svg aria-hidden="true">
        <Arrowhead id={id} />
        <line x1={side(-x)} y1={side(-y)} x2={side(x)} y2={side(y)} marker-end={`url(#${id})`} />
      </svg>
      {(isBold || isOnRing) && (
        <span title={[...new Set(shown.branches.map(({ why }) => why))].join('\n')}>
          {isBold && reason.length <= MAX_CHARACTERS ? reason : edgeLabel(shown)}
        </span>
      )}
    </div>
  );
}

/** The grid tracks between two tracks, or that track itself if both are the same. */
const between = (one: number, other: number) =>
  one === other ? one : `${Math.min(one, other) + 1} / ${Math.max(one, other)}`;

/** The start, the middle or the end of a cell, for -1, 0 and 1. */
const side = (sign: number) => `${50 + 50 * sign}%`;

/** Each arrow has its own marker, so that it inherits the arrow's colour. */
const Arrowhead = ({ id }: { readonly id: string }) => (
  <marker id={id} orient="auto" markerUnits="userSpaceOnUse" overflow="visible">
    <path d="M3 0l-9 -4.5v9z" />
  </marker>
);

/** A self-transition on the outer side of the box, labelled with the event and its first action. */
function Loop({ from, branch }: TakenTransition) {
  const { row, column } = cellOf(from);
  const style = { gridRow: row === 2 ? 1 : 5, gridColumn: column === 1 ? '1 / 4' : `1 / ${column + 1}` };
  const position = column === 1 ? 'first' : '';
  return (
    <div
      class={`loop bold ${position}`}
      style={style}
      title={branch.why}
      data-taken={`${from} ${from}`}
      data-selected
    >
      <svg aria-hidden="true">
        <Arrowhead id="loop" />
        <path
          d={row === 2 ? 'M2 30v-8a13 13 0 0 1 26 0v5' : 'M2 0v8a13 13 0 0 0 26 0v-5'}
          marker-end="url(#loop)"
        />
      </svg>
      {branch.on}
      <br />
      {branch.actions[0]}
    </div>
  );
}
