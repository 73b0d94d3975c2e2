/** Reads the top-level declarations of spec/proof/. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImportDeclaration, Node, ObjectExpression } from 'oxc-parser';
import {
  bind,
  type Closure,
  closure,
  lookUp,
  type Meaning,
  type Scope,
  type Signature,
  value,
} from './formulas.ts';
import {
  type Code,
  constant,
  functionCode,
  identifier,
  only,
  parse,
  refuse,
  sentence,
  statedSort,
  Untranslatable,
} from './proof-syntax.ts';

/** A file may import only those before it, so the model cannot depend on its proof. */
const files = ['world', 'model', 'invariants'] as const;
const tablesByFile = { model: ['axioms', 'actions', 'guarantees'], invariants: ['invariants', 'notes'] };

export type Texts = Readonly<Record<(typeof files)[number], string>>;

export function readTexts(root: string): Texts {
  const read = (file: string) => readFileSync(join(root, 'spec/proof', `${file}.ts`), 'utf8');
  return { world: read('world'), model: read('model'), invariants: read('invariants') };
}

export class Theory {
  readonly sorts: string[] = [];
  readonly signatures: Signature[] = [];
  readonly #tables = new Map<string, ReadonlyMap<string, Closure>>();
  /** By import path. */
  readonly #scopes = new Map<string, Scope>();
  #scope: Scope = new Map();

  constructor(texts: Texts) {
    for (const file of files) {
      this.#scope = new Map();
      for (const statement of parse(`spec/proof/${file}.ts`, texts[file])) {
        const exported = statement.type === 'ExportNamedDeclaration' ? statement.declaration : null;
        if (file !== 'world') this.#declare(exported ?? statement, file);
        else if (exported) this.#declareVocabulary(exported);
      }
      this.#scopes.set(`./${file}.ts`, this.#scope);
    }
    for (const [name, { body }] of this.table('notes'))
      if (!this.table('actions').has(name) && !this.table('guarantees').has(name))
        refuse(body, `No action or guarantee is called "${name}".`);
  }

  table(name: string): ReadonlyMap<string, Closure> {
    const table = this.#tables.get(name);
    if (table === undefined) throw new Untranslatable(`spec/proof: The table \`${name}\` is missing.`);
    return table;
  }

  sortOf(node: Node): string {
    const sort = statedSort(node) ?? '';
    return sort === 'Bool' || this.sorts.includes(sort) ? sort : refuse(node, 'State a sort of world.ts.');
  }

  #bind(id: Node, meaning: Meaning): void {
    this.#scope = bind(this.#scope, id, meaning);
    if (meaning.kind === 'signature') this.signatures.push(meaning);
  }

  #signature(name: string, { parameters, returnType, body }: Code): Signature {
    const keys = parameters.map((one) => this.sortOf(one));
    return { kind: 'signature', name, keys, sort: this.sortOf(returnType ?? body) };
  }

  /** Only the types count. The solver knows nothing of the bodies. */
  #declareVocabulary(node: Node): void {
    if (node.type === 'TSTypeAliasDeclaration') this.sorts.push(identifier(node.id));
    if (node.type === 'FunctionDeclaration' && node.id)
      this.#bind(node.id, { kind: 'builtin', name: node.id.name });
    if (node.type !== 'VariableDeclaration') return;
    const { id, value: code } = constant(node);
    const name = `world.${identifier(id)}`;
    if (code.type === 'CallExpression' && identifier(code.callee) === 'range')
      this.#bind(id, { kind: 'range', name: this.sortOf(code.typeArguments?.params[0] ?? code) });
    else if (code.type === 'Literal') {
      this.signatures.push({ kind: 'signature', name, keys: [], sort: this.sortOf(id) });
      this.#bind(id, value(name, this.sortOf(id)));
    } else this.#bind(id, this.#signature(name, functionCode(code)));
  }

  #declare(node: Node, file: keyof typeof tablesByFile): void {
    if (node.type === 'ImportDeclaration') return this.#import(node);
    if (node.type === 'TSDeclareFunction' && node.id && file === 'invariants')
      return this.#bind(node.id, { kind: 'builtin', name: node.id.name });
    const { id, value: code } = constant(node);
    if (code.type === 'ObjectExpression' && tablesByFile[file].includes(identifier(id)))
      return this.#declareTable(id, code);
    if (code.type !== 'CallExpression') return this.#bind(id, closure(code, this.#scope));
    if (identifier(code.callee) !== 'variable' || lookUp(code.callee, this.#scope).kind !== 'builtin')
      refuse(code, 'Only `variable` may be called at the top level.');
    const initial = closure(only(code.arguments, code), this.#scope);
    this.#bind(id, { ...this.#signature(`${file}.${identifier(id)}`, initial), initial });
  }

  #import({ source, specifiers, importKind }: ImportDeclaration): void {
    const scope = this.#scopes.get(source.value) ?? refuse(source, 'This file may not be imported here.');
    for (const one of specifiers) {
      if (one.type !== 'ImportSpecifier' || identifier(one.imported) !== one.local.name)
        refuse(one, 'Import each name as it is.');
      if (importKind !== 'type' && one.importKind !== 'type')
        this.#scope = bind(this.#scope, one.local, lookUp(one.local, scope));
    }
  }

  #declareTable(id: Node, { properties }: ObjectExpression): void {
    const rows = new Map<string, Closure>();
    for (const row of properties) {
      if (row.type !== 'Property' || row.computed || row.kind !== 'init')
        refuse(row, 'Expected a named function.');
      const name = row.key.type === 'Identifier' ? row.key.name : sentence(row.key);
      if (rows.has(name) || name === '__proto__') refuse(row, `The name "${name}" is already in use.`);
      rows.set(name, closure(row.value, this.#scope));
    }
    if (rows.size === 0) refuse(id, 'A table must not be empty.');
    this.#bind(id, { kind: 'builtin', name: identifier(id) });
    this.#tables.set(identifier(id), rows);
  }
}
