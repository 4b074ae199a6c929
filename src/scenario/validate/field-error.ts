export type FieldPath = readonly (string | number)[];

/** Something wrong with a value, by its path; `key`: with its name rather than with what stands there. */
export interface FieldError {
  path: FieldPath;
  key?: boolean;
  message: string;
  expected?: string;
  nearest?: string;
  /** What was meant for certain: it is taken instead, and nobody hears of the mistake. */
  correction?: unknown;
}

/** What the schema cannot see: how a number was written. Undefined where it was written as an integer. */
export type FractionAt = (path: FieldPath) => string | undefined;
