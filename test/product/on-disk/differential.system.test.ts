/**
 * Random SQL runs on three members of docs/library/sqlite, with restarts and a transfer, and on one plain
 * SQLite. Each command is refused, or has the same result everywhere. To replay a seed, pass its title to -t.
 */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { onDisk, openNode, openSession, SessionMachine } from '../../../runtime/entry-points/node.ts';
import type { Row } from '../../../tools/bench/sqlite-example.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { byTier } from '../../setup/tier.ts';
import { HUNG_MS } from '../server/eventually.ts';
import { DatabaseSync, example, type Result, resultOf, statementOf } from './opened-machine.ts';
import { RandomSql, type Step } from './random-sql.ts';

type Node = Awaited<ReturnType<typeof openNode>>;
type Read = (text: string) => Row[] | Promise<Row[]>;

const { SqliteMachine, Statement, encode, read, sql, write } = example;

const SEEDS = Array.from({ length: byTier({ system: 3, long: 45 }) }, (_, at) => at + 1);
const ORDINARY_STEPS = 400;
const STEPS_PER_BATCH = 30;
const IDS = ['n1', 'n2', 'n3'];
const MAX_UNSAVED_BYTES = 512 * 1024;

/** Shadow tables are left out, because their layout depends on when a transaction ends. */
async function dump(rowsOf: Read): Promise<unknown[]> {
  const tables = await rowsOf(`
    SELECT name, wr FROM pragma_table_list
    WHERE type IN ('table', 'virtual') AND name NOT IN ('raft_save', 'sqlite_schema', 'sqlite_temp_schema')
    ORDER BY name`);
  return Promise.all([
    rowsOf("SELECT sql FROM sqlite_schema WHERE name != 'raft_save' ORDER BY name"),
    ...tables.map(async ({ name, wr }) => ({
      [String(name)]: await rowsOf(`SELECT ${wr ? '' : 'rowid AS row_id, '}* FROM ${name} ORDER BY 1`),
    })),
  ]);
}

/** The reference. It commits each command, and shares no code with the example. */
class PlainSqlite {
  readonly #db = new DatabaseSync(':memory:', { readBigInts: true });

