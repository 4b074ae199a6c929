import { type LazyJson, lazyJsonFields } from '../history/json/lazy-json.js';
import { emptyPayloadInfo, NUMERIC_FIELDS, type PayloadInfo } from './payload.js';

/** A text so short is short however it is spelt, and nothing so light is too heavy. */
const MAX_SHORT_STRING = 20;
const MAX_SMALL_SIZE = 100_000;

/** What `readPayload` would find in the bytes of this, but for the body; undefined where only the bytes can tell. */
export function scanFields(lazy: LazyJson, shape: 'message' | 'event'): PayloadInfo | undefined {
  if (lazy.estimatedSize < 0 || lazy.estimatedSize > MAX_SMALL_SIZE) return undefined;
  const fields = lazyJsonFields(lazy);
  const info = emptyPayloadInfo();
  // Engines find what is there in one pass much faster than seven names that may not be.
  for (const key in fields) {
    const value = fields[key];
    switch (key) {
      case 'type':
      case 'kind':
      case 'tx':
        if (typeof value !== 'string' || value.length > MAX_SHORT_STRING) return undefined;
        info[key] = value;
        break;
      case 'msg_id':
      case 'in_reply_to':
      case 'clock':
      case 'delivery':
        if (typeof value !== 'number' || !(value >= 0)) return undefined;
        info[NUMERIC_FIELDS[key]] = value;
    }
  }
  return info[shape === 'message' ? 'type' : 'kind'] === undefined ? undefined : info;
}
