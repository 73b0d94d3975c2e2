/**
 * Must equal the version in package.json. It is not read from there: a bundle would find the application's.
 */
export const packageVersion = (): string => '0.1.0';
