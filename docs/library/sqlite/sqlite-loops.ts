/**
 * Adds a call of raft_step() to each loop of a statement, so that one which never ends can be refused at the
 * same row on every member. Node.js can neither interrupt SQLite nor count its instructions.
 */

import type { DatabaseSync, StatementSync } from 'node:sqlite';

/** A word in upper case, a literal, a sign, or a pair of parentheses with the tokens between them. */
type Token = { word: string; start: number; end: number; inner: Token[] };
/**
 * The WITH clauses around a token, the names of those of their tables whose definition it is in, and the word
 * before its parentheses.
 */
type Scope = { withs: string[]; defining: string[]; after: string };
/** A SELECT, UPDATE or DELETE up to the end of WHERE, its tables, and whether that fills its parentheses. */
type Loops = { tokens: Token[]; sources: Token[][]; where: Token[]; scope: Scope; isWhole: boolean };
/** A table, view, subquery or function in a FROM clause. */
type Table = { name: Token; alias: string; text: string; isFunction: boolean };
/** A column of one of these. `table` is null if it is computed. */
type Column = { name: string; table: string | null };

const TOKENS =
  /\s+|--[^\n]*|\/\*.*?(?:\*\/|$)|(?:'[^']*')+|(?:"[^"]*")+|(?:`[^`]*`)+|\[.*?]|[\w$\x80-\uffff]+|./gs;
