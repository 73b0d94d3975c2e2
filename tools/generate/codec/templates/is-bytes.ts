/** Tells bytes from other values. The runtime shares it with the checks of messages. */

/** Unlike instanceof, it also accepts the arrays of another realm, such as a Buffer under Jest. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}
