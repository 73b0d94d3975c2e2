/** Lists and repairs the problems of durable actors, without their charts. */

import { addressIn, chartIn, idIn } from '../../../runtime/actors/addresses.ts';
import type { Store } from '../../../runtime/actors/committer.ts';
import { type ActorProblem, problemOf } from '../../../runtime/actors/problems.ts';
import type { ActorStoreCall } from '../../../runtime/node/clients/admin-protocol.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { loadForCommand } from '../../../runtime/server/command-line/load-command.ts';
import { columns } from './admin-tables.ts';

export type CallActorStore = (call: ActorStoreCall) => Promise<{ readonly result: unknown }>;
export type Repair = 'resume' | 'skip' | 'stop';

/** The actors' store, as the member of an operator relays it. */
function storeBehind(call: CallActorStore): Store {
  const callsOf = (kind: ActorStoreCall['kind']) =>
    new Proxy(
      {},
      {
        get: (_, name: string) => async (argument: unknown) => (await call({ kind, name, argument })).result,
      },
    );
  return { commands: callsOf('commands'), queries: callsOf('queries') } as Store;
}

export async function listProblems(call: CallActorStore, limit: number) {
  const { list } = storeBehind(call).queries;
  const found = [];
  for (let after: string | undefined; found.length <= limit; ) {
    const page = await list({ map: 'problems', prefix: '', after });
    found.push(...page.map((item) => ({ chart: chartIn(addressIn(item.key)), ...problemOf(item) })));
    after = page.at(-1)?.key;
    if (after === undefined) break;
  }
  const problems = found.slice(0, limit);
  const hasMore = found.length > limit;
  const rows = problems.map(({ chart, id, kind, name = null, attempts, retryInMs, message }) => {
    const retry = retryInMs === undefined ? null : `in ${Math.ceil(retryInMs / 1000)} s`;
    return [`${chart}/${id}`, kind, name, attempts, retry, message];
  });
  const table = columns(['ACTOR', 'KIND', 'NAME', 'ATTEMPTS', 'NEXT RETRY', 'MESSAGE'], rows);
  const advice = hasMore
    ? 'There are more. Raise --limit.'
    : 'After a fix, run resume-actor. To give up, run skip-actor.';
  const lines = problems.length === 0 ? ['No actor has a problem.'] : [...table, '', advice];
  return { json: { problems, hasMore }, lines, hasFailed: problems.length > 0 };
}

const DONE = { resume: 'Resumed', skip: 'Skipped the problems of', stop: 'Stopped' };

function whyUseless(repair: Repair, problems: readonly ActorProblem[]): string | undefined {
  if (repair === 'skip')
    return problems.length > 0 ? undefined : 'it has no such problem. raftchart admin actors lists them.';
  const hasEnded = problems.length > 0 && problems.every(({ kind }) => kind === 'error' || kind === 'mail');
  return hasEnded ? 'it is not running. Run skip-actor to give up its problems.' : undefined;
}

export async function repairActor(call: CallActorStore, repair: Repair, address: string, name?: string) {
  if (!address.includes('/'))
    throw new CommandLineError(
      `Cannot find the actor ${address}. Write its chart and its id, as in order/a7.`,
    );
  const store = storeBehind(call);
  const { record, problem } = await store.queries.load(address);
  // A misspelled id would look like a success.
  if (record === undefined && problem === undefined)
    throw new CommandLineError(
      `Cannot find the actor ${address}. raftchart admin actors shows those with problems.`,
    );
  const found = (await store.queries.list({ map: 'problems', prefix: `${address}\0` })).map(problemOf);
  const reason = whyUseless(
    repair,
    found.filter((one) => one.name === (name ?? one.name)),
  );
  if (reason !== undefined) throw new CommandLineError(`Cannot ${repair} ${address}: ${reason}`);
  const { openWithoutChart } = await loadForCommand(() => import('../../../runtime/actors/actors.ts'));
  await openWithoutChart(store, chartIn(address))[repair](
    idIn(address),
    name === undefined ? undefined : { name },
  );
  return { json: { [repair]: address }, lines: [`${DONE[repair]} ${address}.`] };
}
