/** The counterpart of `WorkerProcess` inside a worker. Importing it ties the process to its parent. */

import type { Outcome } from '../workload/store.ts';

/** The messages that `WorkerProcess` handles itself. Reports must have other kinds. */
export type WorkerMessage =
  | { readonly kind: 'serving' }
  | { readonly kind: 'response'; readonly id: number; readonly outcome: Outcome<unknown> }
  | { readonly kind: 'failure'; readonly reason: string };

interface Request {
  readonly id: number;
  readonly name: string;
  readonly given: never[];
}

// Exit with the parent process, so that no orphan remains.
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();

export const workerOptions = <Options>(): Options => JSON.parse(process.argv[2] ?? '');

export const report = <Report>(message: Report): void => void process.send?.(message);

/** Reports a violation. */
export const fail = (reason: string): void => report<WorkerMessage>({ kind: 'failure', reason });

/**
 * Executes the calls of the parent. Their arguments and results are sent as JSON. `outcomeOf` classifies the
 * error of a call; by default, any error is uncaught.
 */
export function serve(
  calls: Readonly<Record<string, (...given: never[]) => unknown>>,
  outcomeOf?: (cause: unknown, call: string) => Outcome<never>,
): void {
  process.on('message', async ({ id, name, given }: Request) => {
    const execute = async () => ({ kind: 'ok', answer: await calls[name]?.(...given) }) as const;
    if (!(name in calls)) return;
    const outcome = await execute().catch(outcomeOf && ((cause) => outcomeOf(cause, name)));
    report<WorkerMessage>({ kind: 'response', id, outcome });
  });
  report<WorkerMessage>({ kind: 'serving' });
}
