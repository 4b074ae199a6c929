import type { Body } from '../../node-api/message.js';

/** The JSON lines between a run and a process of its adapter, other than the clients' messages. */

export type AdapterCall =
  /** Returns whether the adapter has `leader` and `recovered`. */
  | { hook: 'load' }
  | { hook: 'prepare' | 'recovered' }
  /** Returns a member's name, or nothing. */
  | { hook: 'leader'; shard?: string | undefined }
  /** Sends a read to every member. Fails if one refuses the connection, or if none answers. */
  | { hook: 'probe'; request: Body };

/** How long `load` may take, in ns. */
export const ADAPTER_LOAD_TIMEOUT = 30e9;

export interface AdapterReply {
  value?: unknown;
  error?: string;
  /** The member that the error concerns, if it concerns only one. */
  member?: string;
  /** Set if a probe has failed although a member could be reached. */
  isReachable?: boolean;
}

/** What the adapter says about itself. The node protocol has no way to say that the test is broken. */
export type AdapterNotice =
  | { adapter: 'mistake'; text: string }
  /** A request has ended with what is either a programming error, or a reaction to a server's unusual response. */
  | { adapter: 'suspect'; type: string; text: string }
  /** This type of request has succeeded for the first time. */
  | { adapter: 'served'; type: string };

/** `adapter` must be the first key. */
export type AdapterOutput = AdapterNotice | ({ adapter: 'reply'; id: number } & AdapterReply);

/** Returns undefined for any other line, because a program that the adapter starts may write to the same pipe. */
export function parseAdapterOutput(line: string): AdapterOutput | undefined {
  try {
    return line.startsWith('{"adapter":') ? JSON.parse(line) : undefined;
  } catch {
    return undefined;
  }
}
