/** Prints to stderr what is being measured. */
export function progress(text: string): void {
  process.stderr.write(`measuring: ${text}\n`);
}
