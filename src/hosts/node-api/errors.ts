import { ERROR_CODES } from '../../history/error-codes.js';
import type { Body } from './message.js';

/** Builds the body of an error reply. */
export function errorBody(name: keyof typeof ERROR_CODES, text: string): Body {
  return { type: 'error', code: ERROR_CODES[name].code, text };
}
