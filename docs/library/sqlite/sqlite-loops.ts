/**
 * Adds a call of raft_step() to each loop of a statement, so that one which never ends can be refused at the
 * same row on every member. Node.js can neither interrupt SQLite nor count its instructions.
 */

import type { DatabaseSync } from 'node:sqlite';

/** A word in upper case, a literal, a sign, or a pair of parentheses with the tokens between them. */
type Token = { word: string; start: number; end: number; inner: Token[] };
/** The WITH clauses around a token, and the names of those of their tables whose definition it is in. */
type Scope = { withs: string[]; defining: string[] };
/** The tables that a SELECT, UPDATE or DELETE loops over, and its WHERE clause, which may be empty. */
type Loops = { sources: Token[][]; where: Token[]; end: number; scope: Scope; hasRightJoin: boolean };
/** A table, view, subquery or function in a FROM clause. */
type Table = { name: Token; alias: string; text: string; isFunction: boolean };

const TOKENS =
  /\s+|--[^\n]*|\/\*.*?(?:\*\/|$)|(?:'[^']*')+|(?:"[^"]*")+|(?:`[^`]*`)+|\[.*?]|[\w$\x80-\uffff]+|./gs;
const STATEMENT = /^(SELECT|VALUES|INSERT|REPLACE|UPDATE|DELETE|WITH)$/;
const CLAUSE = /^(WHERE|GROUP|HAVING|ORDER|LIMIT|UNION|INTERSECT|EXCEPT|RETURNING|;)$/;
const JOIN_KIND = /^(NATURAL|LEFT|RIGHT|FULL|OUTER|INNER|CROSS)$/;
const MARK = '/*raft_step*/';

