import type { GrammarSchema } from '../schema/definitions.js';

export type FieldPath = readonly (string | number)[];

/** An error in the value at `path`. If `key` is true, the error is in the key and not in the value. */
export interface FieldError {
  path: FieldPath;
  key?: boolean;
  message: string;
  expected?: string;
  nearest?: string;
  /** Supplies `expected` and `nearest` where they are absent. It searches all valid names, so only errors that are shown call it. */
  suggest?: () => Pick<FieldError, 'expected' | 'nearest'>;
  /** What `suggest` searches, if that is not `schema`. Errors with the same message and the same choices share one search. */
  choices?: unknown;
  example?: string;
  /** Further lines that show how to correct the error. */
  help?: readonly string[];
  /** The part of the schema that was violated. For an unknown key, it is that of the map. */
  schema?: GrammarSchema;
  /** The value that the author clearly intended. If set, it is used and the error is not reported. */
  correction?: unknown;
}

/** Replaces an error's `suggest` by its result. */
export function withSuggestion<Fields extends Pick<FieldError, 'suggest' | 'choices' | 'expected' | 'nearest'>>({
  suggest,
  choices: _choices,
  ...error
}: Fields) {
  return { ...suggest?.(), ...error };
}

/** Returns the source text of a whole number written as a float (`1.0`, `1e3`), which JSON Schema cannot detect. */
export type FractionAt = (path: FieldPath) => string | undefined;
