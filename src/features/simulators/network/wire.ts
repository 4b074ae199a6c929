/**
 * What the network must know about the contents of a connection, so that faults can act on single requests and replies. The network
 * itself knows no protocol. Whoever connects machines supplies WireProtocols.
 */

import type { TrafficExchange } from '../../../history/exchange.js';
import type { MessageOutcome } from '../../../run/relay/message-outcome.js';

export interface WireProtocols {
  /** Returns the client's decoder and the server's. */
  createDecoders(connection: number, client: string, server: string, clock: { now(): number }): LiveDecoder[];
  createTurnReader(): TurnReader;
  /** `text` is the value of a `message:`. */
  matches(text: string, exchange: TrafficExchange): boolean;
}

/** Decodes nothing, and takes every write for a part of a request or of a reply. */
export const NO_PROTOCOLS: WireProtocols = {
  createDecoders: () => [],
  createTurnReader: () => ({ write: () => true, arrive: () => true, isLogin: () => false }),
  matches: () => false,
};

/** A whole request or one-way message, or else the start of a reply. */
export interface WireMessage {
  from: string;
  to: string;
  connection: number;
  /** How many bytes the sender has written to the connection up to here. */
  offset: number;
  /** The exchange that it begins or answers. */
  exchange: TrafficExchange;
  isReply: boolean;
  /** Whether its sender has opened the connection. */
  isFromClient?: boolean;
}

/**
 * Receives a decoded message when it is sent, and again when it has arrived. Returns what faults do to one that is being sent.
 * One that they hold waits for a call of `release`.
 */
export type WireListener = (
  message: WireMessage,
  hasArrived: boolean,
  release?: () => void,
) => MessageOutcome | undefined;

export interface WrittenMessage {
  message: WireMessage;
  /** The position in the write at which it ends. */
  end: number;
}

/** Decodes one direction of a connection during the run. */
export interface LiveDecoder {
  /** Returns the messages that this write completes. */
  write(bytes: Uint8Array): WrittenMessage[];
  /** Returns the messages whose last byte is among the next `size` to arrive. */
  arrive(size: number): WireMessage[];
  /** Returns the request that the sender has begun but not completed, if its receiver could act on that part. */
  findPartialRequest(): TrafficExchange | undefined;
}

/** Separates the requests and replies on a connection from its handshakes and control frames. `isClient` names the sender. */
export interface TurnReader {
  /** Returns false for a write that is no part of a request or of its final reply. */
  write(isClient: boolean, bytes: Uint8Array): boolean;
  /** Returns the same for the next `size` bytes to arrive. */
  arrive(isClient: boolean, size: number): boolean;
  /** Whether a request or reply with this head belongs to a login. Losing that would keep the requester from getting any further. */
  isLogin(head: string): boolean;
}

export const TURN_HEAD_BYTES = 64;

export function readTurnHead({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1', 0, TURN_HEAD_BYTES);
}

/** Returns the requests whose replies begin in a write. */
export function listAnsweredRequests(written: readonly WrittenMessage[]): TrafficExchange[] {
  return written.flatMap(({ message }) => (message.isReply ? message.exchange : []));
}

/**
 * Passes the messages of one write to the faults, and yields what they do to each. `cutAt` is set if the rest of the write is never
 * sent: from a message that is dropped, or after one that has triggered a crash of its sender.
 */
export function* decideWrite(
  written: readonly WrittenMessage[],
  decide: (message: WireMessage) => MessageOutcome | undefined,
  hasCrashed: () => boolean,
): Generator<Partial<MessageOutcome> & { cutAt: number | undefined }> {
  let previousEnd = 0;
  for (const { message, end } of written) {
    if (hasCrashed()) return;
    const outcome = decide(message);
    yield { cutAt: outcome?.dropped ? previousEnd : hasCrashed() ? end : undefined, ...outcome };
    // An answer to a NATS delivery is also a publication.
    if (!message.isReply) previousEnd = end;
  }
}
