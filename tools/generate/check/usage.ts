/** Checks that every name in use is declared, and that every declared name is used. */

import type { AnyStateMachine } from 'xstate';
import { closestName } from '../../../runtime/base/closest-name.ts';
import { atomsOf } from '../../lib/chart/guard.ts';
import type { Chart } from '../chart.ts';
import type { ChartSyntax } from '../chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../diagnostics/suggestions.ts';
import type { ReadChart } from '../read-chart.ts';
import { isRaise, raisesSameEvent } from '../read-rules.ts';
import type { Refusals } from '../refusal.ts';
import type { SpecSource } from '../spec-source.ts';

type Kind = 'guard' | 'action' | 'delay';

interface Use {
  readonly name: string;
  readonly location: string;
}

export function checkUsage(source: SpecSource, read: ReadChart, refusals: Refusals): void {
  new UsageCheck(source, read, refusals).check(read.machine);
}

class UsageCheck {
  readonly #source: SpecSource;
  readonly #chart: Chart;
  readonly #syntax: ChartSyntax;
  readonly #refusals: Refusals;
  /** An action made by raise() is not a rule, and has a check of its own. */
  #isRaise: (name: string) => boolean = () => false;

  constructor(source: SpecSource, { chart, syntax }: ReadChart, refusals: Refusals) {
    this.#source = source;
    this.#chart = chart;
    this.#syntax = syntax;
    this.#refusals = refusals;
  }

  check(machine: AnyStateMachine): void {
    const { guards, actions, delays } = machine.implementations;
    const { states, branches } = this.#chart;
    const guardUses = branches.flatMap(({ guard, location }) =>
      atomsOf(guard).map((name) => ({ name, location })),
    );
    const actionUses = [
      ...states.flatMap(({ entry, entryLocation: location }) => entry.map((name) => ({ name, location }))),
      ...states.flatMap(({ exit, exitLocation: location }) => exit.map((name) => ({ name, location }))),
      ...branches.flatMap(({ actions: names, location }) => names.map((name) => ({ name, location }))),
    ];
    const delayUses = states.flatMap(({ lists }) =>
      lists.flatMap(({ trigger, location }) =>
        trigger.kind === 'after' ? [{ name: trigger.timer, location }] : [],
      ),
    );
    this.#isRaise = (name) => isRaise(actions[name]);
    const isRaising = (name: string) => raisesSameEvent(actions[name]);
    const rules = Object.keys(actions).filter((name) => !isRaising(name));
    const declared = { guard: Object.keys(guards), action: rules, delay: Object.keys(delays) };
    this.#checkKind('guard', guardUses, declared);
    this.#checkKind('action', actionUses, declared);
    this.#checkKind('delay', delayUses, declared);
    this.#refuseUnusedRaise(Object.keys(actions).filter(isRaising));
    this.#refuseOtherRaises(rules.filter((name) => isRaise(actions[name])));
    this.#checkExclusions(guardUses, declared.guard);
    for (const name of Object.keys(machine.implementations.actors)) {
      const fix = 'Start the work with an effect, and report its end with an event.';
      this.#refusals.add(this.#syntax.locationInSetup(name), `The actor '${name}' is not supported.`, fix);
    }
  }

