/**
 * Reads EDN, Clojure's notation for data.
 *
 * An atom is represented by its canonical string: `3`, `"a"`, `:x`, `nil`. Two atoms are equal in Clojure if
 * and only if their strings are equal. So the keyword `:a`, the string `"a"` and the symbol `a` are
 * different.
 */
import { characterText, numberText, stringText } from './edn-atoms.ts';

export type Edn = string | EdnCollection;

export interface EdnCollection {
  /** A list equals a vector with the same items in Clojure, so both have the kind `list`. */
  readonly kind: 'list' | 'set' | 'map' | 'tagged';
  /** A map has alternating keys and values, and a tagged value has one item. */
  readonly items: readonly Edn[];
  /** The tag without `#`. Empty unless the kind is `tagged`. */
  readonly tag: string;
}

/** The text is not EDN. */
export class EdnError extends SyntaxError {
  /** The zero-based offset in the input. */
  readonly at: number;

  constructor(at: number, fact: string) {
    super(fact);
    this.at = at;
  }
}

/**
 * The reader is recursive, so deeper nesting could overflow the stack. Histories are never nested this
 * deeply.
 */
const MAX_DEPTH = 100;

const [QUOTE, HASH, SEMICOLON, BACKSLASH, CARET] = [0x22, 0x23, 0x3b, 0x5c, 0x5e];
const [ROUND, SQUARE, CURLY] = [0x28, 0x5b, 0x7b];
const [ROUND_END, SQUARE_END, CURLY_END] = [0x29, 0x5d, 0x7d];

/** The characters that end a token, by their code: 1 for whitespace, 2 for a delimiter. */
const tokenEnds = new Uint8Array(128);
for (const blank of '\t\n\v\f\r \x1c\x1d\x1e\x1f,') tokenEnds[blank.charCodeAt(0)] = 1;
for (const delimiter of '";^()[]{}\\') tokenEnds[delimiter.charCodeAt(0)] = 2;

const isWideBlank = (code: number) => code > 127 && /\s/.test(String.fromCharCode(code));
const isBlank = (code: number) => (code < 128 ? tokenEnds[code] === 1 : isWideBlank(code));

export class EdnReader {
  readonly #text: string;
  #at: number;
  #depth = 0;
  #entered: { readonly start: number; readonly close: number } | undefined;

  constructor(text: string, at = 0) {
    this.#text = text;
    this.#at = at;
  }

  /** The position of the next value, or of the end of the text. */
  peek(): number {
    this.#skipBlanks();
    return this.#at;
  }

  /** Reads the next value. Returns undefined at the end of the text. Throws EdnError. */
  next(): Edn | undefined {
    return this.peek() < this.#text.length ? this.#value() : undefined;
  }

  /**
   * Enters a list or vector, so that {@link next} reads its items. Returns false if the next value is
   * neither.
   */
  enterList(): boolean {
    const code = this.#text.charCodeAt(this.peek());
    if (code !== SQUARE && code !== ROUND) return false;
    this.#entered = { start: this.#at, close: code === SQUARE ? SQUARE_END : ROUND_END };
    this.#at += 1;
    return true;
  }

  /** Leaves the list after its last item. Returns false if there are more items. */
  leaveList(): boolean {
    if (this.#entered === undefined) return false;
    const { start, close } = this.#entered;
    if (this.peek() >= this.#text.length) throw new EdnError(start, `the ${this.#text[start]} is not closed`);
    if (this.#text.charCodeAt(this.#at) !== close) return false;
    this.#at += 1;
    this.#entered = undefined;
    return true;
  }

  /** Skips whitespace, comments, and values after `#_`, which are discarded. */
  #skipBlanks(): void {
    const text = this.#text;
    for (;;) {
      const code = text.charCodeAt(this.#at);
      if (isBlank(code)) this.#at += 1;
      else if (code === SEMICOLON) this.#skipLine();
      else if (code !== HASH) return;
      else if (text[this.#at + 1] === '!') this.#skipLine();
      else if (text[this.#at + 1] === '_') this.#discard();
      else return;
    }
  }

  #skipLine(): void {
    const end = this.#text.indexOf('\n', this.#at);
    this.#at = end < 0 ? this.#text.length : end + 1;
  }

  #discard(): void {
    const start = this.#at;
    this.#at += 2;
    this.#following(start, '#_');
  }

  #enter(start: number): void {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw new EdnError(start, `it is nested more than ${MAX_DEPTH} deep`);
  }

  /** Reads a value. The position must be at its first character. */
  #value(): Edn {
    const code = this.#text.charCodeAt(this.#at);
    if (code === QUOTE) return this.#string();
    if (code === CURLY) return this.#map();
    if (code === SQUARE) return this.#collection('list', 1, SQUARE_END);
    if (code === ROUND) return this.#collection('list', 1, ROUND_END);
    if (code === HASH) return this.#dispatch();
    if (code === BACKSLASH) return this.#character();
    if (code === CARET) return this.#afterMetadata();
    const start = this.#at;
    const token = this.#token();
    if (token === '') throw new EdnError(start, `"${this.#text[start]}" has no opening bracket`);
    const first = token.charCodeAt(0);
    const second = token.charCodeAt(1);
    const isSigned = (first === 0x2b || first === 0x2d) && second >= 0x30 && second <= 0x39;
    if ((first < 0x30 || first > 0x39) && !isSigned) return token;
    const number = numberText(token);
    if (number === undefined) throw new EdnError(start, `"${token}" is not a number`);
    return number;
  }

  /** The text up to the next whitespace or delimiter. It may be empty. */
  #token(): string {
    const text = this.#text;
    const start = this.#at;
    let at = start;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code < 128 ? tokenEnds[code] !== 0 : isWideBlank(code)) break;
    }
    this.#at = at;
    return text.slice(start, at);
  }

