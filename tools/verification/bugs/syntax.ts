/**
 * Syntax trees and text edits. The other files in this folder use the TypeScript compiler only through this
 * module.
 */

import { ts } from 'ts-morph';

export { ts };

/** Replaces the text from `start` up to, but not including, `end`. */
export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export class Source {
  readonly path: string;
  readonly text: string;
  readonly tree: ts.SourceFile;

  constructor(path: string, text: string) {
    this.path = path;
    this.text = text;
    this.tree = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  }

  /** The 1-based line number of an offset in the text. */
  lineOf(position: number): number {
    return this.tree.getLineAndCharacterOfPosition(position).line + 1;
  }

  textOf(node: ts.Node): string {
    return this.text.slice(node.getStart(this.tree), node.getEnd());
  }

  /** Removes an item with its comma. The next item keeps its comment. */
  remove(list: ts.NodeArray<ts.Node>, position: number): Edit {
    const node = list[position] as ts.Node;
    const [before, next] = [list[position - 1], list[position + 1]];
    if (next !== undefined) return { start: node.getFullStart(), end: next.getFullStart(), text: '' };
    if (before !== undefined) return { start: before.getEnd(), end: node.getEnd(), text: '' };
    return { start: node.getFullStart(), end: list.end, text: '' };
  }

  with(edits: readonly Edit[]): string {
    const backwards = [...edits].sort((one, other) => other.start - one.start);
    return backwards.reduce(
      (all, { start, end, text }) => all.slice(0, start) + text + all.slice(end),
      this.text,
    );
  }
}

/** The node and all nodes below it, in the order of the text. */
export function nodesIn(root: ts.Node): readonly ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    ts.forEachChild(node, visit);
  };
  visit(root);
  return nodes;
}

/** Shortens a string to one line of at most 60 characters. */
export function snippet(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  return line.length <= 60 ? line : `${line.slice(0, 57)}…`;
}
