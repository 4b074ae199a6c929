import { copyLazyJsonFields, type LazyJson, lazyJsonFields, lazyJsonText } from '../../history/json/lazy-json.js';
import { parseWithExactNumbers } from '../../support/exact-numbers.js';
import type { Body, EventFields, Message } from './message.js';

/** A message from a built-in or hosted program in this process. It can be routed without being serialized. */
export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: LazyJson;
}

/** Decodes a message for a node. The caller may retain it and modify it. */
export function decodeMessage(payload: Uint8Array | Envelope): Message {
  if (payload instanceof Uint8Array) return parseWithExactNumbers(decodeUtf8(payload));
  return { src: payload.src, dest: payload.dest, body: copyLazyJsonFields(payload.body) as Body };
}

/** Decodes the fields of a local event, including `kind`. */
export function decodeEvent(payload: Uint8Array | LazyJson): EventFields {
  return payload instanceof Uint8Array ? parseWithExactNumbers(decodeUtf8(payload)) : lazyJsonFields(payload);
}

/** Returns the payload's wire format. */
export function payloadBytes(payload: Uint8Array | Envelope | LazyJson): Uint8Array {
  return payload instanceof Uint8Array ? payload : Buffer.from(payloadText(payload));
}

export function payloadText(payload: Envelope | LazyJson): string {
  return 'src' in payload ? serializeEnvelope(payload) : lazyJsonText(payload);
}

/** Estimates the length of `payloadBytes(payload)`. */
export function payloadSize(payload: Uint8Array | Envelope | LazyJson): number {
  if (payload instanceof Uint8Array) return payload.length;
  if (!('src' in payload))
    return payload.estimatedSize < 0 ? Buffer.byteLength(lazyJsonText(payload)) : payload.estimatedSize;
  return ENVELOPE_BYTES + payload.src.length + payload.dest.length + payloadSize(payload.body);
}

export function serializeEnvelope({ src, dest, body }: Envelope): string {
  return `{"src":${JSON.stringify(src)},"dest":${JSON.stringify(dest)},"body":${lazyJsonText(body)}}`;
}

/** Size of an envelope without the two IDs and the body. */
const ENVELOPE_BYTES = '{"src":"","dest":"","body":}'.length;

export function decodeUtf8(payload: Uint8Array): string {
  return Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString();
}
