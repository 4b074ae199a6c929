import type { NewEvent } from '../history/event.js';
import type { PayloadInfo } from './payload.js';

/** The optional headers `Ts-Seq` and `Ts-Seen` of a publication; NaN: there was one, but no number in range. */
export interface OrderClaims {
  seq?: number;
  seen?: number | undefined;
}

/** `Ts-Seq` as it is recorded: only where it differs from the number of arrival. */
export function claimedSeqOf({ seq }: OrderClaims, arrival: number): number | undefined {
  return seq === undefined || Number.isNaN(seq) || seq === arrival ? undefined : seq;
}

export function seenOf({ seen }: OrderClaims): number | undefined {
  return seen === undefined || Number.isNaN(seen) ? undefined : seen;
}

/** What is wrong with a payload that can be used all the same; undefined where nothing is. */
export function findPublicationProblem(
  info: PayloadInfo,
  order: OrderClaims,
  from?: string,
  to?: string,
): string | undefined {
  if (info.src !== undefined && info.src !== from) return `its src says ${JSON.stringify(info.src)}`;
  if (info.dest !== undefined && info.dest !== to) return `its dest says ${JSON.stringify(info.dest)}`;
  if (Number.isNaN(order.seq)) return 'its Ts-Seq is no number in range';
  if (Number.isNaN(order.seen)) return 'its Ts-Seen is no number in range';
  return info.problem;
}

/** The row of a payload that is no message or event at all. */
export function malformedPayloadEvent(info: PayloadInfo, payload: Uint8Array): NewEvent {
  const prefix = Buffer.from(payload.subarray(0, MAX_RECORDED_BYTES));
  return { v: 'relay', k: 'garbled', why: info.malformed, raw: prefix.toString('base64') };
}

/** The payload with the envelope that its subject gives it: the subject wins over what the envelope says. */
export function readdress(from: string, to: string, body: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`{"src":"${from}","dest":"${to}","body":`), body, Buffer.from('}')]);
}

const MAX_RECORDED_BYTES = 1024;
