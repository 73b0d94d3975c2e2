/** The counters of a member's client port. */

/** Why the port has closed a connection. */
export type DisconnectReason = 'denied' | 'full' | 'protocol' | 'silent' | 'slow';

export interface ClientPortStatus {
  readonly connections: number;
  readonly openCalls: number;
  readonly unsentBytes: number;
  /** The following are totals since the port was opened. */
  readonly calls: number;
  readonly failedCalls: number;
  readonly disconnects: Readonly<Record<DisconnectReason, number>>;
}
