/** The machine that the tests of typed machines share. */

import { z } from 'zod';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';

export interface Hold {
  sku: string;
  count: number;
  untilMs: number;
}

export const inventory = defineMachine({
  name: 'inventory',
  state: { stock: map<number>(), holds: map<Hold>() },
  schemas: { restock: z.object({ sku: z.string(), count: z.number().positive().default(1) }) },
  commands: {
    restock({ stock }, { sku, count }) {
      const total = (stock.get(sku) ?? 0) + count;
      stock.set(sku, total);
      return total;
    },
    reserve({ stock, holds }, order: { id: string; sku: string; count: number }, { nowMs }) {
      holds.set(order.id, { sku: order.sku, count: order.count, untilMs: nowMs + 60_000 });
      const left = (stock.get(order.sku) ?? 0) - order.count;
      if (left < 0) throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT', left });
      stock.set(order.sku, left);
      return left;
    },
    discard: ({ stock }, sku: string) => stock.delete(sku),
    time: (_state, _argument, { nowMs }) => nowMs,
  },
  queries: {
    available: ({ stock }, sku: string) => stock.get(sku) ?? 0,
    skus: ({ stock }, from?: string) => stock.keys({ from, limit: 2 }),
    holdCount: ({ holds }) => holds.size,
  },
});
