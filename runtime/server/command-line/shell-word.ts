/** Shell quoting for commands that users copy from our output. */

/** Quotes the string if a shell would expand or split it. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
