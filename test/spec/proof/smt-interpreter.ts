/** Evaluates SMT-LIB in a finite world. It shares no code with the translator. */

export type Datum = number | boolean;
export type Operation = (...given: Datum[]) => Datum;
type Tree = string | Tree[];

const parsed = new Map<string, Tree[]>();

function parse(text: string): Tree[] {
  const known = parsed.get(text);
  if (known) return known;
  const open: Tree[][] = [[]];
  for (const token of text.replace(/^;.*/gm, '').match(/[()]|[^\s()]+/g) ?? []) {
    if (token === '(') open.push([]);
    else {
      const tree = token === ')' ? (open.pop() as Tree) : token;
      open.at(-1)?.push(tree);
    }
  }
  parsed.set(text, open[0] as Tree[]);
  return open[0] as Tree[];
}

export class Interpreter {
  readonly functions = new Map<string, Operation>([
    ['true', () => true],
    ['false', () => false],
    ['not', (a) => !a],
    ['=', (a, b) => a === b],
    ['=>', (a, b) => !a || b],
    ['ite', (condition, yes, no) => (condition ? yes : no)],
  ]);
  readonly #valuesOf: (sort: string) => Datum[];

  constructor(valuesOf: (sort: string) => Datum[]) {
    this.#valuesOf = valuesOf;
  }

  /** Takes the definitions of a script, and ignores its other commands. */
  define(script: string): void {
    for (const [command, name, keys, , body] of parse(script) as [string, string, string[][], string, Tree][])
      if (command === 'define-fun')
        this.functions.set(name, (...given) =>
          this.#value(body, Object.fromEntries(keys.map(([key], at) => [key, given[at]]))),
        );
  }

  /** Whether all assertions of a script hold. */
  satisfies(script: string): boolean {
    return parse(script).every(([command, body]) => command !== 'assert' || this.#value(body as Tree, {}));
  }

  evaluate(text: string, bound: Record<string, Datum> = {}): Datum {
    return this.#value(parse(text)[0] as Tree, bound);
  }

  #value(tree: Tree, bound: Record<string, Datum>): Datum {
    if (typeof tree === 'string') return bound[tree] ?? this.#value([tree], bound);
    const [head, ...operands] = tree as [string, ...Tree[]];
    const of = (one: Tree) => this.#value(one, bound);
    if (head === 'and') return operands.every(of);
    if (head === 'or') return operands.some(of);
    if (head !== 'forall' && head !== 'exists')
      return (this.functions.get(head) as Operation)(...operands.map(of));
    const [[first, ...others], body] = operands as [[string, string][], Tree];
    if (first === undefined) return of(body);
    const holds = (one: Datum) => this.#value([head, others, body], { ...bound, [first[0]]: one });
    return this.#valuesOf(first[1])[head === 'forall' ? 'every' : 'some'](holds);
  }
}
