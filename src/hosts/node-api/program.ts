import type { Disk } from './disk.js';
import type { Body, EventFields, Message } from './message.js';
import type {
  BodyOf,
  EventArguments,
  EventsOf,
  IfTyped,
  NodeProtocol,
  ProtocolAt,
  ReplyOf,
  TypeOf,
  UntypedProtocol,
} from './protocol.js';

/**
 * A node program, which runs unchanged on every host. It is called when the node starts, and again after each crash. It
 * keeps its state in its closure, and returns its handlers. It may already send messages and report local events.
 *
 * A system's own `program` is simulated without a process. To stay deterministic, it must get time, random numbers and
 * timers from the context, and must not use promises. A program that is passed to `serve` may also use those of Node.js.
 */
export interface NodeProgram<Config, Protocol extends NodeProtocol = UntypedProtocol> {
  (node: NodeContext<Protocol>, config: Config): Handlers<Protocol>;
  /** The optional parts of the protocol that the program implements, such as `migration`. `init_ok` lists them. */
  features?: readonly string[];
}

/**
 * Message handlers by type. They run one at a time, in the order of delivery. A handler's result is ignored: it answers
 * with `node.reply`, at once or later. Without a handler, a request gets error 10 (not supported), and a reply is ignored.
 *
 * A message counts as consumed when its handler returns or first awaits. If you process it later, defer it with `node.keep`, or
 * else the checkers assume that the node knew of it too early.
 *
 * The compiler rejects a misspelled handler only if the program declares this as its return type.
 *
 * @example
 * serve<EchoProtocol>((node): Handlers<EchoProtocol> => ({ ehco: answer })); // error: 'ehco' does not exist
 */
export type Handlers<Protocol extends NodeProtocol = UntypedProtocol> = IfTyped<
  Protocol,
  { [Type in TypeOf<Protocol>]?: (message: Message<BodyOf<Protocol, Type>>) => void },
  Record<string, (message: Message) => void>
>;

/** What a program can do. */
export interface NodeContext<Protocol extends NodeProtocol = UntypedProtocol> {
  /** This node's ID, such as `n1`. */
  readonly id: string;
  /** All other nodes, in scenario order. */
  readonly peers: readonly string[];
  /**
   * Sends a message and returns its msg_id. If the body has none, it gets the incarnation's next one, counted from 1.
   * With `onReply`, it always does, and the first reply from `dest` goes to that function instead of a handler. The reply may
   * never come, so use `after` to retry. After a restart, a late reply to the earlier incarnation can have the same in_reply_to.
   *
   * @example
   * node.send('lin-kv', { type: 'read', key: 'x' }, ({ body }) => console.log(body.type === 'error' ? body.code : body.value));
   */
  send<Dest extends string, Type extends string>(
    dest: Dest,
    body: IfTyped<Protocol, BodyOf<ProtocolAt<Protocol, Dest>> & { type: Type }, Body>,
    onReply?: (reply: Message<ReplyOf<ProtocolAt<Protocol, Dest>, Type>>) => void,
  ): number;
  /**
   * Replies to a request, setting in_reply_to to the request's msg_id. The body may be that of another node's reply.
   *
   * @example
   * node.reply(request, { type: 'error', code: 12, text: 'the amount must be positive' });
   */
  reply<Request extends { type: string; msg_id?: number }>(
    request: Message<IfTyped<Protocol, Request, Body>>,
    body: ReplyOf<Protocol, Request['type']>,
  ): void;
  /** Calls `action` once after `ms` milliseconds of real or virtual time. A `timer` event is recorded first. */
  after(ms: number, action: () => void): Timer;
  /**
   * Returns the time on the node's clock, in ns. In a process, it counts from the start of that process. Otherwise it counts
   * from the start of the run, and is negative if a skew sets it back past that.
   */
  now(): number;
  /** Returns a number in [0, 1), derived from the seed. Each incarnation of a node may get the same sequence. */
  random(): number;
  /**
   * Reports a local event. It is published before any message that is sent after this call.
   *
   * @example
   * node.record('assert', { name: 'no overdraft', ok: balance >= 0 });
   */
  record<Kind extends keyof EventsOf<Protocol> & string>(
    kind: Kind,
    ...fields: IfTyped<Protocol, EventArguments<EventsOf<Protocol>[Kind]>, [fields?: EventFields]>
  ): void;
  /**
   * Defers consumption for nodes that process messages in their own order, as snapshot-bank's `manual` requires. The handlers
   * of these types still run on delivery, and should only queue the message. Pass that same object to the returned function
   * just before you process it. Call `keep` at most once, before the program returns its handlers. The incarnation then
   * reports a `recv` event for every message that it consumes, of any type.
   *
   * @example
   * const consume = config.manual ? node.keep(['Transfer', 'SnapshotToken']) : undefined;
   * // Later, when a client sends `receive`:
   * consume?.(queue[0]);
   */
  keep(types: readonly TypeOf<Protocol>[]): (message: Message<BodyOf<Protocol>>) => void;
  /**
   * Sets a function whose result the report of a simulated failure shows. It is called only in a repeat of the failing run.
   *
   * @example
   * node.state(() => ({ clock, queue }));
   */
  state(describe: () => unknown): void;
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
