import type { LazyJson } from './json/lazy-json.js';

/**
 * The events of a history: every line after the header, except checkpoints.
 *
 * A line is one flat JSON object with the field names below. The recorder sets all fields except `body` and those
 * marked as claims. `body` is the payload, verbatim. A claim is copied from the payload and may be wrong.
 */

/** The source of an event. It is derived from the NATS subject, never from a payload. */
export type EventSourceName = 'client' | 'relay' | 'node' | 'fault' | 'disk' | 'run';

/** The event kinds of each source. The kinds of local events are defined by each system's spec instead. */
export const EVENT_KINDS = {
  client: ['invoke', 'ok', 'fail', 'info'],
  relay: ['send', 'deliver', 'hold', 'drop', 'garbled'],
  fault: ['begin', 'end', 'strike', 'missed'],
  disk: [
    'append',
    'truncate',
    'replace',
    'sync',
    'failed',
    'lost',
    'torn',
    'flipped',
    'overwrite',
    'create',
    'mkdir',
    'rename',
    'remove',
    'undone',
    'link',
    'nospace',
    'attribute',
    'cached',
  ],
  run: [
    'start',
    'ready',
    'misbehaved',
    'silent',
    'stalled',
    'given',
    'reference',
    'unresolved',
    'retry',
    'trial',
    'trials',
    'warmed-up',
    'episode',
    'skipped',
    'planned',
    'resharded',
    'exit',
    'member-ready',
    'member-event',
    'member-reply',
    'member-output',
    'member-stall',
    'member-loss',
    'member-disk-error',
    'lost-reply',
    'operator',
    'member-exit',
    'member-restart',
    'unrecovered',
    'crash',
    'stall',
    'traffic',
    'stop',
    'settled',
    'unsettled',
    'pending',
    'calm',
    'healed',
    'catch-up',
    'done',
    'misprint',
    'output',
  ],
} as const satisfies Record<Exclude<EventSourceName, 'node'>, readonly string[]>;

/**
 * Local events that a node of any system may report. When a built-in node sends no `Ts-Seen`, these events have a
 * `handed` field: the number of deliveries that had been passed to it by then.
 */
export const NODE_KINDS = {
  /** `{delivery}`: the node consumed this delivery, possibly out of order. */
  recv: 'recv',
  /** `{timer}`: the n-th timer that this incarnation set has fired. */
  timer: 'timer',
  /** `{ns}`: the program read its clock and got this value. */
  now: 'now',
  /** `{sync, error?}`: the n-th disk sync that this incarnation requested has completed. */
  synced: 'synced',
} as const;

/** Local events in which a node of any system may state its own invariants. The checker `invariants` reads them. */
export const INVARIANT_KINDS = ['agree', 'monotonic', 'assert', 'reached'] as const;

/** The sender of `init`, `dump` and `outcome` requests. No node or client may use this name. */
export const HARNESS = 'harness';

/** The harness's name in a run of a Maelstrom system, whose nodes recognize a client by the initial `c`. */
export const MAELSTROM_HARNESS = 'c0';

/** The services that the harness provides in such a run. */
export const MAELSTROM_SERVICES: readonly string[] = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

/** Returns the name under which the harness appears in a history. */
export function harnessOf(header: { harness?: string | undefined }): string {
  return header.harness ?? HARNESS;
}

/** The built-in client that performs the migrations of `move` and `reshard`. Only runs with those have it. */
export const ADMIN_CLIENT = 'admin';

/** The client that sends the requests of `given`. */
export const GIVEN_CLIENT = 'given';

/** Returns the client that finds out whether a node serves requests, in a scenario that waits for that. */
export const probeClientOf = (node: string) => `probe-${node}`;

/** The conditions of an `until` step that wait for service. */
export const SERVICE_CONDITIONS = ['serving', 'serving reads'] as const;

export type ServiceCondition = (typeof SERVICE_CONDITIONS)[number];

export const isServiceCondition = (until: unknown): until is ServiceCondition =>
  SERVICE_CONDITIONS.includes(until as ServiceCondition);

/** Whether a scenario has probe clients. It may be resolved, or as it is written. */
export function awaitsService({ workload, steps }: { workload?: unknown; steps?: unknown }): boolean {
  const hasStep = Array.isArray(steps) && steps.some((step) => isServiceCondition(step?.until));
  return hasStep || Object(workload).awaitService === true;
}

/** The argument that names the user whose session a request to a service has. */
export const USER_ARGUMENT = '$user';

