/** Converts what an earlier version of a chart has stored, so that newer code never gets it unconverted. */

import type { AnyEventObject } from 'xstate';
import { ChartChangedError } from './actor-errors.ts';
import type { Chart, DataOrigin, PositionOrigin, StoredPosition } from './chart.ts';
import type { Renamed } from './chart-edits.ts';
import { withStoredClasses } from './stored-classes.ts';
import { encode } from './values.ts';

/** Throws ChartChangedError if a later version has written `what`. */
export function checkVersion({ version }: Chart, stored: number, what: string): void {
  if (stored > version)
    throw new ChartChangedError(
      `Cannot ${what}: version ${stored} of the chart has written it, and this process has version ${version}. Deploy the newer version here.`,
    );
}

/** `isReshaped` says that `migrate` has changed the context, or has returned another object for it. */
export function migratePosition(
  { migrate = (position) => position }: Chart,
  address: string,
  before: StoredPosition,
  from: PositionOrigin,
): StoredPosition & { isReshaped: boolean; renamed: Renamed } {
  const textOf = (context: unknown) => encode('task', { context });
  const text = textOf(before.context);
  const { value, context, renamed } = Object(
    withStoredClasses(() => migrate({ ...before }, from), { isStrict: true }),
  );
  if (value === undefined || context === undefined)
    throw new ChartChangedError(
      `Cannot restore ${address}: migrate has returned no value or no context for "${from.machineId}". Return { value, context }, and not a promise.`,
    );
  const isReshaped = context !== before.context || textOf(context) !== text;
  const ids = Object.entries<string | null>(renamed ?? {}).filter(([, id]) => id !== undefined);
  return { value, context, isReshaped, renamed: new Map(ids) };
}

/** XState's own events have these properties even if they carry nothing. */
const hasPayload = (event: AnyEventObject) =>
  Object.entries(event).some(([key, value]) => value !== undefined && key !== 'type' && key !== 'actorId');

/**
 * Converts data that an earlier version has stored. If the chart has no `migrateData`, data from before
 * `reshapedIn` is refused: `migrate` changed the shape of the context in that version, so data that was
 * derived from the older context is probably outdated too.
 */
export function migrateData<Data>(
  chart: Chart,
  address: string,
  data: Data,
  { reshapedIn = 0, ...from }: DataOrigin & { reshapedIn: number | undefined },
): Data {
  const { version, kind, name } = from;
  checkVersion(chart, version, `use the ${kind} of "${name}" in ${address}`);
  if (version === chart.version || data === undefined) return data;
  const refuse = (why: string) =>
    new ChartChangedError(
      `Cannot use the ${kind} of "${name}" that version ${version} has stored for ${address}: ${why}`,
    );
  if (chart.migrateData !== undefined) {
    const converted = chart.migrateData(data, from);
    if (converted !== undefined && typeof Object(converted).then !== 'function') return converted as Data;
    throw refuse('migrateData has returned nothing for it. Return the data, and not a promise.');
  }
  if (version >= reshapedIn || (kind === 'event' && !hasPayload(data as AnyEventObject))) return data;
  throw refuse(
    'migrate changes the context, so this may be outdated too. Convert it in the option migrateData, or return it there as it is.',
  );
}