const STATEMENT = /^(SELECT|VALUES|INSERT|REPLACE|UPDATE|DELETE|WITH)$/;
const CLAUSE = /^(WHERE|GROUP|HAVING|ORDER|LIMIT|UNION|INTERSECT|EXCEPT|RETURNING|;)$/;
const JOIN_KIND = /^(NATURAL|LEFT|RIGHT|FULL|OUTER|INNER|CROSS)$/;
const ROW_OF_TRIGGER = /["`[]?\b(NEW|OLD)["`\]]?\.(\w+|"[^"]*"|`[^`]*`|\[.*?])/gi;
const JSON_AGGREGATE = /^JSONB?_GROUP_(ARRAY|OBJECT)$/;
const MARK = '/*raft_step*/';

export const quote = (name: string) => `"${name.replaceAll('"', '""')}"`;
const unquote = (word: string) => word.replace(/^["'`[]|["'`\]]$/g, '');

/** A call that also counts the bytes of these columns. A function takes at most 1,000 arguments. */
export function stepWithBytes(table: string, columns: string[]): string {
  return `raft_step(${columns.slice(0, 1000).map((name) => `octet_length(${table}.${quote(name)})`)})`;
}

/** Removes the calls from the stored text of a view or trigger. */
export const withoutSteps = (text: string) => text.replace(/\/\*raft_step\*\/.*?\/\*raft_step\*\//gs, '');

const END: Token = { word: ';', start: 0, end: 0, inner: [] };
const first = (tokens: Token[]) => tokens[0] ?? END;
const last = (tokens: Token[]) => tokens.at(-1) ?? END;
const textOf = (text: string, tokens: Token[]) => text.slice(first(tokens).start, last(tokens).end);
const wordsOf = (tokens: Token[]): string[] => tokens.flatMap(({ word, inner }) => [word, ...wordsOf(inner)]);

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

export const hasStatement = (text: string) => tokenize(text).some(({ word }) => word !== ';');

/** The arguments of each call of a JSON aggregate, without their ORDER BY. */
function findJsonAggregates(tokens: Token[]): Token[][] {
  return tokens.flatMap(({ word, inner }, at) => {
    const nested = findJsonAggregates(inner);
    if (word !== '(' || !JSON_AGGREGATE.test(unquote(tokens[at - 1]?.word ?? ''))) return nested;
    const order = inner.findIndex(({ word }) => word === 'ORDER');
    return [order === -1 ? inner : inner.slice(0, order), ...nested];
  });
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

/**
 * Finds the loops in these tokens and in their subqueries, and adds their result columns to `results`. SQLite
 * has already accepted the syntax.
 */
function findLoops(text: string, tokens: Token[], outer: Scope, results: Token[][]): Loops[] {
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
  let verbAt = 0;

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
      found.push(findLoops(text, last(table).inner, { ...scope, defining, after: 'AS' }, results));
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
    const own = tokens.slice(verbAt, end + where.length);
    if (!isFrom(end))
      found.push([{ tokens: own, sources, where, scope, isWhole: own.length === tokens.length }]);
  };
  const readResults = (at: number): void => {
    const start = at + (/^(DISTINCT|ALL)$/.test(word(at + 1)) ? 2 : 1);
    const end = next(start, (at) => isClause(at) || isFrom(at));
    results.push(...split(tokens.slice(start, end)));
  };

  for (let at = 0; at < tokens.length; at += 1) {
    const { inner } = tokens[at] ?? END;
    if (/^(SELECT|UPDATE|DELETE)$/.test(word(at))) verbAt = at;
    if (word(at) === ';') scope = outer;
    else if (word(at) === '(') found.push(findLoops(text, inner, { ...scope, after: word(at - 1) }, results));
    else if (word(at) === 'WITH') at = readWith(at);
    else if (word(at) === 'SELECT' || word(at) === 'RETURNING') readResults(at);
    else if (isFrom(at) || isUpdate(at)) readSources(at);
  }
  return found.flat();
}

class CountedStatement {
  readonly #text: string;
  readonly #db: DatabaseSync;
  /** Whether it creates a view or trigger. */
  readonly #isStored: boolean;
  readonly #insertions: [position: number, addition: string][] = [];

  constructor(text: string, db: DatabaseSync, isStored: boolean) {
    this.#text = text;
    this.#db = db;
    this.#isStored = isStored;
  }

  insert(position: number, addition: string): void {
    this.#insertions.push([position, MARK + addition + MARK]);
  }

  count(loops: Loops): void {
    const { tokens, sources, where } = loops;
    if (this.#isIndexLookup(loops)) return;
    const hasRightJoin = /\b(RIGHT|FULL) (OUTER )?JOIN\b/.test(tokens.map(({ word }) => word).join(' '));
    const aliases = new Set<string>();
    const steps = sources.map((source, at) => {
      const step = this.#stepOf(this.#tableOf(source, aliases), loops);
      const isLeftJoin = /^(LEFT|OUTER)$/.test(tokens[tokens.indexOf(first(source)) - 2]?.word ?? '');
      // An outer join tests WHERE only for the rows that pass ON.
      const on = source.findIndex(({ word }) => word === 'ON');
      if (on !== -1 && (isLeftJoin || hasRightJoin)) this.#prepend(step, source.slice(on));
      else if (at > 0 && at < sources.length - 1 && hasRightJoin)
        throw new Error('Refused: with a RIGHT or FULL JOIN, the earlier joins need ON. Add it.');
      return step;
    });
    if (where.length > 0) this.#prepend(steps.join(' AND '), where);
    else this.insert(last(tokens).end, ` WHERE ${steps.join(' AND ')}`);
  }

  /**
   * Counts the bytes that a JSON aggregate collects. It ignores the limit on lengths, and at 2 GB SQLite
   * would report that it is out of memory, which stops every member. The value passes through as JSON text.
   */
  countJson(parameters: Token[]): void {
    // As text, 1 and 1.0 would be distinct, and a collation would be lost.
    if (first(parameters).word === 'DISTINCT')
      throw new Error('Refused: DISTINCT in a JSON aggregate. Use SELECT DISTINCT in a subquery.');
    const all = first(parameters).word === 'ALL' ? parameters.slice(1) : parameters;
    const comma = all.findIndex(({ word }) => word === ',');
    if (comma !== -1) this.#wrap('raft_json(', all.slice(0, comma), ')');
    this.#wrap('json(raft_json(json_quote(', all.slice(comma + 1), ')))');
  }

  /** Keeps the name of a result column with additions. Without an alias, its text would be its name. */
  keepName(column: Token[]): void {
    if (!wordsOf(column).includes('FROM') && findJsonAggregates(column).length === 0) return;
    const name = textOf(this.#text, column);
    const hasAlias = /syntax error$/.test(String(tryToPrepare(this.#db, `SELECT ${name} AS second_alias`)));
    if (!hasAlias) this.insert(last(column).end, ` AS ${quote(name)}`);
  }

  toString(): string {
    const sorted = [...this.#insertions].sort(([left], [right]) => left - right);
    const pieces = sorted.map(([end, addition], at) => this.#text.slice(sorted[at - 1]?.[0], end) + addition);
    return pieces.join('') + this.#text.slice(sorted.at(-1)?.[0]);
  }

  #wrap(before: string, tokens: Token[], after: string): void {
    this.insert(first(tokens).start, before);
    this.insert(last(tokens).end, after);
  }

  /** The step comes first, so that it also counts the rows which the condition rejects. */
  #prepend(step: string, clause: Token[]): void {
    this.insert(first(clause).end, ` ${step} AND (`);
    this.insert(last(clause).end, ')');
  }

  /** Gives the table an alias if it has no name of its own in this clause. */
  #tableOf(source: Token[], aliases: Set<string>): Table {
    const head = headOf(source);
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

  /** Whether this is the subquery of an IN that SQLite answers from an index. A WHERE would prevent that. */
  #isIndexLookup({ tokens, sources, where, scope, isWhole }: Loops): boolean {
    if (scope.after !== 'IN' || !isWhole || where.length > 0 || sources.length > 1) return false;
    const query = inScope(`SELECT 1 IN (${textOf(this.#text, tokens)})`, scope);
    const plan = tryToPrepare(this.#db, `EXPLAIN QUERY PLAN ${query}`);
    const details = plan instanceof Error ? [] : plan.all().map(({ detail }) => String(detail));
    return details.some((detail) => detail.endsWith('FOR IN-OPERATOR')) && !/SUBQUERY/.test(`${details}`);
  }

  /**
   * SQLite tests a condition in the loop of the table that it names, or else in the outermost loop. A view or
   * trigger depends on what its steps name, so those name as little as they can.
   */
  #stepOf({ name, alias, isFunction, text }: Table, loops: Loops): string {
    const { sources, scope } = loops;
    const columnsOf = (list: string) => this.#columns(`SELECT ${list} FROM ${text}`, scope);
    const isJoined = sources.length > 1;
    const isRecursive = scope.defining.includes(unquote(name.word));
    // `coalesce` names a column, but never reads it.
    if (isFunction) return `coalesce(raft_step(), ${alias}."_rowid_")`;
    if (columnsOf('_rowid_') !== null) return `raft_row(${alias}."_rowid_")`;
    const found = columnsOf('*') ?? [];
    const all = found.map(({ name }) => name);
    if (all.length === 0 && (isJoined || isRecursive))
      throw new Error(
        `Refused: cannot count the rows of ${text}. In a join or recursion, a table ` +
          'must exist, and a subquery must have a named column, and must not refer to an outer query.',
      );
    // SQLite computes only the columns that are named, so naming others could cause errors and work.
    const columns = isRecursive && !this.#isStored ? all : neededColumns(loops, alias, found);
    // The values of a recursion can grow with each row.
    if (isRecursive) return stepWithBytes(alias, columns);
    // SQLite tests first what an index covers, and every index covers the key.
    const keys = this.#db.prepare('SELECT name FROM pragma_table_info(?) WHERE pk').all(unquote(name.word));
    const key = all.filter((column) => keys.some(({ name }) => name === column));
    if (key.length === 0 && !isJoined) return 'raft_step()';
    const list = (key.length > 0 ? key : columns).slice(0, 999);
    return `coalesce(raft_step(), ${list.map((column) => `${alias}.${quote(column)}`)})`;
  }

  #columns(query: string, scope: Scope): Column[] | null {
    const scoped = inScope(query, scope);
    // The second text is for a subquery that uses the row of a trigger.
    for (const text of new Set([scoped, scoped.replace(ROW_OF_TRIGGER, 'NULL')])) {
      const statement = tryToPrepare(this.#db, text);
      if (statement instanceof Error) continue;
      // A name changes with the NULL from above, and the suffix of a duplicate may be random.
      return statement.columns().filter(({ name }) => !/\bNULL\b|:\d+$/i.test(name));
    }
    return null;
  }
}

function tryToPrepare(db: DatabaseSync, text: string): StatementSync | Error {
  try {
    return db.prepare(text);
  } catch (error) {
    // Any code but SQLITE_ERROR is a fault of this member, and must not change the statement.
    if (Object(error).errcode !== 1) throw error;
    return new Error(Object(error).message);
  }
}

/** A table and its alias, without the condition of its join. */
function headOf(source: Token[]): Token[] {
  const rest = source.findIndex(({ word }) => /^(ON|USING|INDEXED|NOT)$/.test(word));
  return rest === -1 ? source : source.slice(0, rest);
}

const inScope = (query: string, { withs }: Scope) =>
  withs.reduceRight((inner, clause) => `${clause} SELECT * FROM (${inner})`, query);

/** Like SQLite's parser, this drops parentheses, and turns an IN with one value into an equality. */
function parsedWordsOf(tokens: Token[]): string[] {
  const isOneValue = (list?: Token) =>
    list?.word === '(' && !list.inner.some(({ word }) => word === ',' || STATEMENT.test(word));
  return tokens.flatMap(({ word, inner }, at) => {
    if (word === '(') return parsedWordsOf(inner);
    return word === 'IN' && isOneValue(tokens[at + 1]) ? '=' : word;
  });
}

/**
 * The columns that a step names: those that its query names anyway. One more is needed if all of them
 * may be constant, because SQLite would test such a step outside the loop.
 */
function neededColumns({ tokens, sources }: Loops, alias: string, columns: Column[]): string[] {
  // The name and alias of a table are no columns, and a subquery has its own.
  const heads = sources.flatMap((source) =>
    headOf(source).filter(({ word }, at) => at === 0 || word !== '('),
  );
  const words = parsedWordsOf(tokens.filter((token) => !heads.includes(token)));
  const table = unquote(alias.toUpperCase());
  const isOwn = (at: number) =>
    words[at + 1] !== '.' && (words[at - 1] !== '.' || unquote(words[at - 2] ?? '') === table);
  const uses = ({ name }: Column) =>
    [...words.entries()].flatMap(([at, word]) =>
      unquote(word) === name.toUpperCase() && isOwn(at) ? at : [],
    );
  // SQLite passes a constant on through equalities, also from a view and through USING or NATURAL.
  const joinedBy = wordsOf(tokens.filter((_, at) => tokens[at - 1]?.word === 'USING')).map(unquote);
  const isEquated = (at: number) =>
    [words[at + 1], words[words[at - 1] === '.' ? at - 3 : at - 1]].includes('=');
  const varies = (column: Column) =>
    column.table !== null && !joinedBy.includes(column.name.toUpperCase()) && !uses(column).some(isEquated);
  const named = columns.filter((column) => uses(column).length > 0);
  const more = columns.find(varies);
  const isUnknown = more === undefined || tokens.some(({ word }) => word === 'NATURAL');
  const needed = isUnknown ? columns : named.some(varies) ? named : [...named, more];
  return needed.map(({ name }) => name);
}

/**
 * For an INSERT or CREATE TABLE that selects from tables, returns a query that counts the bytes of its rows.
 * A subquery in the statement itself would convert values, and a trigger would fire only after SQLite has
 * written all rows to a temporary file.
 */
export function dryRunOf(text: string, db: DatabaseSync): string | null {
  const tokens = tokenize(text).filter(({ word }) => word !== ';');
  const words = tokens.map(({ word }) => word);
  const head = words[0] === 'CREATE' ? words.indexOf('TABLE') : words.indexOf('INTO');
  const start = words.findIndex((word, at) => at > head + 1 && /^(SELECT|VALUES|WITH)$/.test(word));
  const isAfter = (word: string, at: number) =>
    at > start &&
    (/^(RETURNING|;)$/.test(word) || /^ON CONFLICT (\(|DO)$/.test(words.slice(at, at + 3).join(' ')));
  const query = tokens.slice(start, [...words, ';'].findIndex(isAfter));
  if (head === -1 || start === -1 || !query.some(({ word }) => word === 'FROM')) return null;
  // With IF NOT EXISTS, the query of a table that exists does not run.
  const created = words[head + 2] === 'NOT' ? textOf(text, tokens.slice(head + 4, start - 1)) : '';
  if (!(tryToPrepare(db, `SELECT 1 FROM ${created}`) instanceof Error)) return null;
  const verb = tokens.find(({ word }, at) => /^(INSERT|REPLACE)$/.test(word) && words[at - 1] === '(');
  const withClause = words[0] === 'WITH' ? text.slice(0, verb?.start) : '';
  const rows = `${withClause} SELECT * FROM (${textOf(text, query)})`;
  const columns = db
    .prepare(rows)
    .columns()
    .map((_, at) => `c${at}`);
  // The last parameter lets it take all values of the statement, also those of an upsert or of RETURNING.
  const numbers = wordsOf(tokens).flatMap((word, at, all) => (word === '?' ? Number(all[at + 1]) || 0 : []));
  const lastNumber = numbers.reduce(
    (largest, number) => (number > 0 ? Math.max(largest, number) : largest + 1),
    0,
  );
  return `WITH raft_rows (${columns}) AS (${rows})
    SELECT count(${stepWithBytes('raft_rows', columns)}), ?${lastNumber || 1} IS NULL FROM raft_rows`;
}

/** Returns a valid statement with the calls added. A view or trigger is stored with them. */
export function withSteps(text: string, db: DatabaseSync): string {
  const tokens = tokenize(text);
  const creates = tokens.find((_, at) => tokens[at - 1]?.word === 'CREATE')?.word;
  // The arguments of a module are not SQL.
  if (creates === 'VIRTUAL') return text;
  const isStored = creates === 'VIEW' || creates === 'TRIGGER';
  const results: Token[][] = [];
  const found = findLoops(text, tokens, { withs: [], defining: [], after: '' }, results);
  const isOneScan = found.flatMap(({ sources }) => sources).length < 2 && !found[0]?.scope.withs.length;
  const aggregates = findJsonAggregates(tokens);
  // One pass over a table ends, however large that is.
  if (isOneScan && !isStored && aggregates.length === 0) return text;
  const statement = new CountedStatement(text, db, isStored);
  for (const parameters of aggregates) statement.countJson(parameters);
  for (const loops of found) statement.count(loops);
  for (const column of results) statement.keepName(column);
  // Triggers that fire each other multiply, even if none has a loop.
  const body = tokens.find(({ word }, at) => word === 'BEGIN' && STATEMENT.test(tokens[at + 1]?.word ?? ''));
  if (creates === 'TRIGGER' && body !== undefined) statement.insert(body.end, ' SELECT raft_step();');
  return statement.toString();
}
