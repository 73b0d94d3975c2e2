/** The typed machine of `npm run bench -- --machines`, and its callers. */

import { defineMachine, map } from '../../runtime/member/machines/define-machine.ts';

/** Each iteration needs the result of the previous one, so the compiler cannot skip any. */
export function scramble(seed: number, iterations: number): number {
  let hash = seed;
  for (let step = 0; step < iterations; step += 1) hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d) ^ step;
  return hash;
}

/** Each item adds about 60 bytes of JSON. */
export function documentOf(itemCount: number) {
  const item = (id: number) => ({
    id: id * 7919,
    name: `Müller ${id}`,
    isPaid: id % 2 === 0,
    tags: ['a', 'b'],
  });
  return { version: 0, items: Array.from({ length: itemCount }, (_, id) => item(id)) };
}

type Document = ReturnType<typeof documentOf>;

export const measured = defineMachine({
  name: 'measured',
  state: { values: map<number>(), documents: map<Document>(), rows: map<Document>() },
  commands: {
    /** Without iterations, this is a counter. */
    advance({ values }, { key, iterations }: { key: string; iterations: number }) {
      const next = scramble((values.get(key) ?? 0) + 1, iterations);
      values.set(key, next);
      return next;
    },
    store: ({ documents }, { key, document }: { key: string; document: Document }) =>
      documents.set(key, document),
    /** Reads and changes this many small values. */
    rewrite({ rows }, count: number) {
      for (let at = rows.size; at < count; at += 1) rows.set(`row ${at}`, documentOf(3));
      for (const [key, row] of rows) rows.set(key, { ...row, version: row.version + 1 });
    },
  },
  queries: { load: ({ documents }, key: string) => documents.get(key) },
});

export interface CallLoad {
  readonly name: 'advance' | 'store' | 'load' | 'rewrite';
  readonly calls: number;
  /** Each has one call in flight. */
  readonly callers: number;
  readonly keys: number;
  readonly iterations: number;
}

/** Rejects if a call fails. */
export async function makeCalls(load: CallLoad, call: (key: string) => Promise<unknown>): Promise<void> {
  let count = 0;
  const caller = async () => {
    while (count < load.calls) await call(`key ${count++ % load.keys}`);
  };
  await Promise.all(Array.from({ length: load.callers }, caller));
}
