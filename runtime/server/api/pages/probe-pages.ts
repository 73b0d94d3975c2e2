/** The Kubernetes probes `/livez` and `/readyz`. Each check also has its own subpath. */

import { messageOf } from '../../../base/value-kinds.ts';
import { isSuspect } from '../../backend/corrupt-members.ts';
import { healthRead } from '../../backend/health-read.ts';
import type { EtcdBackend } from '../etcd/etcd-backend.ts';
import type { CallResponse } from '../http/call.ts';

/** Rejects with the reason if the check fails. */
type Check = (node: EtcdBackend) => Promise<void>;

/** In etcd, one corrupt member fails this check on all servers. Here the others stay ready. */
const dataCorruption: Check = async (node) => {
  if (await isSuspect(node)) throw new Error('alarm activated: CORRUPT');
};

/**
 * The applied state is readable as long as the node runs, so this checks only that: `status` throws once the
 * node has stopped.
 */
const serializableRead: Check = async (node) => void node.status();

/**
 * Readiness is checked after the read, which waits out an election. A full disk is left to `disk_space`, so
 * that it can be excluded.
 */
const linearizableRead: Check = async (node) => {
  await healthRead(node);
  if (!node.isReady() && !node.status().diskIsFull)
    throw new Error('this server is still applying its log, or has lost its leader');
};

const nonLearner: Check = async (node) => {
  const { memberId, members } = node.status();
  if (members.some(({ id, isLearner }) => id === memberId && isLearner))
    throw new Error('not supported for learner');
};

/** etcd has no such check, so it is listed only if it fails or is requested by name. */
const DISK_SPACE = 'disk_space';

const diskSpace: Check = async (node) => {
  if (node.status().diskIsFull)
    throw new Error('the disk of this server is full, so it rejects puts. Free some space');
};

/** The checks have etcd's names. */
const checksOf: Readonly<Record<string, Readonly<Record<string, Check>>>> = {
  '/livez': { serializable_read: serializableRead },
  '/readyz': {
    data_corruption: dataCorruption,
    serializable_read: serializableRead,
    linearizable_read: linearizableRead,
    non_learner: nonLearner,
    [DISK_SPACE]: diskSpace,
  },
};

/** Returns the checks for a path, or undefined if it is not a probe. */
export function probeAt(path: string): Readonly<Record<string, Check>> | undefined {
  const [, page = '', name] = /^(\/[a-z]+)(?:\/(\w+))?$/.exec(path) ?? [];
  const checks = Object.hasOwn(checksOf, page) ? checksOf[page] : undefined;
  if (checks === undefined || name === undefined) return checks;
  const check = Object.hasOwn(checks, name) ? checks[name] : undefined;
  return check === undefined ? undefined : { [name]: check };
}

/** `?verbose` lists the checks, and `?exclude=name` skips one. Failed checks are always listed. */
export async function serveProbe(
  node: EtcdBackend,
  { url, checks }: { readonly url: string; readonly checks: Readonly<Record<string, Check>> },
  response: CallResponse,
): Promise<void> {
  const query = new URLSearchParams(url.split('?')[1]);
  const selected = Object.entries(checks).filter(([name]) => !query.getAll('exclude').includes(name));
  const reasons = await Promise.all(selected.map(([, check]) => check(node).then(() => null, messageOf)));
  const lines = selected.map(([name], at) => {
    if (reasons[at] !== null) return `[-]${name} failed: ${reasons[at]}\n`;
    return name === DISK_SPACE && selected.length > 1 ? '' : `[+]${name} ok\n`;
  });
  const isGood = reasons.every((reason) => reason === null);
  if (response.headersSent || response.destroyed) return;
  response.writeHead(isGood ? 200 : 503, { 'content-type': 'text/plain; charset=utf-8' });
  response.end((isGood && !query.has('verbose') ? '' : lines.join('')) + (isGood ? 'ok\n' : '\n'));
}
