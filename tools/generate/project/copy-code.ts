/** Copies code from the specification, and renames the parameters of its functions. */

import { namesIn } from '../check/guards.ts';
import { type Identifier, Node } from '../source.ts';

export interface Copied {
  readonly text: string;
  /** The replaced names that the copied code refers to. */
  readonly uses: ReadonlySet<string>;
}

/** Maps each name to the code that replaces it. */
export type Replacements = ReadonlyMap<string, string>;

export class Copier {
  readonly #use: (outer: Identifier) => string;
  /** The replacements for the parameters of the function that encloses the copied code. */
  #around: Replacements = new Map();

  /** `use` returns the new name for an identifier that is declared outside the copied code. */
  constructor(use: (outer: Identifier) => string) {
    this.#use = use;
  }

  /** Makes the names of an enclosing function available to the code that `run` copies. */
  inside<Result>(names: Replacements, run: () => Result): Result {
    const before = this.#around;
    this.#around = new Map([...before, ...names]);
    const result = run();
    this.#around = before;
    return result;
  }

  /** `rewrite` returns replacement code for a whole node, or undefined to copy the node. */
  copy(
    node: Node,
    replaced: Replacements,
    rewrite: (part: Node) => string | undefined = () => undefined,
  ): Copied {
    const uses = new Set<string>();
    const start = node.getStart();
    const source = node.getSourceFile().getFullText();
    let text = '';
    let end = start;
    for (const { at, length, instead } of this.#editsIn(node, { replaced, uses, rewrite })) {
      text += source.slice(end, at) + instead;
      end = at + length;
    }
    text += source.slice(end, node.getEnd());
    return { text: isStatement(node) ? dedent(text, indentOf(source, start)) : onOneLine(text), uses };
  }

  /** In source order. */
  #editsIn(root: Node, { replaced, uses, rewrite }: Changes): readonly Edit[] {
    const edits: Edit[] = [];
    const visit = (node: Node): boolean => {
      const rewritten = rewrite(node);
      if (rewritten !== undefined)
        edits.push({ at: node.getStart(), length: node.getWidth(), instead: rewritten });
      else if (Node.isIdentifier(node) && isReference(node) && !isShadowed(node, root)) {
        const name = node.getText();
        const replacement = replaced.get(name) ?? this.#around.get(name);
        if (replacement !== undefined) uses.add(name);
        const instead = replacement ?? this.#use(node);
        const isShort = Node.isShorthandPropertyAssignment(node.getParent());
        if (instead !== name)
          edits.push({
            at: node.getStart(),
            length: name.length,
            instead: isShort ? `${name}: ${instead}` : instead,
          });
      }
      return rewritten === undefined;
    };
    if (visit(root)) root.forEachDescendant((each, traversal) => void (visit(each) || traversal.skip()));
    return edits;
  }
}

interface Changes {
  readonly replaced: Replacements;
  readonly uses: Set<string>;
  readonly rewrite: (part: Node) => string | undefined;
}

interface Edit {
  readonly at: number;
  readonly length: number;
  readonly instead: string;
}

/** False for the names of properties, and where a name is declared. */
function isReference(identifier: Identifier): boolean {
  const parent = identifier.getParent();
  if (Node.isShorthandPropertyAssignment(parent)) return true;
  if (Node.isQualifiedName(parent)) return parent.getLeft() === identifier;
  if (Node.isBindingElement(parent) && parent.getPropertyNameNode() === identifier) return false;
  const named = parent as { getNameNode?: () => Node | undefined } | undefined;
  return named?.getNameNode?.() !== identifier;
}

/** True if the copied code itself declares this name. */
function isShadowed(identifier: Identifier, root: Node): boolean {
  const name = identifier.getText();
  if (identifier === root) return false;
  for (let at: Node | undefined = identifier.getParent(); at !== undefined; at = at.getParent()) {
    if (declares(at, name)) return true;
    if (at === root) return false;
  }
  return false;
}

function declares(node: Node, name: string): boolean {
  if (Node.isTypeParametered(node) && node.getTypeParameters().some((each) => each.getName() === name))
    return true;
  if (Node.isParametered(node))
    return node.getParameters().some((each) => namesIn(each.getNameNode()).has(name));
  if (Node.isStatemented(node)) {
    const variables = node.getVariableDeclarations().some((each) => namesIn(each.getNameNode()).has(name));
    return variables || node.getFunction(name) !== undefined;
  }
  if (Node.isForOfStatement(node) || Node.isForStatement(node) || Node.isForInStatement(node)) {
    const start = node.getInitializer();
    const list = Node.isVariableDeclarationList(start) ? start.getDeclarations() : [];
    return list.some((each) => namesIn(each.getNameNode()).has(name));
  }
  return false;
}

/**
 * True if the code must keep its line breaks, because it contains statements, type members, comments or
 * template literals.
 */
function isStatement(node: Node): boolean {
  const isBlock = (each: Node) =>
    Node.isBlock(each) ||
    Node.isClassDeclaration(each) ||
    (Node.isTypeElementMembered(each) && each.getText().includes('\n'));
  const hasBlock =
    isBlock(node) || node.forEachDescendant((each) => (isBlock(each) ? true : undefined)) === true;
  return hasBlock || /\/\/|\/\*|`/.test(node.getText());
}

/** Joins a multi-line expression into one line, because it may fit on one in the generated code. */
export function onOneLine(text: string): string {
  return text.replace(/,?\s*\n\s*/g, (found, at: number) => {
    const before = text.charAt(at - 1);
    const after = text.charAt(at + found.length);
    const isEnd = ')]}'.includes(after);
    const comma = found.startsWith(',') && !isEnd ? ',' : '';
    const isTight = '([.'.includes(before) || ')].'.includes(after);
    return isTight && comma === '' ? '' : `${comma} `;
  });
}

function indentOf(source: string, at: number): string {
  const line = source.slice(source.lastIndexOf('\n', at - 1) + 1, at);
  return /^\s*/.exec(line)?.[0] ?? '';
}

function dedent(text: string, indent: string): string {
  return text
    .split('\n')
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
    .join('\n');
}
