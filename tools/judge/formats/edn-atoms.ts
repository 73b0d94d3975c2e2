/** Canonical string forms of EDN numbers, strings and characters. Equal values have equal forms. */

/**
 * In Clojure, `1` equals `1N`, `0x1` and `2/2`, but not `1.0` or `1M`. Integers are converted as BigInt, so
 * that large ones keep all digits. Returns undefined if the token is not a number.
 */
export function numberText(token: string): string | undefined {
  if (/^-?[1-9]\d*$/.test(token) || token === '0') return token;
  const found = /^([+-]?)(.*)$/s.exec(token);
  const [sign, digits = ''] = [found?.[1] === '-' ? '-' : '', found?.[2]];
  const whole = wholeNumber(digits.replace(/N$/, ''));
  if (whole !== undefined) return signed(sign, whole);
  const ratio = /^(\d+)\/(\d+)$/.exec(digits);
  if (ratio !== null) return ratioText(sign, BigInt(ratio[1] ?? 0), BigInt(ratio[2] ?? 0));
  const decimal = /^(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?(M?)$/.exec(digits);
  if (decimal === null) return undefined;
  const [, before = '', after = '', exponent = '0', exact] = decimal;
  return exact === 'M' ? exactText(sign, before + after, Number(exponent) - after.length) : doubleText(token);
}

const signed = (sign: string, value: bigint) => (value === 0n ? '0' : `${sign}${value}`);

/** Reads decimal, hexadecimal and octal numbers, and those with a radix, such as `36rZZ`. */
function wholeNumber(digits: string): bigint | undefined {
  if (/^([1-9]\d*|0)$/.test(digits) || /^0[xX][0-9a-fA-F]+$/.test(digits)) return BigInt(digits);
  if (/^0[0-7]+$/.test(digits)) return BigInt(`0o${digits.slice(1)}`);
  const [, radix, rest = ''] = /^([1-9]\d?)[rR]([0-9a-zA-Z]+)$/.exec(digits) ?? [];
  if (radix === undefined || Number(radix) > 36) return undefined;
  let value = 0n;
  for (const digit of rest) {
    const digitValue = Number.parseInt(digit, Number(radix));
    if (Number.isNaN(digitValue)) return undefined;
    value = value * BigInt(radix) + BigInt(digitValue);
  }
  return value;
}

function ratioText(sign: string, numerator: bigint, denominator: bigint): string | undefined {
  if (denominator === 0n) return undefined;
  let [divisor, rest] = [numerator, denominator];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  const whole = signed(sign, numerator / divisor);
  return denominator === divisor ? whole : `${whole}/${denominator / divisor}`;
}

/** The result always has a decimal point or an exponent, because 1.0 does not equal 1 in Clojure. */
function doubleText(token: string): string {
  const text = String(Number(token) || 0);
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}

/** Removes trailing zeros, because `1.50M` equals `1.5M`. */
function exactText(sign: string, digits: string, exponent: number): string {
  const significant = digits.replace(/^0+/, '').replace(/0+$/, '');
  if (significant === '') return '0M';
  const power = exponent + digits.length - digits.replace(/0+$/, '').length;
  if (power === 0) return `${sign}${significant}M`;
  if (power > 0 || power < -40) return `${sign}${significant}E${power}M`;
  const padded = significant.padStart(1 - power, '0');
  return `${sign}${padded.slice(0, power)}.${padded.slice(power)}M`;
}

const escapes: Readonly<Record<string, string>> = {
  t: '\t',
  r: '\r',
  n: '\n',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
};

const names: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};

/** `inner` is the text between the quotes. Returns undefined if it has an invalid escape sequence. */
export function stringText(inner: string): string | undefined {
  let isValid = true;
  const text = inner.replace(/\\(u[0-9a-fA-F]{4}|[0-3]?[0-7]{1,2}|.)/gs, (_, sequence: string) => {
    const code = codeOf(sequence);
    if (code !== undefined) return String.fromCharCode(code);
    if (escapes[sequence] === undefined) isValid = false;
    return escapes[sequence] ?? '';
  });
  return isValid ? JSON.stringify(text) : undefined;
}

function codeOf(sequence: string): number | undefined {
  if (sequence.length > 1 && sequence.startsWith('u')) return Number.parseInt(sequence.slice(1), 16);
  return /^[0-7]+$/.test(sequence) ? Number.parseInt(sequence, 8) : undefined;
}

/**
 * `token` is the text after the backslash, such as `a`, `newline` or `u0041`. Returns undefined if it is
 * invalid.
 */
export function characterText(token: string): string | undefined {
  const isCode = /^u[0-9a-fA-F]{4}$/.test(token);
  const isOctal = /^o[0-3]?[0-7]{1,2}$/.test(token);
  const code = isCode || isOctal ? Number.parseInt(token.slice(1), isCode ? 16 : 8) : undefined;
  const named = Object.hasOwn(names, token) ? names[token] : undefined;
  const character = named ?? (code === undefined ? token : String.fromCharCode(code));
  if ([...character].length !== 1) return undefined;
  const name = Object.keys(names).find((known) => names[known] === character);
  return `\\${name ?? character}`;
}
