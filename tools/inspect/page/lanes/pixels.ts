/** The `style` attribute for computed positions and sizes. */
export const pixels = (sizes: Readonly<Record<string, number>>) =>
  Object.fromEntries(Object.entries(sizes).map(([name, size]) => [name, `${size.toFixed(1)}px`]));
