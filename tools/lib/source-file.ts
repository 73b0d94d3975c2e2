/** Tells source files from what editors leave beside them. */

/** Emacs, for example, locks a file with a dangling link named `.#file.ts`. */
export const isEditorFile = (path: string) => /(^|[/\\])\.[^/\\]*$/.test(path);

export const isSourceFile = (path: string) => path.endsWith('.ts') && !isEditorFile(path);
