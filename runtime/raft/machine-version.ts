/**
 * The machine version is the active version of the replicated state machine. It is raised by a log entry, so
 * that all servers switch at the same index.
 */

import type { LogEntry } from '../../generated/vocabulary.ts';
import { RaftError } from '../base/errors.ts';

/** A state machine that tracks the machine version in the log. */
export interface VersionedMachine {
  /** The active version. Default: 1. */
  readonly version?: number;
  /**
   * Activates the version that is encoded in a configuration entry's `command`. Throws OutdatedProgramError.
   */
  applyVersion?(command: Uint8Array): void;
}

/** Whether the entry raises the version. */
export const raisesVersion = ({ kind, command }: LogEntry): boolean =>
  kind === 'configuration' && command.length > 0;

const VERSION_BYTES = 4;

export function encodeVersion(version: number): Uint8Array {
  const bytes = new Uint8Array(VERSION_BYTES);
  new DataView(bytes.buffer).setUint32(0, version, true);
  return bytes;
}

/** Returns Infinity for an unknown encoding, which a later release of raftchart must have written. */
export function decodeVersion(bytes: Uint8Array): number {
  if (bytes.length !== VERSION_BYTES) return Number.POSITIVE_INFINITY;
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
}

/**
 * The cluster uses a later machine version than this binary supports. The server stops before the first
 * command of that version, because applying it with the old code would make this replica diverge.
 */
export class OutdatedProgramError extends RaftError {
  override readonly name = 'OutdatedProgramError';

  constructor(wanted: number, supported: number) {
    const version = Number.isFinite(wanted) ? `version ${wanted}` : 'a later version';
    super(
      `This binary supports version ${supported} of the state machine, and the cluster uses ${version}, which all its ` +
        'members have supported. Start the latest version on this server.',
    );
  }
}
