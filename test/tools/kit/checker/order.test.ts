import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import { order, shop } from './order-system.ts';

/** A customer can cancel a paid order without a refund. */
function forgetful(): typeof order {
  const { on, ...packing } = order.config.states?.packing ?? {};
  const states = {
    ...order.config.states,
    packing: { ...packing, on: { ...on, 'customer.cancels': 'cancelled' } },
  };
  return createMachine({ ...order.config, states } as never, order.implementations as never) as never;
}

describe('an order with payment and cancellation', () => {
  it('satisfies its properties, whatever the customer and the services do', () => {
    const found = exploreSystem(shop, { maxStates: 10_000 });

    expect(found).toMatchObject({ verdict: 'sampled', violation: null });
  });

  it('without the refund, a customer pays for a cancelled order', () => {
    const given = system({ ...shop, actors: { order: forgetful() } });

    const found = exploreSystem(given, { maxStates: 10_000 });

    expect(found.violation?.title).toBe('a customer pays for a cancelled order');
    expect(textOfExploration(given, found)).toMatch(/customer\.cancels {2}⇒ cancelled +VIOLATION/);
  });
});
