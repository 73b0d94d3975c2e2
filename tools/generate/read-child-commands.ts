/**
 * Finds the commands that a parent's rule sends to its children, directly or in the functions that it calls.
 */

import type { Chart } from './chart.ts';
import {
  callsIn,
  type FunctionDeclaration,
  functionsNamedIn,
  Node,
  stringLiterals,
  type Type,
} from './spec-source.ts';

export interface CalledCommands {
  readonly opens: boolean;
  readonly closes: boolean;
  readonly expires: boolean;
  /** The types of the events. */
  readonly tells: ReadonlySet<string>;
}

const commands: ReadonlySet<string> = new Set(['open', 'close', 'tell', 'expire']);
const nothing: CalledCommands = { opens: false, closes: false, expires: false, tells: new Set() };

/** `commands` is the type of the children's commands in the parent's effects. */
export class CommandReader {
  readonly #parent: Chart;
  readonly #commands: Type;
  readonly #known = new Map<FunctionDeclaration, CalledCommands>();

  constructor(parent: Chart, commands: Type) {
    this.#parent = parent;
    this.#commands = commands;
  }

  ofRules(names: readonly string[]): CalledCommands {
    return merged(
      names.map((name) => {
        const rule = this.#parent.rules.get(name);
        return rule === undefined ? nothing : this.#ofFunction(rule.declaration);
      }),
    );
  }

  #ofFunction(declaration: FunctionDeclaration): CalledCommands {
    const known = this.#known.get(declaration);
    if (known !== undefined) return known;
    // Stops the recursion for mutually recursive functions.
    this.#known.set(declaration, nothing);
    const own = callsIn(declaration).map((call) => {
      const callee = call.getExpression();
      if (!Node.isPropertyAccessExpression(callee) || !commands.has(callee.getName())) return nothing;
      if (!this.#isCommandsObject(callee.getExpression())) return nothing;
      return commandOf(callee.getName(), call.getArguments()[1]);
    });
    const used = functionsNamedIn(declaration).filter((each) => each !== declaration);
    const found = merged([...own, ...used.map((each) => this.#ofFunction(each))]);
    this.#known.set(declaration, found);
    return found;
  }

  #isCommandsObject(node: Node): boolean {
    return node.getType().compilerType === this.#commands.compilerType;
  }
}

function commandOf(method: string, event: Node | undefined): CalledCommands {
  return {
    opens: method === 'open',
    closes: method === 'close',
    expires: method === 'expire',
    tells: new Set(method === 'tell' && event !== undefined ? typesOf(event) : []),
  };
}

/** All values of `type` that the event can have. */
function typesOf(event: Node): readonly string[] {
  const type = event.getType();
  const members = type.isUnion() ? type.getUnionTypes() : [type];
  return members.flatMap((member) => {
    const literal = member.getProperty('type')?.getTypeAtLocation(event);
    return (literal && stringLiterals(literal)) ?? [];
  });
}

function merged(all: readonly CalledCommands[]): CalledCommands {
  return {
    opens: all.some(({ opens }) => opens),
    closes: all.some(({ closes }) => closes),
    expires: all.some(({ expires }) => expires),
    tells: new Set(all.flatMap(({ tells }) => [...tells])),
  };
}