  #string(): string {
    const text = this.#text;
    const start = this.#at;
    let at = start + 1;
    let isPlain = true;
    for (;;) {
      const code = text.charCodeAt(at);
      if (code === QUOTE) break;
      if (at >= text.length) throw new EdnError(start, 'a string is not closed');
      if (code < 0x20 || code === BACKSLASH) isPlain = false;
      at += code === BACKSLASH ? 2 : 1;
    }
    this.#at = at + 1;
    const whole = text.slice(start, at + 1);
    if (isPlain) return whole;
    const canonical = stringText(whole.slice(1, -1));
    if (canonical === undefined) throw new EdnError(start, 'a string has an invalid escape sequence');
    return canonical;
  }

  #character(): string {
    const start = this.#at;
    this.#at += 2;
    const canonical = characterText(this.#text.slice(start + 1, start + 2) + this.#token());
    if (canonical === undefined) throw new EdnError(start, 'a \\ is not followed by a character');
    return canonical;
  }

  /** Reads `^{:line 3} value` as `value`, because metadata does not change a value. */
  #afterMetadata(): Edn {
    const start = this.#at;
    this.#at += 1;
    this.#following(start, '^');
    return this.#following(start, '^');
  }

  #following(start: number, what: string): Edn {
    this.#enter(start);
    this.#skipBlanks();
    if (this.#at >= this.#text.length) throw new EdnError(start, `${what} is not followed by a value`);
    const value = this.#value();
    this.#depth -= 1;
    return value;
  }

  #collection(kind: 'list' | 'set' | 'map', openLength: number, close: number): EdnCollection {
    const start = this.#at;
    this.#at += openLength;
    this.#enter(start);
    const items: Edn[] = [];
    for (;;) {
      this.#skipBlanks();
      if (this.#at >= this.#text.length) {
        throw new EdnError(start, `the ${this.#text.slice(start, start + openLength)} is not closed`);
      }
      if (this.#text.charCodeAt(this.#at) === close) break;
      items.push(this.#value());
    }
    this.#at += 1;
    this.#depth -= 1;
    return { kind, items, tag: '' };
  }

  #map(): EdnCollection {
    const start = this.#at;
    const map = this.#collection('map', 1, CURLY_END);
    if (map.items.length % 2 === 0) return map;
    throw new EdnError(start, 'a map has a key without a value');
  }

  /** Reads a value that begins with `#`: a set, a tagged value or a map with a namespace. */
  #dispatch(): Edn {
    const start = this.#at;
    const next = this.#text[start + 1] ?? '';
    if (next === '{') return this.#collection('set', 2, CURLY_END);
    this.#at += 1;
    const tag = this.#token();
    if (/^#-?\w+$/.test(tag)) return `#${tag}`;
    if (tag.startsWith(':')) return qualified(this.#following(start, `#${tag}`), tag);
    if (next === '<') throw new EdnError(start, '#<…> is the printed form of a Java object, not a value');
    if (!/^\p{L}/u.test(tag)) throw new EdnError(start, `#${tag || next} is not a valid tag`);
    return { kind: 'tagged', items: [this.#following(start, `#${tag}`)], tag };
  }
}

/** `#:a{:b 1}` means `{:a/b 1}`. */
function qualified(map: Edn, namespace: string): Edn {
  if (typeof map === 'string') return map;
  const items = map.items.map((item, at) => {
    const isName = at % 2 === 0 && typeof item === 'string' && /^:[^/]+$/.test(item);
    return isName ? `${namespace}/${item.slice(1)}` : item;
  });
  return { ...map, items };
}

/** Formats a value as Clojure would, but sorts sets and maps, so that equal values yield equal strings. */
export function ednText(value: Edn): string {
  if (typeof value === 'string') return value;
  const items = value.items.map(ednText);
  if (value.kind === 'list') return `[${items.join(' ')}]`;
  if (value.kind === 'set') return `#{${items.sort().join(' ')}}`;
  if (value.kind === 'tagged') return `#${value.tag} ${items[0]}`;
  const pairs = items.flatMap((item, at) => (at % 2 === 0 ? [`${item} ${items[at + 1]}`] : []));
  return `{${pairs.sort().join(', ')}}`;
}

/** Formats and truncates a value for an error message, because a value can be as long as the file. */
export function shortText(value: Edn): string {
  const text = ednText(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}…`;
}
