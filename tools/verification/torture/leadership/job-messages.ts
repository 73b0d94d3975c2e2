/** The messages between the workers that run jobs and the process that checks them. */

/** What a process must hold to run a job. Leadership and the lock each guard a separate series of jobs. */
export const holdings = ['leadership', 'lock'] as const;
export type Holding = (typeof holdings)[number];

/** Given to a worker as JSON, on its command line. */
export interface WorkerOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
  /** How fast the clock of the worker runs. */
  readonly clockRate: number;
  /** The time between two jobs. Job n is due at wall-clock time n * jobMs. */
  readonly jobMs: number;
  /** The worker appends a line for each job that it does because `isHeld()` is true. */
  readonly logPaths: Readonly<Record<Holding, string>>;
}

export type WorkerReport =
  /** The leader that the worker currently knows. */
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  /** The worker has become the holder, and asks for the first job that is not done. */
  | { readonly kind: 'begin'; readonly holding: Holding; readonly token: number }
  /** The worker does a job, without checking `isHeld()`. */
  | { readonly kind: 'job'; readonly holding: Holding; readonly token: number; readonly job: number }
  /** For the last `TICK_MS`, the worker had as much CPU time as it needed. */
  | { readonly kind: 'tick' };

export const TICK_MS = 100;
