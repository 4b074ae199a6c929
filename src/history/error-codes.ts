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

const codesOf = (...names: (keyof typeof ERROR_CODES)[]): readonly unknown[] =>
  names.map((name) => ERROR_CODES[name].code);
const FINAL_ANSWERS = codesOf(
  'notSupported',
  'malformedRequest',
  'keyDoesNotExist',
  'keyAlreadyExists',
  'preconditionFailed',
);
const UNAVAILABLE = codesOf('timeout', 'nodeNotFound', 'temporarilyUnavailable', 'crash');

/** Whether an error is about the request or the data, so that a healthy system may return it any number of times. */
export function isFinalAnswerCode(code: unknown): boolean {
  return FINAL_ANSWERS.includes(code);
}

const DATA_ERRORS = codesOf('keyDoesNotExist', 'keyAlreadyExists', 'preconditionFailed', 'txnConflict');

/** Whether an error shows that the node understood the request and consulted its data. */
export function isDataErrorCode(code: unknown): boolean {
  return DATA_ERRORS.includes(code);
}

/** From 1000 up, a system defines the meaning of a code, which may be "sold out". */
export function isOwnErrorCode(code: unknown): boolean {
  return Number(code) >= 1000;
}

/** Whether an error says only that the request was not served. An adapter reports its timeouts and exceptions so. */
export function isUnavailableCode(code: unknown): boolean {
  return UNAVAILABLE.includes(code);
}
