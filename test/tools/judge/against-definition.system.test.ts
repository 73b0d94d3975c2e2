import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judge } from '../../../tools/judge/judge.ts';
import type { Model } from '../../../tools/judge/model.ts';
import { appendStore } from '../../../tools/judge/models/append-store.ts';
import { keyValueStore } from '../../../tools/judge/models/key-value-store.ts';
import { casRegister, register } from '../../../tools/judge/models/register.ts';
import { type Operation, UNKNOWN } from '../../../tools/judge/operation.ts';
import { isLinearizable } from './brute-force.ts';

const value = fc.constantFrom(1, 2, null);
const text = fc.constantFrom('a', 'b');
const seen = fc.constantFrom('', 'a', 'b', 'ab', 'ba');
const read = fc.tuple(fc.constant({ op: 'read' }), fc.record({ value }));
const write = fc.tuple(fc.record({ op: fc.constant('write'), value }), fc.constant({}));
const cas = fc.tuple(
  fc.record({ op: fc.constant('cas'), from: value, to: value }),
  fc.record({ succeeded: fc.boolean() }),
);
const key = 'x';
const get = fc.tuple(fc.constant({ op: 'get', key }), fc.record({ value: seen }));
const change = fc.tuple(
  fc.record({ op: fc.constantFrom('put', 'append'), key: fc.constant(key), value: text }),
  fc.constant({}),
);
const stored = fc.constantFrom('a', 'b', null);
const getStored = fc.tuple(fc.constant({ op: 'get', key }), fc.record({ value: stored }));
const put = fc.tuple(
  fc.record({ op: fc.constant('put'), key: fc.constant(key), value: text }),
  fc.record({ previous: stored }, { requiredKeys: [] }),
);
const remove = fc.tuple(
  fc.constant({ op: 'delete', key }),
  fc.record({ previous: stored, deleted: fc.constantFrom(0, 1) }, { requiredKeys: [] }),
);

const outcomes: readonly (readonly [
  Model<never, never, never>,
  fc.Arbitrary<readonly [unknown, unknown]>,
])[] = [
  [register() as never, fc.oneof(read, write)],
  [casRegister() as never, fc.oneof(read, write, cas)],
  [appendStore as never, fc.oneof(get, change)],
  [keyValueStore as never, fc.oneof(getStored, put, remove)],
];

function histories(
  outcome: fc.Arbitrary<readonly [unknown, unknown]>,
): fc.Arbitrary<Operation<never, never>[]> {
  const operation = fc.record({
    outcome,
    call: fc.nat(12),
    duration: fc.nat(5),
    isLost: fc.constantFrom(true, false, false),
  });
  return fc.array(operation, { maxLength: 7 }).map((operations) =>
    operations.map(({ outcome: [input, output], call, duration, isLost }, client) => ({
      client,
      input: input as never,
      output: (isLost ? UNKNOWN : output) as never,
      call,
      return: isLost ? null : call + duration,
    })),
  );
}

function withDependents(
  history: readonly Operation<never, never>[],
  cause: Operation<never, never>,
  model: Model<never, never, never>,
): ReadonlySet<Operation<never, never>> {
  const dependents = new Set([cause]);
  for (const dependent of dependents) {
    if (model.nature(dependent.input, dependent.output) === 'observes') continue;
    for (const effect of history) if (model.dependsOn(effect, dependent)) dependents.add(effect);
  }
  return dependents;
}

describe.each(outcomes.map(([model, outcome]) => ({ name: model.name, model, outcome })))(
  'the judge, with the model $name:',
  ({ model, outcome }) => {
    it('gives a small history the same verdict as the definition of linearizability', () => {
      const verdicts = new Set<string>();
      fc.assert(
        fc.property(histories(outcome), (history) => {
          const { verdict } = judge(history, model);
          verdicts.add(verdict);
          expect(verdict).toBe(isLinearizable(history, model) ? 'ok' : 'illegal');
        }),
        { numRuns: 4000 },
      );
      expect(verdicts).toEqual(new Set(['ok', 'illegal']));
    });

    it('shrinks an illegal history to one that is illegal, but legal without any of its reads', () => {
      let illegalCount = 0;
      fc.assert(
        fc.property(histories(outcome), (history) => {
          const verdict = judge(history, model);
          if (verdict.verdict !== 'illegal') return;
          illegalCount += 1;

          expect(isLinearizable(verdict.shrunk, model)).toBe(false);
          for (const operation of verdict.shrunk) {
            if (model.nature(operation.input, operation.output) !== 'observes') continue;
            expect(
              isLinearizable(
                verdict.shrunk.filter((other) => other !== operation),
                model,
              ),
            ).toBe(true);
          }
        }),
        { numRuns: 500 },
      );

      expect(illegalCount).toBeGreaterThan(0);
    });

    it('can remove an operation and all its dependents from a legal history, which stays legal', () => {
      let legalCount = 0;
      fc.assert(
        fc.property(histories(outcome), fc.nat(6), (history, at) => {
          const cause = history[at];
          if (cause === undefined || !isLinearizable(history, model)) return;
          legalCount += 1;
          const removed = withDependents(history, cause, model);
          expect(
            isLinearizable(
              history.filter((operation) => !removed.has(operation)),
              model,
            ),
          ).toBe(true);
        }),
        { numRuns: 4000 },
      );

      expect(legalCount).toBeGreaterThan(0);
    });

    it('reports a longest order that is legal and respects the order of time', () => {
      let illegalCount = 0;
      fc.assert(
        fc.property(histories(outcome), (history) => {
          const verdict = judge(history, model);
          if (verdict.verdict !== 'illegal') return;
          illegalCount += 1;

          let state = model.init();
          verdict.longest.forEach(({ input, output, call }, at) => {
            const stepped = model.step(state, input, output);
            expect(stepped.ok).toBe(true);
            state = stepped.state;
            const later = verdict.longest.slice(at + 1);
            expect(later.every((other) => other.return === null || other.return >= call)).toBe(true);
          });
          expect(verdict.longest).not.toContain(verdict.unplaceable);
        }),
        { numRuns: 1000 },
      );

      expect(illegalCount).toBeGreaterThan(0);
    });
  },
);
