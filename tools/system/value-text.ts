/** Formats plain data for reports and traces. JSON alone rejects a bigint, and empties maps and sets. */

export function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === 'bigint') return `${part}n`;
    if (part instanceof Error) return { ...part, name: part.name, message: part.message };
    return part instanceof Map || part instanceof Set ? [...part] : part;
  });
}

export const textOfValue = (value: unknown): string =>
  typeof value === 'object' && value !== null ? toJson(value) : String(value);
