import type { BrokerUser } from './options.js';
import type { CloseReason } from './protocol.js';

/** What a session needs of its connection, which is a TCP socket or a simulated one. */
export interface BrokerSocket extends Record<'end' | 'destroy' | 'cork' | 'uncork' | 'pause' | 'resume', () => void> {
  write(bytes: Uint8Array, onWritten?: () => void): void;
  on(event: 'data', listener: (chunk: Buffer) => void): void;
  on(event: 'end' | 'error' | 'close', listener: () => void): void;
}

/** One client connection, as the router and the listener see it. session.ts implements it. */
export interface BrokerSession {
  readonly user: BrokerUser | undefined;
  /** Whether the client receives its own publications. */
  readonly echoes: boolean;
  readonly wantsNoResponders: boolean;
  /** Queues a message for the client. */
  send(from: BrokerSession, to: BrokerSubscription, message: PublishedMessage): void;
  unsubscribe(subscription: BrokerSubscription): void;
  flush(): void;
  /** Called once per ping interval. */
  ping(): void;
  end(reason: CloseReason): void;
  /** Stops reading from the client until `resumeReading` has been called equally often. */
  pauseReading(): void;
  resumeReading(): void;
}

export interface BrokerSubscription {
  session: BrokerSession;
  subject: string;
  queue: string;
  sid: string;
  /** The subscription ends after this many messages. 0 means no limit. */
  max: number;
  delivered: number;
  closed: boolean;
  /** Whether each message must be checked against the user's deny list. */
  filtered: boolean;
}

export interface PublishedMessage {
  subject: string;
  reply: string;
  /** chunk[start, start + size) holds the headers and the payload. CR LF follows them in the chunk. */
  chunk: Buffer;
  start: number;
  headerSize: number;
  size: number;
}
