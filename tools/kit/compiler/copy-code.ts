/** Copies code from the specification, and renames the parameters of its functions. */

import { namesIn } from '../../generate/check/guards.ts';
import type { Unsupported } from '../../generate/read-rules.ts';
import { type Identifier, Node, ts } from '../../generate/spec-source.ts';

export interface Copied {
  readonly text: string;
  /** The variables of the generated file that the code refers to. */
  readonly uses: ReadonlySet<string>;
}

/** The code for a variable or one of its fields, such as `context.holder`. */
export const reference = (text: string): Copied => ({ text, uses: new Set(/[^(. ]+/.exec(text) ?? []) });

/** Maps each parameter of a function to the code that replaces it. */
export type Replacements = ReadonlyMap<string, Copied>;

/** Returns replacement code for a whole node, or undefined to copy the node. */
export type Rewrite = (part: Node) => string | undefined;

export type Refuse = (node: Node, unsupported: Unsupported) => void;

export class Copier {
  readonly #use: (outer: Identifier) => string;
  readonly #refuse: Refuse;
  /** The functions that are being inlined, with the replacements for their parameters. */
  #inlined: ReadonlyMap<Node, Replacements> = new Map();

  /** `use` returns the new name for an identifier that is declared at the top level of a file. */
  constructor(use: (outer: Identifier) => string, refuse: Refuse) {
    this.#use = use;
    this.#refuse = refuse;
  }

  /** Replaces the parameters of the function `inlined` in all code that `run` copies. */
  inside<Result>(inlined: Node, names: Replacements, run: () => Result): Result {
    const before = this.#inlined;
    this.#inlined = new Map(before).set(inlined, names);
    const result = run();
    this.#inlined = before;
    return result;
  }

  copy(root: Node, rewrite?: Rewrite): Copied {
    const uses = new Set<string>();
    const start = root.getStart();
    const source = root.getSourceFile().getFullText();
    let text = '';
    let end = start;
    const visit = (node: Node): void => {
      if (locations.test(node.getText()))
        this.#refuse(node, {
          problem: `'${node.getText()}' would refer to the compiled file, which is in another folder.`,
          fix: 'Move this code to a module of its own that does not use XState, and import it from there.',
        });
      const instead = rewrite?.(node) ?? this.#renamed(node, root, uses) ?? this.#escaped(node, root);
      if (instead === undefined) node.forEachChild(visit);
      else {
        text += source.slice(end, node.getStart()) + instead;
        end = node.getEnd();
      }
    };
    visit(root);
    text += source.slice(end, root.getEnd());
    return { text: isStatement(root) ? dedent(text, indentOf(root)) : onOneLine(text), uses };
  }

  /** Refuses a local variable that would hide one of `names` from the code that replaces `node`. */
  refuseHidden(node: Node, names: Iterable<string>, root = node): void {
    for (const name of names) {
      const hides = (scope: Node) =>
        declares(scope, name) && !this.#inlined.has(scope) && this.#isCopied(scope, root);
      if (node.getFirstAncestor(hides) === undefined) continue;
      const problem = `The compiled code needs the name '${name}' here, but a local variable has that name.`;
      this.#refuse(node, { problem, fix: 'Rename the local variable.' });
    }
  }

  /** True if the variables that `scope` declares exist in the generated code. */
  #isCopied(scope: Node, root: Node): boolean {
    return [scope, ...scope.getAncestors()].some((each) => each === root || this.#inlined.has(each));
  }

  /** The code for a variable that is declared outside the copied code. */
  #renamed(node: Node, root: Node, uses: Set<string>): string | undefined {
    if (!Node.isIdentifier(node) || !(node === root || isReference(node))) return undefined;
    const name = node.getText();
    const scope = scopeOf(node);
    if (scope !== undefined && !this.#isCopied(scope, root)) {
      const problem = `'${name}' is a local variable of a function that the compiled chart does not run.`;
      this.#refuse(node, { problem, fix: 'Declare it at the top level of the file.' });
    }
    const instead = scope === undefined ? reference(this.#use(node)) : this.#inlined.get(scope)?.get(name);
    if (instead === undefined) return undefined;
    // A body with statements remains a function, which has its own copy of a whole argument.
    const isOwn = (Node.isBodied(scope) || Node.isBodyable(scope)) && hasStatements(scope.getBody());
    if (scope !== undefined && isAssigned(node) && (!isOwn || /\W|^undefined$/.test(instead.text))) {
      const problem = `Assigning to the parameter '${name}' is not supported.`;
      this.#refuse(node, { problem, fix: 'Copy it to a local variable first.' });
    }
    this.refuseHidden(node, instead.uses, root);
    for (const used of instead.uses) uses.add(used);
    const isShort = Node.isShorthandPropertyAssignment(node.getParent()) && node !== root;
    return isShort && instead.text !== name ? `${name}: ${instead.text}` : instead.text;
  }

  /** Escapes the line breaks in a literal. Otherwise indenting the code would change its value. */
  #escaped(node: Node, root: Node): string | undefined {
    const isText = Node.isStringLiteral(node) || ts.isTemplateLiteralToken(node.compilerNode);
    if (!isText || !node.getText().includes('\n')) return undefined;
    // A tag such as String.raw would see the escapes. A top-level declaration is never indented.
    if (!isTagged(node))
      return node.getText().replace(/\\?\r?\n|\\./g, (found) => {
        if (!found.endsWith('\n')) return found;
        return found.startsWith('\\') ? '' : '\\n';
      });
    if (!Node.isSourceFile(root.getParent()) && !Node.isVariableDeclaration(root)) {
      const problem = 'A tagged template with several lines is not supported inside a chart.';
      this.#refuse(node, { problem, fix: 'Move it to a function at the top level of the file.' });
    }
    return undefined;
  }
}

