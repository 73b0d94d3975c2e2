/** Mutations of the guard, the actions and the target of a transition. */

import { propertyOf, type Source, ts } from '../../bugs/syntax.ts';
import type { Change } from '../mutant.ts';
import type { ChartNodes, TransitionNode } from './chart-nodes.ts';

/** Drops or negates each operand of the guard's `and`, and drops the whole guard. */
export function* guardChanges(source: Source, transition: ts.ObjectLiteralExpression): Generator<Change> {
  const guard = propertyOf(transition, 'guard');
  if (guard === undefined) return;
  const position = transition.properties.indexOf(guard);
  const conjuncts = conjunctsOf(guard.initializer).map((conjunct) => source.textOf(conjunct));
  for (const [i, conjunct] of conjuncts.entries()) {
    const rest = conjuncts.toSpliced(i, 1);
    const dropped =
      rest.length === 0
        ? source.remove(transition.properties, position)
        : source.replace(guard.initializer, conjunction(rest));
    yield { what: `guard ${conjunct} dropped`, edits: [dropped] };
    const negated = conjunction(conjuncts.with(i, negation(conjunct)));
    yield { what: `guard ${conjunct} negated`, edits: [source.replace(guard.initializer, negated)] };
  }
  yield { what: 'whole guard dropped', edits: [source.remove(transition.properties, position)] };
}

export function conjunctsOf(guard: ts.Expression): readonly ts.Expression[] {
  if (!ts.isCallExpression(guard) || guard.expression.getText() !== 'and') return [guard];
  const [list] = guard.arguments;
  return list !== undefined && ts.isArrayLiteralExpression(list) ? list.elements : [guard];
}

const conjunction = (guards: readonly string[]) =>
  guards.length === 1 ? (guards[0] as string) : `and([${guards.join(', ')}])`;

const negation = (guard: string) => (guard.startsWith('not(') ? guard.slice(4, -1) : `not(${guard})`);

/** Drops, doubles or swaps actions of transitions, entries and exits. */
export function* actionChanges(
  source: Source,
  object: ts.ObjectLiteralExpression,
  key: 'actions' | 'entry' | 'exit',
): Generator<Change> {
  const property = propertyOf(object, key);
  if (property === undefined) return;
  const value = property.initializer;
  const names = (ts.isArrayLiteralExpression(value) ? [...value.elements] : [value]).map((action) =>
    source.textOf(action),
  );
  const replaceBy = (actions: readonly string[]) =>
    actions.length === 0
      ? source.remove(object.properties, object.properties.indexOf(property))
      : source.replace(value, listOf(actions));
  for (const [i, name] of names.entries()) {
    yield { what: `${key} ${name} dropped`, edits: [replaceBy(names.toSpliced(i, 1))] };
    yield { what: `${key} ${name} doubled`, edits: [replaceBy(names.toSpliced(i, 0, name))] };
    const next = names[i + 1];
    if (next === undefined) continue;
    const swapped = names.with(i, next).with(i + 1, name);
    yield { what: `${key} ${name} and ${next} swapped`, edits: [replaceBy(swapped)] };
  }
}

const listOf = (actions: readonly string[]) =>
  actions.length === 1 ? (actions[0] as string) : `[${actions.join(', ')}]`;

/** Replaces the target by every other state, drops it, and adds or drops `reenter`. */
export function* targetChanges(
  source: Source,
  chart: ChartNodes,
  { state, branch }: TransitionNode,
): Generator<Change> {
  if (!ts.isObjectLiteralExpression(branch)) return;
  const target = propertyOf(branch, 'target');
  const position = branch.properties.length === 0 ? branch.getEnd() - 1 : branch.properties.pos;
  const add = (text: string) => [{ start: position, end: position, text: ` ${text}, ` }];
  if (target === undefined) {
    const own = `#${[chart.id, state.path].filter((part) => part !== '').join('.')}`;
    yield {
      what: `enters ${state.path || 'the machine'} anew`,
      edits: add(`target: '${own}', reenter: true`),
    };
    return;
  }
  const current = targetPath(target.initializer.getText(), state.path);
  for (const path of goals(chart).filter((goal) => goal !== current)) {
    const edits = [source.replace(target.initializer, `'#${chart.id}.${path}'`)];
    yield { what: `target ${current} becomes ${path}`, edits };
  }
  const reenter = propertyOf(branch, 'reenter');
  const withoutTarget = source.remove(branch.properties, branch.properties.indexOf(target));
  if (reenter === undefined) {
    yield { what: `target ${current} dropped`, edits: [withoutTarget] };
    // A transition out of its source state always exits and enters, with or without `reenter`.
    if (`${current}.`.startsWith(state.path === '' ? '' : `${state.path}.`))
      yield { what: 'reenter added', edits: add('reenter: true') };
    return;
  }
  const withoutReenter = source.remove(branch.properties, branch.properties.indexOf(reenter));
  yield { what: `target ${current} dropped`, edits: [withoutTarget, withoutReenter] };
  yield { what: 'reenter dropped', edits: [withoutReenter] };
}

/**
 * The states that can replace a target. Initial substates are omitted, because targeting one is much like
 * targeting its parent.
 */
function goals(chart: ChartNodes): readonly string[] {
  const initial = new Set(
    chart.states.map(({ path, object }) => {
      const child = propertyOf(object, 'initial')?.initializer;
      return child === undefined || path === '' ? '' : `${path}.${child.getText().slice(1, -1)}`;
    }),
  );
  return chart.states.map(({ path }) => path).filter((path) => path !== '' && !initial.has(path));
}

/** The full path of a target such as 'follower', '.hearing' or '#server.leader'. */
function targetPath(quoted: string, from: string): string {
  const target = quoted.slice(1, -1);
  if (target.startsWith('#')) return target.split('.').slice(1).join('.');
  if (target.startsWith('.')) return [from, target.slice(1)].filter((part) => part !== '').join('.');
  return [...from.split('.').slice(0, -1), target].join('.');
}
