import { parseExactJson } from '../../history/json/exact-json.js';
import { decodeMessage, decodeUtf8, type Envelope, serializeEnvelope } from '../../hosts/node-api/envelope.js';
import type { Message } from '../../hosts/node-api/message.js';

/** Decodes a message for a client or a service, which must not round its numbers. */
export function decodeExactMessage(payload: Uint8Array | Envelope): Message {
  if (payload instanceof Uint8Array) return parseExactJson(decodeUtf8(payload));
  // A body with an estimated size has only safe integers.
  return payload.body.estimatedSize < 0 ? parseExactJson(serializeEnvelope(payload)) : decodeMessage(payload);
}
