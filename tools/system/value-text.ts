/** Formats plain data for reports and traces. JSON alone rejects a bigint, and empties maps and sets. */

export function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === 'bigint') return `${part}n`;
    if (part instanceof Error) return { ...part, name: part.name, message: part.message };
    return part instanceof Map || part instanceof Set ? [...part] : part;
  });
}

export function textOfValue(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if ('$opaque' in value) return `<${value.$opaque}>`;
  return '$actor' in value ? `<actor ${value.$actor}>` : toJson(value);
}