export const quote = (name: string) => `"${name.replaceAll('"', '""')}"`;
const unquote = (word: string) => word.replace(/^["'`[]|["'`\]]$/g, '');

/** A call that also counts the bytes of these columns. A function takes at most 1,000 arguments. */
export function stepWithBytes(table: string, columns: string[]): string {
  return `raft_step(${columns.slice(0, 1000).map((name) => `octet_length(${table}.${quote(name)})`)})`;
}

/** Removes the calls from the name of a result column, or from the stored text of a view or trigger. */
export const withoutSteps = (text: string) => text.replace(/\/\*raft_step\*\/.*?\/\*raft_step\*\//gs, '');

const END: Token = { word: ';', start: 0, end: 0, inner: [] };
const first = (tokens: Token[]) => tokens[0] ?? END;
const last = (tokens: Token[]) => tokens.at(-1) ?? END;

function tokenize(text: string): Token[] {
  const open: Token[] = [{ ...END, inner: [] }];
  for (const { 0: word, index: start } of text.matchAll(TOKENS)) {
    if (/^(\s|--|\/\*)/.test(word)) continue;
    const token = { word: word.toUpperCase(), start, end: start + word.length, inner: [] };
    if (word === ')') first(open.splice(-1)).end = token.end;
    else last(open).inner.push(token);
    // The depth at which the stack overflows would differ between members.
    if (word === '(' && open.push(token) > 200) throw new Error('Refused: nest fewer than 200 parentheses.');
  }
  return first(open).inner;
}

/** Splits at commas and joins. */
function split(tokens: Token[]): Token[][] {
  let part: Token[] = [];
  const parts = [part];
  // SQLite also accepts these words as names.
  const endsWithJoinKind = () =>
    JOIN_KIND.test(last(part).word) && !/^(\.|AS)$/.test(part.at(-2)?.word ?? '.');
  for (const token of tokens) {
    while (token.word === 'JOIN' && endsWithJoinKind()) part.pop();
    if (token.word === ',' || token.word === 'JOIN') {
      part = [];
      parts.push(part);
    } else part.push(token);
  }
  return parts;
}

/** Finds the loops in these tokens and in their subqueries. SQLite has already accepted the syntax. */
function findLoops(text: string, tokens: Token[], outer: Scope): Loops[] {
  const word = (at: number) => (tokens[at] ?? END).word;
  const next = (at: number, isFound: (at: number) => boolean) => {
    while (at < tokens.length && !isFound(at)) at += 1;
    return at;
  };
  const isFrom = (at: number) => word(at) === 'FROM' && word(at - 1) !== 'DISTINCT';
  // The word also occurs in upserts, foreign keys and the heads of triggers.
  const isUpdate = (at: number) =>
    word(at) === 'UPDATE' && !/^(SET|ON|OF)$/.test(word(at + 1)) && word(at - 1) !== 'ON';
  const isClause = (at: number) =>
    CLAUSE.test(word(at)) ||
    (word(at) === 'WINDOW' && word(at + 2) === 'AS') ||
    (word(at) === 'ON' && word(at + 1) === 'CONFLICT' && /^(\(|DO)$/.test(word(at + 2)));
  const found: Loops[][] = [];
  let scope = outer;
  /** The table of an UPDATE whose FROM is still to come. */
  let target: Token[][] = [];

  /** Returns the position of the clause's last token. */
  const readWith = (at: number): number => {
    const start = at + (word(at + 1) === 'RECURSIVE' ? 2 : 1);
    // A column may have this name too.
    if (!/^(AS|\()$/.test(word(start + 1))) return at;
    const end = next(start, (at) => word(at - 1) === '(' && STATEMENT.test(word(at)));
    const clause = tokens.slice(at, end);
    scope = { ...scope, withs: [...scope.withs, text.slice(first(clause).start, last(clause).end)] };
    for (const table of split(tokens.slice(start, end))) {
      const defining = [...scope.defining, unquote(first(table).word)];
      found.push(findLoops(text, last(table).inner, { ...scope, defining }));
    }
    return end - 1;
  };
  const readSources = (at: number): void => {
    const end = next(at + 1, (at) => isClause(at) || isFrom(at));
    const list = tokens.slice(
      at + (word(at + 1) === 'OR' ? 3 : 1),
      isFrom(at) ? end : next(at, (at) => word(at) === 'SET'),
    );
    const sources = [...target, ...split(list)];
    target = isFrom(end) ? sources : [];
    const where = word(end) === 'WHERE' ? tokens.slice(end, next(end + 1, isClause)) : [];
    const hasRightJoin = /\b(RIGHT|FULL) (OUTER )?JOIN\b/.test(list.map(({ word }) => word).join(' '));
    if (!isFrom(end))
      found.push([{ sources, where, end: last(tokens.slice(at, end)).end, scope, hasRightJoin }]);
  };

  for (let at = 0; at < tokens.length; at += 1) {
    if (word(at) === ';') scope = outer;
    else if (word(at) === '(') found.push(findLoops(text, tokens[at]?.inner ?? [], scope));
    else if (word(at) === 'WITH') at = readWith(at);
    else if (isFrom(at) || isUpdate(at)) readSources(at);
  }
  return found.flat();
}

class CountedStatement {
  readonly #text: string;
  readonly #db: DatabaseSync;
  readonly #insertions: [position: number, addition: string][] = [];

  constructor(text: string, db: DatabaseSync) {
    this.#text = text;
    this.#db = db;
  }

  insert(position: number, addition: string): void {
    this.#insertions.push([position, MARK + addition + MARK]);
  }

  count({ sources, where, end, scope, hasRightJoin }: Loops): void {
    const aliases = new Set<string>();
    const steps = sources.map((source, at) => {
      const step = this.#stepOf(this.#tableOf(source, aliases), scope, sources.length > 1);
      // An outer join tests WHERE only for the rows that pass ON.
      const on = source.findIndex(({ word }) => word === 'ON');
      if (on !== -1) this.#prepend(step, source.slice(on));
      else if (at > 0 && at < sources.length - 1 && hasRightJoin)
        throw new Error('Refused: with a RIGHT or FULL JOIN, the earlier joins need ON. Add it.');
      return step;
    });
    if (where.length > 0) this.#prepend(steps.join(' AND '), where);
    else this.insert(end, ` WHERE ${steps.join(' AND ')}`);
  }

  /** Counts the bytes that a query hands to an INSERT or a new table. OFFSET keeps it from running twice. */
  countWritten(query: Token[], scope: Scope): void {
    const { start } = first(query);
    const { end } = last(query);
    const columns = this.#columns(`SELECT * FROM (${this.#text.slice(start, end)})`, scope) ?? [];
    const step = stepWithBytes('raft_rows', columns);
    // This text is not stored, and a mark would become part of the name of the last column.
    this.#insertions.push([start, ' SELECT * FROM (SELECT * FROM (']);
    this.#insertions.push([end, `) LIMIT -1 OFFSET 0) AS raft_rows WHERE ${step} `]);
  }

  toString(): string {
    const sorted = [...this.#insertions].sort(([left], [right]) => left - right);
    const pieces = sorted.map(([end, addition], at) => this.#text.slice(sorted[at - 1]?.[0], end) + addition);
    return pieces.join('') + this.#text.slice(sorted.at(-1)?.[0]);
  }

  /** The step comes first, so that it also counts the rows which the condition rejects. */
  #prepend(step: string, clause: Token[]): void {
    this.insert(first(clause).end, ` ${step} AND (`);
    this.insert(last(clause).end, ')');
  }

  /** Gives the table an alias if it has no name of its own in this clause. */
  #tableOf(source: Token[], aliases: Set<string>): Table {
    const rest = source.findIndex(({ word }) => /^(ON|USING|INDEXED|NOT)$/.test(word));
    const head = rest === -1 ? source : source.slice(0, rest);
    const nameAt = head[1]?.word === '.' ? 2 : 0;
    const name = head[nameAt] ?? END;
    const isFunction = head[nameAt + 1]?.word === '(';
    if (name.word === '(' && !STATEMENT.test(first(name.inner).word))
      throw new Error('Refused: a join in parentheses. Remove them, or make it a subquery.');
    const label = head.length > nameAt + (isFunction ? 2 : 1) ? last(head) : name;
    let alias = this.#text.slice(label.start, label.end);
    if (label === name && (name.word === '(' || aliases.has(unquote(name.word)))) {
      alias = `raft_${name.start}`;
      this.insert(last(head).end, ` AS ${alias}`);
    }
    aliases.add(unquote(label.word));
    return { name, alias, isFunction, text: this.#text.slice(first(head).start, name.end) };
  }

  /** SQLite tests a condition in the loop of the table that it names. `coalesce` names, but never reads. */
  #stepOf({ name, alias, isFunction, text }: Table, scope: Scope, isJoined: boolean): string {
    const columnsOf = (list: string) => this.#columns(`SELECT ${list} FROM ${text}`, scope);
    if (isFunction || columnsOf('_rowid_') !== null) return `coalesce(raft_step(), ${alias}._rowid_)`;
    const columns = columnsOf('*') ?? [];
    if (columns.length === 0 && isJoined)
      throw new Error(
        `Refused: cannot count the rows of ${text}. In a join, a table ` +
          'must exist, and a subquery must have a named column, and must not refer to an outer query.',
      );
    if (columns.length === 0) return 'raft_step()';
    // The values of a recursion can grow with each row.
    if (scope.defining.includes(unquote(name.word))) return stepWithBytes(alias, columns);
    const key = this.#keyOf(name, columns).map((column) => `${alias}.${quote(column)}`);
    return `coalesce(raft_step(), ${key})`;
  }

  /**
   * SQLite tests first what an index covers, and every index covers the key. Without a key, this returns all
   * columns, because SQLite replaces one by a constant that it must equal.
   */
  #keyOf(table: Token, columns: string[]): string[] {
    const rows = this.#db.prepare('SELECT name FROM pragma_table_info(?) WHERE pk').all(unquote(table.word));
    const key = columns.filter((column) => rows.some(({ name }) => name === column));
    return (key.length > 0 ? key : columns).slice(0, 999);
  }

  #columns(query: string, { withs }: Scope): string[] | null {
    const scoped = withs.reduceRight((inner, clause) => `${clause} SELECT * FROM (${inner})`, query);
    // The second text is for a subquery that uses the row of a trigger.
    for (const text of new Set([scoped, scoped.replace(/\b(NEW|OLD)\.(\w+|"[^"]*")/gi, 'NULL')])) {
      try {
        const columns = this.#db.prepare(text).columns();
        // The name of a column changes with the calls that it contains, and with the NULL from above.
        return columns.map(({ name }) => name).filter((name) => !/\b(SELECT|NULL)\b/i.test(name));
      } catch (error) {
        // Any code but SQLITE_ERROR is a fault of this member, and must not change the statement.
        if (Object(error).errcode !== 1) throw error;
      }
    }
    return null;
  }
}

/** The query of an INSERT or CREATE TABLE, and the WITH clause before the statement. */
function writtenQuery(text: string, tokens: Token[]): { query: Token[]; scope: Scope } {
  const words = tokens.map(({ word }) => word);
  const into = words.findIndex(
    (word, at) => word === 'INTO' || (word === 'TABLE' && words[at - 1] === 'CREATE'),
  );
  const start = words.findIndex((word, at) => at > into && STATEMENT.test(word));
  const isAfter = (word: string, at: number) =>
    at > start && (/^(RETURNING|;)$/.test(word) || (word === 'ON' && words[at + 1] === 'CONFLICT'));
  const query = into === -1 || start === -1 ? [] : tokens.slice(start, [...words, ';'].findIndex(isAfter));
  const verb = tokens.find(({ word }, at) => /^(INSERT|REPLACE)$/.test(word) && words[at - 1] === '(');
  const withs = words[0] === 'WITH' ? [text.slice(0, verb?.start)] : [];
  return { query: query.some(({ word }) => word === 'SELECT') ? query : [], scope: { withs, defining: [] } };
}

/** Returns a valid statement with the calls added. A view or trigger is stored with them. */
export function withSteps(text: string, db: DatabaseSync): string {
  const tokens = tokenize(text);
  const found = findLoops(text, tokens, { withs: [], defining: [] });
  const creates = tokens.find((_, at) => tokens[at - 1]?.word === 'CREATE')?.word;
  const isStored = creates === 'VIEW' || creates === 'TRIGGER';
  const { query, scope } = writtenQuery(text, isStored ? [] : tokens);
  const isOneScan = found.flatMap(({ sources }) => sources).length < 2 && !found[0]?.scope.withs.length;
  // One pass over a table ends, however large that is.
  if (isOneScan && !isStored && query.length === 0) return text;
  const statement = new CountedStatement(text, db);
  for (const loops of found) statement.count(loops);
  if (query.length > 0) statement.countWritten(query, scope);
  // Triggers that fire each other multiply, even if none has a loop.
  const body = tokens.find(({ word }, at) => word === 'BEGIN' && STATEMENT.test(tokens[at + 1]?.word ?? ''));
  if (creates === 'TRIGGER' && body !== undefined) statement.insert(body.end, ' SELECT raft_step();');
  return statement.toString();
}
