/** JSON in the messages of peers and clients. */

export const toJson = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));

/** The fields of parsed JSON before they are validated. */
export type Unchecked<Shape> = { readonly [Name in keyof Shape]?: unknown };

/** Undefined if the input is not JSON. */
export function fromJson(json: Uint8Array | string): unknown {
  try {
    return JSON.parse(
      typeof json === 'string' ? json : Buffer.from(json.buffer, json.byteOffset, json.length).toString(),
    );
  } catch {
    return undefined;
  }
}
