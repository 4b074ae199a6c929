/**
 * The codes of error replies, `{"type":"error","code","text"}`. They are the same as Maelstrom's. A `definite` error
 * means that the request had and will have no effect, so the operation ends in `fail`. Any other error makes it `info`.
 */
export const ERROR_CODES = {
  timeout: { code: 0, definite: false },
  nodeNotFound: { code: 1, definite: true },
  notSupported: { code: 10, definite: true },
  temporarilyUnavailable: { code: 11, definite: true },
  malformedRequest: { code: 12, definite: true },
  crash: { code: 13, definite: false },
  abort: { code: 14, definite: true },
  keyDoesNotExist: { code: 20, definite: true },
  keyAlreadyExists: { code: 21, definite: true },
  preconditionFailed: { code: 22, definite: true },
  txnConflict: { code: 30, definite: true },
} as const;

/** Unlisted codes, such as system-specific ones from 1000 up, are indefinite. */
export function isDefiniteError(code: unknown): boolean {
  return Object.values(ERROR_CODES).some((e) => e.code === code && e.definite);
}