  #checkKind(kind: Kind, used: readonly Use[], all: Readonly<Record<Kind, readonly string[]>>): void {
    const declared = all[kind];
    const isRule = (name: string) => kind === 'delay' || this.#chart.rules.has(name) || this.#isRaise(name);
    for (const use of used) {
      const { name } = use;
      const isNumber = kind === 'delay' && !Number.isNaN(Number(name));
      const isOfOtherKind = kind !== 'delay' && all[kind === 'guard' ? 'action' : 'guard'].includes(name);
      if (declared.includes(name) && !isRule(name)) this.#refuseNonRule(kind, use);
      if (declared.includes(name) || isNumber) continue;
      if (isOfOtherKind) this.#refuseMixedUp(kind, use);
      else this.#refuseUndeclared(kind, use, declared);
    }
    for (const name of declared) {
      if (!used.some((use) => use.name === name)) this.#refuseUnused(kind, name);
    }
  }

  #refuseUndeclared(kind: Kind, { name, location }: Use, declared: readonly string[]): void {
    const problem = `The ${kind} '${name}' is not declared.`;
    const declare = `Declare it in setup({ ${kind}s })`;
    const rule = kind === 'delay' ? undefined : this.#chart.rules.get(name);
    if (rule === undefined)
      this.#refusals.add(location, problem, fixForUndeclared(name, declared, declare), undeclaredName(name));
    else
      this.#refusals.add(location, problem, `${declare}. ${rule.location} exports it.`, {
        rank: 'cause',
        topic: name,
      });
  }

  /** The name is declared in setup(), but is not an exported function of spec/rules. */
  #refuseNonRule(kind: Kind, { name, location }: Use): void {
    const constant = this.#source.ruleConstant(name);
    const grouping = { rank: 'cause', topic: name } as const;
    if (constant !== undefined) {
      const problem = `The ${kind} '${name}' is a constant, but a rule must be a function declaration.`;
      const fix = `Write \`export function ${name}(…)\`.`;
      this.#refusals.add(this.#source.location(constant), problem, fix, grouping);
      return;
    }
    const problem = `The ${kind} '${name}' is not a rule: no file in spec/rules exports it.`;
    const fix = `Export a function ${name} from a file in spec/rules, and list it in setup() under the same name.`;
    this.#refusals.add(location, problem, fix, grouping);
  }

  /** A guard is used or declared as an action, or an action as a guard. */
  #refuseMixedUp(kind: 'guard' | 'action', { name, location }: Use): void {
    const grouping = { rank: 'cause', topic: name } as const;
    const returnsBoolean = this.#chart.rules.get(name)?.declaration.getReturnType().isBoolean() === true;
    const actualKind = returnsBoolean ? 'guard' : 'action';
    if (actualKind === kind) {
      const problem = `'${name}' is ${actualKind === 'guard' ? 'a guard' : 'an action'}, but setup() declares it under ${kind === 'guard' ? 'actions' : 'guards'}.`;
      this.#refusals.add(this.#syntax.locationInSetup(name), problem, `Move it to \`${kind}s\`.`, grouping);
      return;
    }
    const [problem, fix] =
      kind === 'guard'
        ? [`'${name}' is an action, but is used as a guard.`, 'Use a rule that returns a boolean.']
        : [
            `'${name}' is a guard, but is used as an action.`,
            'Write it under `guard`, or use an action here.',
          ];
    this.#refusals.add(location, problem, fix, grouping);
  }

  #refuseUnused(kind: Kind, name: string): void {
    const problem = `The ${kind} '${name}' is declared in setup(), but the chart does not use it.`;
    this.#refusals.add(
      this.#syntax.locationInSetup(name),
      problem,
      'Use it in the chart, or delete its declaration.',
      {
        rank: 'secondary',
      },
    );
  }

  #refuseUnusedRaise(raising: readonly string[]): void {
    if (this.#chart.branches.some((branch) => branch.looksAgain)) return;
    for (const name of raising) this.#refuseUnused('action', name);
  }

  #refuseOtherRaises(raising: readonly string[]): void {
    for (const name of raising) {
      const problem = `The action '${name}' raises an event other than the current one.`;
      const fix =
        'Raise the current event with raise(({ event }) => event), or run the other rule with `always`.';
      this.#refusals.add(this.#syntax.locationInSetup(name), problem, fix);
    }
  }

  /** A declared relation must name guards that the chart uses. */
  #checkExclusions(used: readonly Use[], declared: readonly string[]): void {
    for (const [key, groups] of Object.entries(this.#chart.exclusions)) {
      for (const [position, group] of groups.entries()) {
        const location = this.#syntax.location(['meta', key, position]);
        for (const name of group.filter((each: string) => !used.some((use) => use.name === each)))
          this.#refuseRelation(key, { name, location }, declared);
        if (key === 'implies' && group.length !== 2) {
          const problem = `An entry of meta.implies has ${group.length} guards instead of 2.`;
          this.#refusals.add(
            location,
            problem,
            "Write ['premise', 'conclusion']: the first guard implies the second.",
          );
        }
      }
    }
  }

  #refuseRelation(key: string, { name, location }: Use, declared: readonly string[]): void {
    const problem = `meta.${key} names '${name}', which is not a guard of this chart.`;
    const meant = closestName(name, declared);
    if (declared.includes(name) || meant === null)
      this.#refusals.add(location, problem, 'Correct the name, or delete it.', { rank: 'secondary' });
    // Rank a misspelt name as a cause. The relation then has no effect, so the completeness check would also
    // report impossible cases as unhandled.
    else this.#refusals.add(location, problem, `Did you mean '${meant}'?`, undeclaredName(name));
  }
}
