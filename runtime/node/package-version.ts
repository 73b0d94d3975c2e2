/** The version in package.json. It is not read from there, because a bundle would find that of the program. */
export const packageVersion = (): string => '0.1.0';