  constructor(schema: readonly string[]) {
    this.#db.exec(schema.join(';'));
    onTestFinished(() => this.#db.close());
  }

  readonly sql = (text: string, values: readonly unknown[] = []): Row[] => {
    const narrow = (value: unknown) =>
      typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? Number(value) : value;
    const statement = this.#db.prepare(text);
    const rows = statement.all(
      ...values.map((value) => (Number.isInteger(value) ? BigInt(`${value}`) : value)),
    );
    this.#db.exec(text.slice(statement.sourceSQL.length));
    // JSON has no negative zero.
    const asJson = (value: unknown) => (value === 0 ? 0 : value);
    return rows.map((row: object) =>
      Object.fromEntries(Object.entries(row).map(([name, value]) => [name, asJson(narrow(value))])),
    );
  };

  apply(step: Step): Result {
    this.#db.exec('BEGIN');
    try {
      const rows = step.statements.map(({ text, values }) => this.sql(text, values));
      this.#db.exec('COMMIT');
      return { rows: [[], ...rows] };
    } catch (error) {
      if (this.#db.isTransaction) this.#db.exec('ROLLBACK');
      return { error: Object(error).message };
    }
  }
}

class Cluster {
  readonly nodes = new Map<string, Node>();
  /** For each command, in the order of the log: its result on every member and in every replay. */
  readonly results = new Map<number, Result[]>();
  transfers = 0;
  #fail: (reason: unknown) => void = () => {};
  /** Rejects when a member stops. */
  readonly failure = new Promise<never>((_, reject) => {
    this.#fail = reject;
  });
  readonly #directory = newDirectory();
  readonly #peers: Record<string, string>;

  constructor(peers: Record<string, string>) {
    this.#peers = peers;
    onTestFinished(async () => {
      await Promise.all([...this.nodes.values()].map((node) => node.stop()));
    });
  }

  async start(id: string): Promise<void> {
    const cluster = this;
    const observed = new (class extends SqliteMachine {
      override apply(command: Uint8Array) {
        // A query expires the cached statements, so only this member prepares them again.
        if (id === 'n1') this.query(encode([sql`SELECT 1`]));
        const result = super.apply(command);
        const index = stepIndexOf(command);
        if (index !== null)
          cluster.results.set(index, [...(cluster.results.get(index) ?? []), resultOf(result)]);
        return result;
      }

      override restore() {
        cluster.transfers += 1;
        return super.restore();
      }
    })();
    const node = await openNode({
      id,
      peers: this.#peers,
      dataDir: join(this.#directory, id),
      clusterToken: 'differential',
      timers: { electionTimeoutMs: 150, heartbeatIntervalMs: 20 },
      requestLimits: { requestTimeoutMs: HUNG_MS },
      stateMachine: new SessionMachine(onDisk(observed, { maxUnsavedBytes: MAX_UNSAVED_BYTES })),
      onProblem: () => {},
      onFailure: this.#fail,
    });
    this.nodes.set(id, node);
  }

  async stop(id: string): Promise<void> {
    await this.nodes.get(id)?.close({ handOver: true });
    this.nodes.delete(id);
  }

  /** Keeps the member down until the others have dropped the entries that it lacks. */
  async transferTo(id: string): Promise<void> {
    await this.stop(id);
    const others = [...this.nodes.values()];
    const session = await openSession(defined(others[0]));
    const pad = () => write(session, sql`SELECT length(${'x'.repeat(MAX_UNSAVED_BYTES / 2)})`);
    await pad();
    const missed = Math.max(...others.map((node) => node.status().lastLogIndex));
    while (others.some((node) => node.status().firstLogIndex <= missed)) await pad();
    await session.close();
    await this.start(id);
  }
}

/** A first statement carries the index. The others keep their text, so that members reuse them. */
function requestOf({ statements }: Step, index: number): Uint8Array {
  const own = statements.map(({ text, values = [] }) => new Statement(text, values));
  return encode([sql`SELECT ${index} AS step WHERE false`, ...own]);
}

function stepIndexOf(command: Uint8Array): number | null {
  const [[text, [index]]] = JSON.parse(Buffer.from(command).toString());
  return text.includes('AS step') ? index : null;
}

async function runBatch(node: Node, batch: readonly [number, Step][]): Promise<void> {
  const session = await openSession(node);
  const proposals: Promise<unknown>[] = [];
  for (const [index, step] of batch) {
    const request = requestOf(step, index);
    // What a query returns does not matter here, only what it does to later commands.
    if (step.kind === 'query') await node.readLocal(request).catch(() => {});
    else proposals.push(session.propose(request));
  }
  await Promise.all(proposals);
  await session.close();
}

async function runSteps(
  cluster: Cluster,
  schema: string[],
  steps: readonly Step[],
  random: SeededRandom,
): Promise<void> {
  await Promise.all(IDS.map((id) => cluster.start(id)));
  const session = await openSession(defined(cluster.nodes.get('n1')));
  await write(session, ...schema.map(statementOf));
  await session.close();
  const left = [...steps.entries()];
  const transferAt = random.below(steps.length / STEPS_PER_BATCH);
  for (let batch = 0; left.length > 0; batch += 1) {
    await runBatch(defined(cluster.nodes.get(random.pick(IDS))), left.splice(0, STEPS_PER_BATCH));
    const victim = random.pick(IDS);
    if (batch === transferAt) await cluster.transferTo(victim);
    else if (batch % 4 === 3) await cluster.stop(victim).then(() => cluster.start(victim));
  }
}

it.each(SEEDS)(
  'seed %i: each command is refused, or equals that of a plain SQLite on all members',
  async (seed) => {
    const random = new SeededRandom(seed);
    const isRisky = seed % 3 !== 0;
    const generator = new RandomSql(random.fork('sql'), isRisky);
    const schema = generator.schema();
    const steps = generator.steps(ORDINARY_STEPS);
    const cluster = new Cluster(await freePeers(IDS));
    const plain = new PlainSqlite(schema);

    await Promise.race([runSteps(cluster, schema, steps, random), cluster.failure]);
    const reads = [...cluster.nodes.values()].map((node) =>
      dump(async (text) => (await read(node, statementOf(text))).flat()),
    );
    const dumps = await Promise.race([Promise.all(reads), cluster.failure]);

    let successes = 0;
    for (const [index, results] of cluster.results) {
      const step = defined(steps[index]);
      const isRefused = isRisky && results[0]?.error?.startsWith('Refused: ');
      const expected = isRefused ? results[0] : plain.apply(step);
      const texts = step.statements.map(({ text }) => text).join('; ');
      for (const result of results) expect(result, `step ${index}: ${texts}`).toEqual(expected);
      if (expected?.error === undefined) successes += 1;
    }
    for (const rows of dumps) expect(rows).toEqual(await dump(plain.sql));
    expect(cluster.results.size).toBe(steps.filter(({ kind }) => kind !== 'query').length);
    expect(successes).toBeGreaterThan(ORDINARY_STEPS / 4);
    expect(cluster.transfers).toBeGreaterThan(0);
  },
);
