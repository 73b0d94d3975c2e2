/**
 * Everything that a node, a host or a client takes from its machine. They reach the outside only through
 * this, so that `testCluster` and the simulator can run the code that users run. TLS and threads are outside.
 */

import type { FileHandle } from 'node:fs/promises';
import type { Server, Socket, TcpNetConnectOpts } from 'node:net';
import type { HostStorage } from '../../groups/host-storage.ts';
import type { Clock, Random } from '../../raft/clock/clock.ts';
import type { RaftNodeOptions } from '../../raft/raft-node-options.ts';
import type { FileSystem } from './file-system.ts';

/** The part that needs no disk, so that a client does not load the storage. */
export interface ClientEnvironment {
  readonly clock: Clock & Required<Pick<Clock, 'unixMs'>>;
  /** Shows the same time as `clock`, but its timers do not keep the process alive. */
  readonly backgroundClock: Clock;
  readonly random: Random;
  /** These two are unpredictable on a real machine. */
  readonly randomBytes: (count: number) => Buffer;
  readonly randomUUID: () => string;
  readonly network: Network;
}

export interface Environment extends ClientEnvironment {
  readonly files: FileSystem & { exists(path: string): boolean };
  readonly backupFiles: BackupFiles;
  /** Throws StorageLockedError if another process, or this one, is using the directory. */
  readonly lockDirectory: (files: FileSystem, directory: string) => { release(): void };
  /** Writes a line to the standard error. */
  readonly printError: (line: string) => void;
  /** Replaces limits that are no options, and that suit only real disks and networks. */
  readonly limits?: {
    readonly log?: {
      readonly segmentBytes: number;
      readonly spareBytes?: number;
      readonly recordBytes?: number;
    };
    readonly transport?: { readonly [_ in 'minBackoffMs' | 'maxLoopbackBackoffMs' | 'handshakeMs']?: number };
  };
  /** Lets the simulator watch what each Raft group does. A node has only SHARED_GROUP. */
  readonly probes?: {
    readonly group: (name: string, options: RaftNodeOptions) => RaftNodeOptions;
    readonly hostStorage: (storage: HostStorage) => HostStorage;
  };
}

/** As in node:net. */
export interface Network {
  connect(target: TcpNetConnectOpts): Socket;
  createServer(onSocket: (socket: Socket) => void): Server;
}

/** As in node:fs/promises. Backups are large and may lie on a remote disk, so no call may block. */
export interface BackupFiles {
  open(path: string, flags: 'r' | 'wx', mode?: number): Promise<BackupFile>;
  link(from: string, to: string): Promise<void>;
  readdir(directory: string): Promise<string[]>;
  readlink(path: string): Promise<string>;
  realpath(path: string): Promise<string>;
  rename(from: string, to: string): Promise<void>;
  rm(path: string, options: { readonly recursive?: boolean; readonly force?: boolean }): Promise<void>;
}

export interface BackupFile extends Pick<FileHandle, 'truncate' | 'datasync' | 'close'> {
  stat(): Promise<{ readonly size: number }>;
  read(bytes: Buffer, at: number, length: number, offset: number): Promise<{ readonly bytesRead: number }>;
  write(bytes: Uint8Array, at: number, length: number, offset: number): Promise<{ bytesWritten: number }>;
}

/** Calls `task` every `intervalMs`, until the result is called. */
export function repeat(clock: Clock, intervalMs: number, task: () => void): () => void {
  const next = () => {
    timer = clock.startTimer(intervalMs, next);
    task();
  };
  let timer = clock.startTimer(intervalMs, next);
  return () => timer.cancel();
}
