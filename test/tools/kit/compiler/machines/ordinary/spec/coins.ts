/** What visitors pay with. */

export type Coin = 'small' | 'large';

export const worthOf = (coin: Coin): number => (coin === 'small' ? 1 : 2);
