import { type LazyJson, lazyJsonFields } from '../../history/json/lazy-json.js';
import { emptyPayloadInfo, NUMERIC_FIELDS, type PayloadInfo } from '../../hosts/payload.js';

/** Values within these bounds stay within the limits of `scanPayload` even if every character needs a JSON escape. */
const MAX_SHORT_STRING = 20;
const MAX_SMALL_SIZE = 100_000;

/**
 * Returns what `scanPayload` would find, except for `body`, without serializing the value. Returns undefined if the value
 * is large or unusual, in which case the caller must scan its bytes.
 */
export function scanFields(lazy: LazyJson, shape: 'message' | 'event'): PayloadInfo | undefined {
  if (lazy.estimatedSize < 0 || lazy.estimatedSize > MAX_SMALL_SIZE) return undefined;
  const fields = lazyJsonFields(lazy);
  const info = emptyPayloadInfo();
  // One pass over the existing keys is much faster than looking up seven keys that may be absent.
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
