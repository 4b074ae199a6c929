import { ERROR_CODES } from '../../../history/error-codes.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { ServiceBody } from './service.js';

/** What a key holds. `text` is equal for values that are equal by structure. */
export interface StoredValue {
  value: unknown;
  text: string;
}

/** The effect of a request on one key. */
export interface RegisterStep {
  reply: ServiceBody;
  /** Present if the request stores a value, which may equal the current one. */
  written?: StoredValue;
}

export function isRegisterRequest({ type }: ServiceBody): boolean {
  return type === 'read' || type === 'write' || type === 'cas';
}

/** Applies `read`, `write` or `cas` to a key. `current` is undefined if the key does not exist. */
export function applyToRegister(request: ServiceBody, current: StoredValue | undefined): RegisterStep {
  if (request.type === 'write') return store('write_ok', request.value);
  if (current === undefined) {
    if (request.type === 'cas' && request.create_if_not_exists === true) return store('cas_ok', request.to);
    return { reply: { type: 'error', code: ERROR_CODES.keyDoesNotExist.code, text: 'key does not exist' } };
  }
  if (request.type === 'read') return { reply: { type: 'read_ok', value: current.value } };
  const expected = canonicalJson(request.from);
  if (expected === current.text) return store('cas_ok', request.to);
  const text = `current value ${current.text} is not ${expected}`;
  return { reply: { type: 'error', code: ERROR_CODES.preconditionFailed.code, text } };
}

function store(type: string, value: unknown): RegisterStep {
  return { reply: { type }, written: { value, text: canonicalJson(value) } };
}
