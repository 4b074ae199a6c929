import { copyLazyJsonFields, type LazyJson, lazyJsonFields, lazyJsonText } from '../history/json/lazy-json.js';
import type { Body, EventFields, Message } from './message.js';

/** A message that one of our own programs has written, in this process: it need not become bytes to get about. */
export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: LazyJson;
}

/** The message in a payload; the reader may keep it, and change what lies deeper in its body. */
export function decodeMessage(payload: Uint8Array | Envelope): Message {
  if (payload instanceof Uint8Array) return JSON.parse(decodeUtf8(payload));
  return { src: payload.src, dest: payload.dest, body: copyLazyJsonFields(payload.body) as Body };
}

/** What a local event says, its kind included. */
export function decodeEvent(payload: Uint8Array | LazyJson): EventFields {
  return payload instanceof Uint8Array ? JSON.parse(decodeUtf8(payload)) : lazyJsonFields(payload);
}

/** A payload as it travels between processes. */
export function payloadBytes(payload: Uint8Array | Envelope | LazyJson): Uint8Array {
  if (payload instanceof Uint8Array) return payload;
  return Buffer.from('src' in payload ? serializeEnvelope(payload) : lazyJsonText(payload));
}

/** About how many bytes that would be. */
export function payloadSize(payload: Uint8Array | Envelope | LazyJson): number {
  if (payload instanceof Uint8Array) return payload.length;
  if (!('src' in payload))
    return payload.estimatedSize < 0 ? Buffer.byteLength(lazyJsonText(payload)) : payload.estimatedSize;
  return ENVELOPE_BYTES + payload.src.length + payload.dest.length + payloadSize(payload.body);
}

/** The whole message as JSON. */
export function serializeEnvelope({ src, dest, body }: Envelope): string {
  return `{"src":${JSON.stringify(src)},"dest":${JSON.stringify(dest)},"body":${lazyJsonText(body)}}`;
}

/** Bytes beside the two ids and the body. */
const ENVELOPE_BYTES = '{"src":"","dest":"","body":}'.length;

function decodeUtf8(payload: Uint8Array): string {
  return Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString();
}
