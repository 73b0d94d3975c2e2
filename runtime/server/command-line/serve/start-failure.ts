/** Explains why a server could not start, and names the setting to change. */

import type { NodeStoppedError, RaftError } from '../../../base/errors.ts';
import { codeOf, isError, messageOf } from '../../../base/value-kinds.ts';
import { ClientPortError } from '../../../node/client-port/open-client-port.ts';
import { type Endpoint, hostAndPort } from '../../../node/transport/endpoint.ts';
import {
  ForeignStorageError,
  LostDataError,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import { TransportFailedError } from '../../../raft/transport/transport.ts';
import { CommandLineError } from '../command-errors.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';

const listenReasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another process listens there',
  EACCES: 'this user may not listen there',
  EADDRNOTAVAIL: 'this machine has no such address',
  ENOTFOUND: 'the host name cannot be resolved',
};

/** The advice for each error code. The name of the setting is appended to it. */
const listenSteps: Readonly<Record<string, string>> = {
  EADDRINUSE: 'Stop that process, or change',
  EACCES: 'Use an unprivileged port (1024 or higher): change',
  EADDRNOTAVAIL: 'Use an address of this machine, or 0.0.0.0 for all of them: change',
  ENOTFOUND: 'Correct the name, or use an address of this machine: change',
};

const ALLOW_WRITING = 'Grant this user write access, or change --data-dir.';
/**
 * If the disk may contain a vote, never suggest another directory: with an empty one, the server could vote
 * twice in a term.
 */
const storageSteps: Readonly<Record<string, string>> = {
  EACCES: ALLOW_WRITING,
  EPERM: ALLOW_WRITING,
  EROFS: 'Mount the file system read-write, or change --data-dir.',
  ENOTDIR: 'A component of this path is a file: change --data-dir.',
  ENAMETOOLONG: 'The path is too long: change --data-dir.',
  ENOSPC: 'The disk is full: free some space, then try again.',
  EDQUOT: 'Raise the disk quota of this user, then start again.',
  EIO:
    'The disk is failing: check the system log. Do not start this server with an empty directory under ' +
    'the same name, because it could vote twice in one term; the others continue while they have a quorum.',
  EMFILE: 'Let this process open more files (ulimit -n), then start again.',
  ENFILE: 'This machine has too many open files: stop unneeded processes, then start again.',
};

export function listenReason(cause: unknown): string {
  return listenReasons[codeOf(cause)] ?? messageOf(cause);
}

function listenStep(cause: unknown): string {
  return listenSteps[codeOf(cause)] ?? 'Correct that, or change';
}

/** The error for a client port that cannot be opened. */
export function clientPortError(endpoint: Endpoint, cause: unknown, flag = '--listen-client-urls'): unknown {
  if (codeOf(cause) === '') return cause;
  return new CommandLineError(
    `Cannot listen for clients on ${hostAndPort(endpoint)}: ${listenReason(cause)}. ` +
      `${listenStep(cause)} ${flag}.`,
    { cause },
  );
}

/** Rewords storage and peer port errors to name the flag to change. Returns other errors unchanged. */
export function startFailure(thrown: unknown, settings: ServeSettings): unknown {
  const [library] = settings.listenLibrary;
  if (thrown instanceof ClientPortError && library !== undefined)
    return clientPortError(library, thrown.cause, '--listen-library-url');
  if (thrown instanceof TransportFailedError) return peerPortError(thrown, settings);
  if (thrown instanceof ForeignStorageError) return foreignDataError(thrown, settings);
  if (thrown instanceof StorageFailedError && codeOf(thrown.cause) !== 'ENOSPC') {
    return dataDirError(thrown, settings.dataDir);
  }
  return thrown;
}

function peerPortError(thrown: TransportFailedError, { name, listenPeers }: ServeSettings): RaftError {
  return new CommandLineError(
    `Cannot listen for the other servers on ${hostAndPort(listenPeers)}: ${listenReason(thrown.cause)}. ` +
      `${listenStep(thrown.cause)} --listen-peer-urls, ` +
      `and the --initial-cluster entry for ${name} on every server.`,
    { cause: thrown },
  );
}

function foreignDataError(thrown: ForeignStorageError, { dataDir }: ServeSettings): RaftError {
  return new CommandLineError(
    `Cannot use ${thrown.path} for ${thrown.expected}: it belongs to ${thrown.actual}. ` +
      `Use a --data-dir other than ${dataDir}, or start the program that has written this data.`,
    { cause: thrown },
  );
}

/** The message for a node that has stopped itself, with recovery commands if there are any. */
export function stopText({ message, cause }: NodeStoppedError): string {
  if (!(cause instanceof LostDataError)) return message;
  return (
    `${message}\n` +
    'The commands are etcdctl member remove and etcdctl member add; then start this server with ' +
    '--initial-cluster-state existing.'
  );
}

/**
 * The error for a failed access to the data directory. `thrown` is the system error or has it as its cause.
 */
export function dataDirError(thrown: unknown, dataDir: string): RaftError {
  const cause = isError(thrown) && isError(thrown.cause) ? thrown.cause : thrown;
  const step = storageSteps[codeOf(cause)] ?? 'Correct that, then start again.';
  return new CommandLineError(`Cannot use the data directory ${dataDir}: ${messageOf(cause)}. ${step}`, {
    cause: thrown,
  });
}
