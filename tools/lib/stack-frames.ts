/** Reads the locations in a stack trace. Their paths may have spaces, parentheses and drive letters. */

import { normalize } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface StackFrame {
  readonly path: string;
  readonly line: number;
  readonly column: number;
}

/** `at name (location)` or `at location`. A loader may have added a query to the file. */
const FRAME = /^ +at (?:async )?(?:.*? \((?=.*\)$))?(.+?)(?:\?[^:\s]*)?:(\d+):(\d+)\)?$/gm;

/** The innermost frame comes first. */
export function framesOf(error: unknown): readonly StackFrame[] {
  const stack = String(Object(error).stack ?? '');
  return Array.from(stack.matchAll(FRAME), ([, file = '', line, column]) => ({
    path: file.startsWith('file:') ? fileURLToPath(file) : normalize(file),
    line: Number(line),
    column: Number(column),
  }));
}
