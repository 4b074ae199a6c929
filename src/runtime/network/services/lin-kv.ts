import { canonicalJson } from '../../../history/json/exact-json.js';
import { applyToRegister, isRegisterRequest, type StoredValue } from './register.js';
import type { MaelstromService } from './service.js';

/** A linearizable key-value store. */
export function createLinKvService(): MaelstromService {
  const values = new Map<string, StoredValue>();
  return (request) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const { reply, written } = applyToRegister(request, values.get(key));
    if (written !== undefined) values.set(key, written);
    return reply;
  };
}
