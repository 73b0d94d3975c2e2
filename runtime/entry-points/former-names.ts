/** Deprecated aliases for names of the first release, so that programs which use them keep working. */

import type {
  AppliedSinceSnapshot,
  Child,
  ChildCommands,
  Children,
  LogPosition,
  ReceivedTransfer,
  SnapshotMetadata,
} from '../../generated/vocabulary.ts';
import { invariantError } from '../base/errors.ts';
import { ManualServer, type ManualServerOptions } from '../raft/manual-server.ts';

/** @deprecated Use `LogPosition`. */
export type LogPlace = LogPosition;
/** @deprecated Use `ReceivedTransfer`. */
export type Nomination = ReceivedTransfer;
/** @deprecated Use `Child`. */
export type Part<Own, Role extends string> = Child<Own, Role>;
/** @deprecated Use `ChildCommands`. */
export type PartOrders<Own extends { readonly id: unknown }, Event, Timer extends string> = ChildCommands<
  Own,
  Event,
  Timer
>;
/** @deprecated Use `Children`. */
export type Parts<Own extends { readonly id: unknown }, Role extends string> = Children<Own, Role>;
/** @deprecated Use `AppliedSinceSnapshot`. */
export type SinceSnapshot = AppliedSinceSnapshot;
/** @deprecated Use `SnapshotMetadata`. */
export type SnapshotMark = SnapshotMetadata;
/** @deprecated Use `ManualServer`. */
export const ServerByHand = ManualServer;
/** @deprecated Use `ManualServer`. */
export type ServerByHand = ManualServer;
/** @deprecated Use `ManualServerOptions`. */
export type ServerByHandOptions = ManualServerOptions;
/** @deprecated Internal to raftchart. */
export const brokenGuarantee = invariantError;
