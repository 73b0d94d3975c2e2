// Copied from tools/generate/codec/templates/is-bytes.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

/** Tells bytes from other values. The runtime shares it with the checks of messages. */

/** Unlike instanceof, it also accepts the arrays of another realm, such as a Buffer under Jest. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}
