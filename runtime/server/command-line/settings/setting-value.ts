/** Raw setting values, and log notes about settings. */

/** `source` is the flag, environment variable or config file key that supplied the value. */
export interface SettingValue {
  readonly text: string;
  readonly source: string;
}

/** A note for the log. */
export interface SettingNote {
  readonly level: 'info' | 'warn';
  readonly text: string;
}

/** The message says why a value is invalid, and how to correct it. */
export class InvalidValueError extends Error {}
