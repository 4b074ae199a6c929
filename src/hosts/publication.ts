import type { NewEvent } from '../history/event.js';
import { formatEnvelopeWhy } from '../history/recorded-why.js';
import type { PayloadInfo } from './payload.js';

/** The optional `Ts-Seq` and `Ts-Seen` headers of a publication. NaN means that the header is present but invalid. */
export interface OrderClaims {
  seq?: number | undefined;
  seen?: number | undefined;
  /** Set by the simulator, never by the node. See EventLine.handling. */
  handling?: number | undefined;
  /** Set for a line of a batch or of stdout that is neither a message nor a local event. Describes the defect. */
  malformed?: string;
  /** Set in place of output on stdout that exceeds a limit of its reader. Describes that output. */
  oversized?: string;
  /** The result of scanning the message, if its reader has already needed it. */
  scanned?: PayloadInfo;
}

/** Returns the `Ts-Seq` value to record. It is recorded only if it differs from the publication's arrival number. */
export function claimedSeqOf({ seq }: OrderClaims, arrival: number): number | undefined {
  return seq === undefined || Number.isNaN(seq) || seq === arrival ? undefined : seq;
}

export function seenOf({ seen }: OrderClaims): number | undefined {
  return seen === undefined || Number.isNaN(seen) ? undefined : seen;
}

/** Describes a defect that does not prevent a publication from being used, if there is one. */
export function findPublicationProblem(
  info: PayloadInfo,
  order: OrderClaims,
  from?: string,
  to?: string,
): string | undefined {
  if (info.src !== undefined && info.src !== from) return formatEnvelopeWhy(`src field is ${JSON.stringify(info.src)}`);
  if (info.dest !== undefined && info.dest !== to)
    return formatEnvelopeWhy(`dest field is ${JSON.stringify(info.dest)}`);
  if (Number.isNaN(order.seq)) return formatEnvelopeWhy('Ts-Seq header is not an integer from 0 to 2^31 - 1');
  if (Number.isNaN(order.seen)) return formatEnvelopeWhy('Ts-Seen header is not an integer from 0 to 2^31 - 1');
  return info.problem;
}

/** Builds the history event for a payload that is not a valid message or local event. */
export function malformedPayloadEvent(info: PayloadInfo, payload: Uint8Array): NewEvent {
  const prefix = Buffer.from(payload.subarray(0, MAX_RECORDED_BYTES));
  return { v: 'relay', k: 'garbled', why: info.malformed, raw: prefix.toString('base64') };
}

/** Wraps a body in an envelope with the true sender and receiver. The subject overrides what the sender claimed. */
export function readdress(from: string, to: string, body: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`{"src":"${from}","dest":"${to}","body":`), body, Buffer.from('}')]);
}

const MAX_RECORDED_BYTES = 1024;