function isTagged(text: Node): boolean {
  const around = text.getFirstAncestor(
    (each) => !Node.isTemplateSpan(each) && !Node.isTemplateExpression(each),
  );
  return Node.isTaggedTemplateExpression(around);
}

const hasStatements = (body: Node | undefined) =>
  Node.isBlock(body) && !body.getStatements().every(Node.isReturnStatement);

/** True for the target of an assignment of any form. TypeScript exports that test without declaring it. */
export const isAssigned = (node: Node): boolean =>
  Reflect.get(ts, 'isAssignmentTarget')(node.compilerNode) ||
  Node.isDeleteExpression(node.getParent()) ||
  (Node.isAsExpression(node.getParent()) && isAssigned(node.getParentOrThrow()));

/** Code whose value depends on the file in which it stands. */
const locations = /^(?:import\.meta\.(?:dirname|filename|resolve|url)|__dirname|__filename)$/;

/** False for the names of properties, and where a name is declared. */
export function isReference(identifier: Identifier): boolean {
  const parent = identifier.getParent();
  if (Node.isShorthandPropertyAssignment(parent)) return true;
  if (Node.isQualifiedName(parent)) return parent.getLeft() === identifier;
  if (Node.isBindingElement(parent) && parent.getPropertyNameNode() === identifier) return false;
  const named = parent as { getNameNode?: () => Node | undefined } | undefined;
  return named?.getNameNode?.() !== identifier;
}

/** The function, block or loop that declares a variable; undefined for a top-level name or a global. */
export function scopeOf(identifier: Node): Node | undefined {
  const name = identifier.getText();
  return identifier.getFirstAncestor((each) => declares(each, name));
}

function declares(node: Node, name: string): boolean {
  if (Node.isSourceFile(node)) return false;
  if (Node.isCatchClause(node)) return node.getVariableDeclaration()?.getName() === name;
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

export function indentOf(node: Node): string {
  const source = node.getSourceFile().getFullText();
  const line = source.slice(source.lastIndexOf('\n', node.getStart() - 1) + 1, node.getStart());
  return /^\s*/.exec(line)?.[0] ?? '';
}

function dedent(text: string, indent: string): string {
  return text
    .split('\n')
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
    .join('\n');
}
