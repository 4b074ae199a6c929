import type { Body, EventFields } from './message.js';

/**
 * The types of a system's messages, local events and configuration. Only the compiler sees them: nothing validates a
 * message before its handler runs, so a node must still reject malformed requests.
 *
 * @example
 * interface CounterProtocol {
 *   config: { limit: number };
 *   messages: { add: { delta: number }; add_ok: { total: number } };
 *   events: { overflow: { total: number } };
 * }
 *
 * @example
 * // An intersection adds messages or fields to a built-in protocol, and narrows a field of type `unknown`.
 * // Only `bank` and Maelstrom's workloads allow further messages. In the other systems, they violate `protocol/unknown-type`.
 * type Gossip = BroadcastProtocol & { messages: { broadcast: { message: number }; gossip: { messages: number[] } } };
 */
export interface NodeProtocol {
  /** The `config` of `init`. */
  config?: unknown;
  /** The fields of each type of message, without `type`, `msg_id` and `in_reply_to`. Use `object` for none. */
  messages: object;
  /** The types of the replies to a type of request. The default for `T` is `T_ok` if that exists, or else any message. */
  replies?: object;
  /** The fields of each kind of local event. */
  events?: object;
  /** The protocols of destinations that are not nodes, by their names. */
  services?: object;
}

/** Accepts any message and any local event. */
export interface UntypedProtocol {
  config: Record<string, unknown>;
  messages: Record<string, unknown>;
}

/** The reply to a request that a node cannot perform. specs/README.md lists the codes. */
export interface ErrorFields {
  /** The usual ones are 11 (temporarily unavailable), 12 (malformed request) and 13 (the outcome is unknown). */
  code: number;
  text?: string;
}

/** The local events in which a node of any system may state its own invariants. Touchstone checks them. */
export interface InvariantEvents {
  /** All reports of the key, by any node at any time, have the same value. */
  agree: { key: unknown; value: unknown };
  /** This node's value for the key never decreases. With `volatile`, it may do so in a crash. */
  monotonic: { key: unknown; value: number | readonly unknown[]; volatile?: boolean; converges?: boolean };
  /** `ok` is true. A violation shows the other fields. */
  assert: { name: string; ok: boolean; [field: string]: unknown };
  /** The node has reached this case. With `hit: false`, the name is only declared. */
  reached: { name: string; hit?: boolean };
}

/** `Typed`, or `Untyped` if the protocol accepts any message. */
export type IfTyped<Protocol extends NodeProtocol, Typed, Untyped> = string extends keyof Protocol['messages']
  ? Untyped
  : Typed;

export type ConfigOf<Protocol> = Protocol extends { config: infer Config } ? Config : Record<string, unknown>;

type MessageFields<Protocol extends NodeProtocol> = Protocol['messages'] & { error: ErrorFields };

export type TypeOf<Protocol extends NodeProtocol> = (keyof Protocol['messages'] | 'error') & string;

/**
 * The body of a message of one of these types.
 *
 * @example
 * const waiting: Message<BodyOf<SnapshotBankProtocol, 'collect'>>[] = [];
 */
export type BodyOf<Protocol extends NodeProtocol, Type extends TypeOf<Protocol> = TypeOf<Protocol>> = IfTyped<
  Protocol,
  Type extends unknown ? { type: Type; msg_id?: number; in_reply_to?: number } & MessageFields<Protocol>[Type] : never,
  Body
>;

type ReplyTypeOf<Protocol extends NodeProtocol, Type extends string> = Type extends unknown
  ? Protocol extends { replies: Record<Type, infer Reply> }
    ? Reply
    : `${Type}_ok` extends TypeOf<Protocol>
      ? `${Type}_ok`
      : TypeOf<Protocol>
  : never;

/** The body of a reply to a request of this type, which may be an error. */
export type ReplyOf<Protocol extends NodeProtocol, Type extends string> = BodyOf<
  Protocol,
  (ReplyTypeOf<Protocol, Type> | 'error') & TypeOf<Protocol>
>;

/** The protocol that a destination speaks. */
export type ProtocolAt<Protocol extends NodeProtocol, Dest> = Protocol extends { services: infer Services }
  ? Dest extends keyof Services
    ? Extract<Services[Dest], NodeProtocol>
    : Protocol
  : Protocol;

/** The fields of each kind of local event. */
export type EventsOf<Protocol extends NodeProtocol> = IfTyped<
  Protocol,
  Protocol extends { events: infer Events } ? Events & Omit<InvariantEvents, keyof Events> : InvariantEvents,
  Record<string, EventFields>
>;

/** The fields of an event as arguments. They may be omitted if none is required. */
export type EventArguments<Fields> = Record<never, never> extends Fields ? [fields?: Fields] : [fields: Fields];