export function userOfArguments(args: Readonly<Record<string, unknown>>): string | undefined {
  const user = args[USER_ARGUMENT];
  return typeof user === 'string' ? user : undefined;
}

/** Valid names for nodes and clients. */
export const ID_PATTERN = /^[a-z][a-z0-9-]{0,31}$/;

/** Valid kinds of events. None of these characters needs an escape in JSON. */
export const KIND_PATTERN = /^[A-Za-z][\w.:-]{0,63}$/;
export const KIND_SYNTAX = 'a letter, and then up to 63 letters, digits, "_", "-", "." or ":"';

/** The `handling` of an event that a timer caused. Deliveries count from 1. */
export const HANDLING_TIMER = 0;

/** An event without the two fields that the recorder adds: `i` (its index) and `t` (nanoseconds since the start). */
export interface EventLine {
  v: EventSourceName;
  k: string;
  /** The node or client that the event belongs to, such as the sender or the receiver. Absent for run-wide events. */
  node?: string;
  /**
   * The incarnation of `node`, counting from 1. A client starts a new incarnation after each `info`. The old
   * incarnation starts no more operations, but its last operation may still send and receive messages.
   */
  life?: number;
  /** For `send`, `garbled` and local events: their order of arrival in this incarnation, from 1 and without gaps. */
  seq?: number;
  /** For `send` and `garbled`: the destination. */
  to?: string;
  /** Claims copied from the body of a `send`. */
  type?: string;
  msgId?: number;
  inReplyTo?: number;
  /** Claims copied from the body of a `send` or a local event. */
  clock?: number;
  tx?: string;
  /** The `Ts-Seq` header. It is recorded only if it differs from `seq`. */
  claimedSeq?: number;
  /** The `Ts-Seen` header: the node had consumed all deliveries up to and including this number. */
  seen?: number;
  /**
   * For a send or local event of a simulated program that has no `seen`: the number of the delivery that the program was
   * handling, or HANDLING_TIMER.
   */
  handling?: number;
  /** For `deliver`: the delivery number within the receiver's incarnation, counting from 1. */
  delivery?: number;
  /** For `deliver`, `hold` and `drop`: the `node`, `life` and `seq` of the message's `send` event. */
  from?: string;
  fromLife?: number;
  fromSeq?: number;
  /** For `deliver` and `drop` of a duplicated message: the number of the copy. The original is 0 and is not written. */
  copy?: number;
  /** For client events: the operation number, counting from 1 across all incarnations of the client. */
  op?: number;
  /** For fault events: the position of the fault in the scenario, counting from 1. */
  fault?: number;
  /** The reason for a `hold`, `drop`, `garbled`, `exit`, `fail` or `info`, as a word or a short sentence. */
  why?: string;
  /** One JSON object as text: a message body, the fields of a local event, or an operation's arguments or result. */
  body?: string | Uint8Array;
  /** For `garbled`: the payload in base64, truncated if it is long. */
  raw?: string;
}

/** An event that is about to be recorded. A body from an in-process program need not be serialized yet. */
export type NewEvent = Omit<EventLine, 'body'> & { body?: EventLine['body'] | LazyJson };

/** The author of the events that the adapter of a cluster reports, and the name of its simulated machine. */
export const ADAPTER_NAME = 'adapter';

/** The field of an adapter's reply that names the member it asked, if that is not its own. */
export const ASKED_MEMBER = 'asked_member';
/**
 * The value of that field. On NATS the broker chooses the member, so the field only has the subject on which the reply arrived, if
 * one did. A `member-reply` event with the same `inbox` names the member.
 */
export type AskedMember = string | { inbox?: string };

/** The field of a reply with what an adapter returned, if the reply's own fields cannot express it, as for a list. */
export const WHOLE_RESULT = '$result';
/** The field of an adapter's error which says that the request used up its time. */
export const TIMED_OUT = 'timed_out';
/** The field of such an error which says that a console printed nothing that matches, so the pattern may be at fault. */
export const UNMATCHED = '$unmatched';
/** The field of an adapter's error which says that the adapter has thrown it: `timeout` or `error`. */
export const THROWN = '$thrown';
/** The field of an adapter's reply with the HTTP status that the adapter has received, unless that was a success. */
export const HTTP_STATUS = '$status';
/** Without this pause of an adapter, the clients of a member that is down would fill the history with refused connections. */
export const PAUSE_AFTER_EXCEPTION_MS = 100;
