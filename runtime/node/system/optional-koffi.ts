/** Loads koffi, through which raftchart makes the system calls that Node lacks. */

import module from 'node:module';
import { moduleFile } from '../module-file.ts';

/** Null if the optional package is not installed, or has no binary for this machine. */
export function optionalKoffi(): typeof import('koffi') | null {
  try {
    return module.createRequire(moduleFile())('koffi');
  } catch {
    return null;
  }
}
