/** The form of a scenario, and steps that several of them take. */

import { bytes, errorText, normalized, type Observations, retried } from './observations.ts';
import type { Server } from './server.ts';
import type { System } from './system.ts';

export interface Scenario {
  /** For a difference, the first cell of its row in the manual. */
  readonly title: string;
  /** What both systems must show, so that a scenario cannot pass by failing twice in the same way. */
  readonly both?: Observations;
  /**
   * For a difference: the other two cells of its row, each with the observations that make it true. All
   * observations that neither cell names must be equal.
   */
  readonly claims?: Readonly<Record<string, Observations>>;
  /** The program or permission that is missing on this machine, if any. */
  lacks?(): string | undefined;
  /** `claimed` is only for `resultOrWaits`. */
  observe(system: System, claimed: Observations): Promise<Observations>;
}

/** Runs each command with etcdctl, and returns its output or error. A repeated command gets a `+` appended. */
export async function transcript(server: Server, commands: readonly string[]): Promise<Observations> {
  const outputs: Record<string, string> = {};
  for (const command of commands) {
    let label = command;
    while (label in outputs) label += '+';
    outputs[label] = normalized(await retried(() => server.etcdctl(command)).catch(errorText));
  }
  return outputs;
}

/** The lines of `member list`, without their order, which follows the IDs. */
export const memberList = async (server: Server) =>
  (await retried(() => server.etcdctl('member list'))).trim().split('\n').map(normalized).sort();

export const AS_ROOT = '--user=root:first';

/** Adds root, and the user ann, who may use the keys under `app/`. Then enables authentication. */
export async function enableAuth({ api: { auth } }: Server): Promise<void> {
  await auth.roleAdd({ name: 'app' });
  const perm = { permType: 2, key: bytes('app/'), rangeEnd: bytes('app0') } as const;
  await auth.roleGrantPermission({ name: 'app', perm });
  for (const [name, password, role] of [
    ['root', 'first', 'root'],
    ['ann', 'secret', 'app'],
  ] as const) {
    await auth.userAdd({ name, password, options: { noPassword: false } });
    await auth.userGrantRole({ user: name, role });
  }
  await auth.authEnable({});
}

/** Returns the options for calls as this user. */
export async function login({ api }: Server, name: string, password: string) {
  const { token } = await retried(() => api.auth.authenticate({ name, password }));
  return { headers: { token } };
}
