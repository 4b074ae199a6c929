import type { Disk } from './disk.js';
import type { Body, EventFields, Message } from './message.js';

/**
 * A node program, which runs unchanged on every host. It keeps its state in its closure, and its handlers are synchronous.
 * To stay deterministic, it must get time, random numbers and timers from the context, and must not use promises.
 */
export interface NodeProgram<Config> {
  (node: NodeContext, config: Config): Handlers;
  /** The optional parts of the protocol that the program implements, such as `migration`. `init_ok` lists them. */
  features?: readonly string[];
}

/** Message handlers by type. A request that has a msg_id but no handler gets error 10 (not supported). */
export type Handlers = Record<string, (message: Message) => void>;

export interface NodeContext {
  readonly id: string;
  /** All other nodes, in scenario order. */
  readonly peers: readonly string[];
  /** Sends a message and returns its msg_id. If the body has none, it gets the incarnation's next one. */
  send(dest: string, body: Body): number;
  /** Replies to a request, setting in_reply_to to the request's msg_id. */
  reply(request: Message, body: Body): void;
  /** Calls `action` once after `ms` milliseconds of real or virtual time. A `timer` event is recorded first. */
  after(ms: number, action: () => void): Timer;
  /** Returns the time on the node's clock, in ns. It is negative if a skew sets it back past the start of the run. */
  now(): number;
  /** Returns a number in [0, 1), derived from the seed. */
  random(): number;
  /** Reports a local event. It is published before any message that is sent after this call. */
  record(kind: string, fields?: EventFields): void;
  /**
   * Defers consumption for nodes that process messages in their own order. A message of one of these types counts as consumed
   * only when it is passed to the returned function. Call this at most once, during initialization. The incarnation then
   * reports a `recv` event for every message that it consumes, of any type.
   */
  keep(types: readonly string[]): (message: Message) => void;
  /** The only state that survives a crash. */
  readonly disk: Disk;
}

export interface Timer {
  cancel(): void;
}

/** The fields of `init`, which is the first message that a node receives. */
export interface InitFields<Config = Record<string, unknown>> {
  node_id: string;
  node_ids: string[];
  config: Config;
  seed: number;
}
