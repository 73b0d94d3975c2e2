/** The machines of spec/, with what the path tests need to run each. */

import { branches as admissionBranches } from '../../generated/admission/branches.ts';
import * as admissionCode from '../../generated/admission/step.ts';
import { chartEvents, eventFields } from '../../generated/event-fields.ts';
import { branches as lockBranches } from '../../generated/lock-request/branches.ts';
import * as lockCode from '../../generated/lock-request/step.ts';
import { branches as migrationBranches } from '../../generated/migration/branches.ts';
import * as migrationCode from '../../generated/migration/step.ts';
import type { AdmissionState } from '../../spec/admission.ts';
import { type BootImage, bootServerState } from '../../spec/boot.ts';
import type { ServerEvent } from '../../spec/events.ts';
import type { LockRequestState } from '../../spec/locks.ts';
import { admissionMachine } from '../../spec/machines/admission.machine.ts';
import { lockRequestMachine } from '../../spec/machines/lock-request.machine.ts';
import { migrationMachine } from '../../spec/machines/migration.machine.ts';
import { followers } from '../../spec/machines/server-setup.ts';
import type { MigrationState } from '../../spec/migration.ts';
import * as admissionRules from '../../spec/rules/admission.ts';
import * as lockRules from '../../spec/rules/locks.ts';
import * as migrationRules from '../../spec/rules/migration.ts';
import type { ServerState } from '../../spec/state.ts';
import { BranchTable } from '../lib/chart/branch-table.ts';
import { objectsWith } from '../lib/chart/field-values.ts';
import { sampleEvents } from '../lib/chart/sample-events.ts';
import { followerTable, serverTable } from '../trace/server-chart.ts';
import { admissionEvents, admissionImages } from './admission-samples.ts';
import { show } from './first-difference.ts';
import { Lockstep, type Subject } from './lockstep.ts';
import { serversOf } from './server/event-draft.ts';
import { mainGraphs, topicGraphs } from './server/graphs.ts';
import { bootImages } from './server/images.ts';
import { impossibleDecisions, impossibleTransitions } from './server/impossible.ts';
import { typesFor, withSamples } from './server/sampled-events.ts';
import { serverLockstep } from './server/server-model.ts';
import { shortcutTo } from './server/shortcut.ts';
import type { TestedMachine } from './survey.ts';
import { transitionsOf } from './transitions.ts';

export const server: TestedMachine<ServerState, BootImage> = {
  name: 'server',
  charts: [
    { name: 'server', table: serverTable, transitions: transitionsOf(serverTable) },
    {
      name: 'follower-progress',
      table: followerTable,
      transitions: transitionsOf(followerTable, 'follower'),
      child: followers,
    },
  ],
  lockstep: serverLockstep(),
  graphs: mainGraphs,
  fallbacks: topicGraphs.map((graph) => (events) => withSamples(graph, typesFor(events))),
  // One peer is enough, and the samples of a message are expensive.
  samplesOf: (type, state) =>
    sampleEvents(type as ServerEvent['type'], { state, servers: serversOf(state).slice(0, 2) }),
  shortcutTo,
  impossibleTransitions,
  impossibleDecisions,
};

export const lockRequest = plainMachine<LockRequestState>('lock-request', {
  table: new BranchTable(lockRequestMachine, lockBranches),
  code: lockCode,
  types: chartEvents.lockRequest,
  rules: lockRules,
  inputs: [{ ttlMs: 1000, clockDrift: 0.05, token: 0, renewedMs: Number.NEGATIVE_INFINITY }],
});

const migration = plainMachine<MigrationState>('migration', {
  table: new BranchTable(migrationMachine, migrationBranches),
  code: migrationCode,
  types: chartEvents.migration,
  rules: migrationRules,
  inputs: [{ number: 2 }],
});

const admission = plainMachine<AdmissionState>('admission', {
  table: new BranchTable(admissionMachine, admissionBranches),
  code: admissionCode,
  types: chartEvents.admission,
  rules: admissionRules,
  inputs: admissionImages,
  samples: admissionEvents,
});

/** In the order of `searchedBranches`, on which `npm run inspect -- --watch` relies. */
export const machines: readonly TestedMachine[] = [server, lockRequest, migration, admission];

interface PlainMachine<State> {
  readonly table: BranchTable;
  readonly code: Subject<State, unknown, object>;
  /** The types of its events. */
  readonly types: readonly string[];
  /** The module with its guards. */
  readonly rules: object;
  readonly inputs: readonly State[];
  /** These replace the generated events of their types. */
  readonly samples?: readonly { readonly type: string }[];
}

/** A machine without children, which gets the same events in every state. */
function plainMachine<State extends object>(
  name: string,
  { table, code, types, rules, inputs, samples = [] }: PlainMachine<State>,
): TestedMachine<State, State> {
  const generated = types.filter((type) => !samples.some((sample) => sample.type === type));
  const events = [
    ...samples,
    ...eventsOf(generated, [...inputs.flatMap(Object.values), ...literalsIn(rules)]),
  ];
  const model = {
    machine: table.machine,
    table,
    images: inputs,
    eventsIn: () => events,
    keyOf: (role: string, state: State) => `${role} ${show(state)}`,
  };
  return {
    name,
    charts: [{ name, table, transitions: transitionsOf(table) }],
    lockstep: new Lockstep({ boot: structuredClone, copy: structuredClone }, code),
    graphs: [{ name, model, bounds: { isBeyond: () => false, statesIn: () => 300 } }],
    samplesOf: (type) => events.filter((event) => event.type === type),
  };
}

/** The numbers and strings that the rules compare something with. */
function literalsIn(rules: object): readonly unknown[] {
  const comparisons = Object.values(rules)
    .join()
    .matchAll(/(?:[!=]==|[<>]=?) ?(?:([\d_e]+)\b|(['"])(.*?)\2)/g);
  return [...comparisons].map(([, number, , text]) => text ?? Number(number?.replaceAll('_', '')));
}

/** The fields get the `known` values, and others below and above them. */
function eventsOf(types: readonly string[], known: readonly unknown[]) {
  const numbers = [...new Set([1, ...known.filter(Number.isInteger), 0, 1_000_000])] as number[];
  const strings = [...new Set(['x', '', ...known.filter((value) => typeof value === 'string')])];
  // Server ids, terms and the like get the values that a new server would get.
  const state = bootServerState(bootImages(3)[0] as BootImage);
  const context = { state, servers: serversOf(state), from: null, mayContradict: true, numbers, strings };
  return types.flatMap((type) =>
    objectsWith(eventFields[type] ?? {}, context).map((fields) => ({ type, ...fields })),
  );
}
