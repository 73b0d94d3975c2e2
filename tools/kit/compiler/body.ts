/** The statements of a generated function, and the free variables that they use. */

import { replacePassed } from './code-text.ts';
import { layOut } from './layout.ts';

/** The values that generated functions pass to each other, in parameter order. */
export const LOCALS = ['context', 'event', 'effects', 'raised', 'isActive'] as const;
export type Local = (typeof LOCALS)[number];

interface Statement {
  readonly text: string;
  readonly depth: number;
}

export class Body {
  statements: readonly Statement[] = [];
  readonly uses = new Set<string>();

  add(text: string, uses: Iterable<string> = [], depth = 0): void {
    this.statements = [...this.statements, { text, depth }];
    for (const name of uses) this.uses.add(name);
  }

  /** Adds the statements of another body. */
  include(other: Body, depth = 0): void {
    for (const statement of other.statements) this.add(statement.text, [], statement.depth + depth);
    for (const name of other.uses) this.uses.add(name);
  }

  /**
   * Casts `event` to `type` wherever it is passed as an argument. Entry and exit functions need this for
   * XState's done and error events, because they are typed for the chart's own events only.
   */
  castEvent(type: string): void {
    const cast = `event as unknown as ${type}`;
    this.statements = this.statements.map(({ text, depth }) => ({
      text: replacePassed('event', text, cast),
      depth,
    }));
  }

  /** True if a statement replaces the context. */
  get changesContext(): boolean {
    return this.statements.some(({ text }) => text.startsWith('context = '));
  }

  /** Appends a `return` of the context. If the last statement assigns the context, the two are merged. */
  returnContext(wrap: (context: string) => string = (context) => context, depth = 0): void {
    const last = this.statements.at(-1);
    const [, value] = /^context = (.*);$/s.exec(last?.text ?? '') ?? [];
    if (last?.depth === depth && value !== undefined) {
      this.statements = this.statements.slice(0, -1);
      this.add(`return ${wrap(value)};`, [], depth);
    } else this.add(`return ${wrap('context')};`, ['context'], depth);
  }

  lines(depth: number): readonly string[] {
    return this.statements.flatMap((each) => layOut(each.text, each.depth + depth));
  }
}

/** What a caller needs to know about a generated function. */
export interface Callee {
  readonly name: string;
  /** The values that the function takes, in parameter order. */
  readonly locals: readonly Local[];
  /** True if the function returns the new context. */
  readonly changesContext: boolean;
}

export function localsIn({ uses }: Pick<Body, 'uses'>): readonly Local[] {
  return LOCALS.filter((local) => uses.has(local));
}

/** Adds a call, and takes the new context from its result. */
export function addCall(body: Body, { name, locals, changesContext }: Callee): void {
  const call = `${name}(${locals.join(', ')});`;
  body.add(changesContext ? `context = ${call}` : call, locals);
}

/** The items of a list of parameters or arguments, without empty ones. */
export const list = (...items: readonly string[]) => items.filter((item) => item !== '').join(', ');
