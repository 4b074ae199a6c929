import { rememberLatest } from '../../traffic/decoder.js';

/**
 * The types that the trackers of unfinished work share, and the detection of periodic work. The signature of a piece of
 * work is what makes two pieces the same kind, such as the label of a statement, or a consumer with a subject. If a
 * signature keeps recurring although no client sends anything, as a heartbeat does, a timer causes it, and nobody
 * should wait for it to end.
 */

/** Something that the traffic shows to be unfinished. Times are in ns. */
export interface OpenWork {
  /** A clause for reports. It is not masked. */
  what: string;
  /** When it last made progress. */
  changedAt: number;
  /** Whether it is a broker's message. Those outlast the members that handle them. */
  isMessage?: boolean;
  /** Deliveries that may come from one timer have the same signature. */
  signature?: string;
  /** When the broker delivers the message again, if that is known. */
  due?: number | undefined;
  /**
   * Identifies the delivery for the store's `redeliver`. It is absent once the consumer has asked for a delay or for
   * more time.
   */
  receipt?: string | undefined;
  /** How often the message has been delivered since the last request or fault. */
  attempts?: number;
  /** From this time on, the work is assumed to be over, even if the traffic does not show that. */
  expiresAt?: number | undefined;
}

export interface WorkContext {
  now(): number;
  /** Counts one more piece of work with this signature, and returns whether a client's request may have caused it. */
  isCaused(signature: string): boolean;
  /** Returns whether the requests and faults are over. */
  isDraining(): boolean;
}

/** What repeats within this many ns is one burst. */
const BURST_LENGTH = 100e6;
/** Work whose signature has this many bursts without any request comes from a timer. */
export const PERIODIC_BURSTS = 4;

/** Returns a function that notes an occurrence of a signature, and returns the number of its bursts so far. */
export function createBurstCounter(now: () => number): (signature: string) => number {
  const bursts = new Map<string, { count: number; start: number }>();
  return (signature) => {
    const { count = 0, start = -Infinity } = bursts.get(signature) ?? {};
    if (now() - start < BURST_LENGTH) return count;
    rememberLatest(bursts, signature, { count: count + 1, start: now() });
    return count + 1;
  };
}
