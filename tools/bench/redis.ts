/** Redis and its client `ioredis`, which `--machines` compares with. This project depends on neither. */

import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { messageOf } from '../../runtime/base/value-kinds.ts';
import type { Subprocess } from '../lib/subprocess.ts';
import { startServer } from './compared-cluster.ts';

export type RedisClass = new (port: number, host: string) => RedisClient;

export interface RedisClient {
  call(...words: string[]): Promise<unknown>;
  pipeline(commands: string[][]): { exec(): Promise<[error: Error | null][]> };
  on(event: 'error', listener: () => void): unknown;
  disconnect(): void;
}

export function startRedis(dir: string, port: number, otherWords: readonly string[]): Subprocess {
  mkdirSync(dir, { recursive: true });
  const flags = { bind: '127.0.0.1', port, dir, appendonly: 'yes', appendfsync: 'always', save: '' };
  const words = Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, String(value)]);
  return startServer(['redis-server', ...words, ...otherWords]);
}

export function installedRedis(folder: string): RedisClass {
  const advice = 'Install Redis, run `npm install --prefix FOLDER ioredis@5`, and pass --redis FOLDER.';
  if (spawnSync('redis-server', ['--version']).error !== undefined)
    throw new Error(`Cannot compare with Redis: the command \`redis-server\` was not found. ${advice}`);
  try {
    return createRequire(join(resolve(folder), 'package.json'))('ioredis').default;
  } catch (cause) {
    throw new Error(`Cannot compare with Redis: ${messageOf(cause).split('\n')[0]}. ${advice}`);
  }
}
