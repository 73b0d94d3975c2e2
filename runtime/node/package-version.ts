/** The version in package.json. It is not read from there: a bundle would find that of its program. */
export const packageVersion = (): string => '0.1.0';
