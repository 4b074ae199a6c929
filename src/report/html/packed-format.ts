import type { TrafficExchange } from '../../history/exchange.js';
import type { Kind, Process } from '../../history/history.js';

/**
 * The timeline script reads a history as this metadata, numeric columns, and blocks of event bodies that it decodes on
 * demand. Everything is gzipped and Base64-encoded, so no data can be mistaken for markup. A "position" is an event's
 * index among the packed events, which may be a subset of the history.
 */
export interface PackedMetadata {
  readonly length: number;
  readonly kinds: readonly Kind[];
  readonly processes: readonly Process[];
  readonly types: readonly string[];
  readonly participants: readonly string[];
  /** Names of the nodes and of all members, whose lanes are drawn above those of the clients. */
  readonly nodes: readonly string[];
  /** Positions of the witness events, starting with those of the first violation. */
  readonly witness: readonly number[];
  /** Positions of the events on which the timeline opens. It selects the last one in this list. */
  readonly focus: readonly number[];
  /** The position of the fault at which the page opens, if it does not open at `focus`. */
  readonly openingFault?: number | undefined;
  /** False if the times are only a counter. */
  readonly hasTimes: boolean;
  readonly isSimulated: boolean;
  readonly faults: readonly FaultBand[];
  readonly logs: readonly PlacedLog[];
  readonly traffic?: PackedTraffic | undefined;
}

/** The exchanges that fit on a page, and the number of the others. */
export interface PackedTraffic {
  exchanges: readonly PackedExchange[];
  omitted: number;
}

export interface PackedExchange extends TrafficExchange {
  /** Its index in the captured traffic. */
  index: number;
  /** Whether it is a handshake or an idle poll. */
  isRoutine: boolean;
  /** Whether the explanation of a violation has it. */
  isExplained: boolean;
}

/** A fault, between the positions of two events. */
export interface FaultBand {
  label: string;
  from: number;
  to: number;
  /** The nodes whose lanes are shaded. Empty for a fault of the network. */
  nodes: readonly string[];
  /** Whether it takes a node down. Where labels compete for room, crashes come first. */
  isCrash?: boolean;
}

/** A log of one incarnation. */
export interface PlacedLog {
  file: string;
  /** The node or member that wrote it. */
  author: string;
  /** The index of the incarnation in `processes`. */
  process: number;
  /** `at` is the index of the incarnation's last event up to `time`. A member without an adapter has no events. */
  lines: readonly { text: string; time?: number; at?: number }[];
  /** The number of the first of these lines in the file, counted from 1. */
  firstLine: number;
  /** The number of lines in the file. */
  lineCount: number;
}

/**
 * The integer columns, indexed by position.
 * - `row`: the event's index in the history, delta-encoded.
 * - `ref`: the distance back to the event's cause, or 0.
 * - `consumedAt`: the distance from a delivery to the first event that it may have influenced, or 0.
 * - `receipt`: twice the distance in the history from a delivery to its `findReceipt`, or -1 if the message was never read.
 * - `tx`: a number shared by the events of one transaction, or -1.
 */
export const PACKED_COLUMNS = [
  'row',
  'kind',
  'process',
  'type',
  'to',
  'seq',
  'tx',
  'ref',
  'consumedAt',
  'receipt',
] as const;

/** The number of event bodies that are compressed together. */
export const EVENTS_PER_BLOCK = 4096;

/** Separators between the events of a block, and between a body and its `why`. Neither can occur in JSON text. */
export const EVENT_SEPARATOR = '\u0002';
export const REASON_SEPARATOR = '\u0001';
