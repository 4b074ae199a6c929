import type { Kind, Process } from '../../history/history.js';

/**
 * A history as the time line of a page reads it: columns of numbers, and what events say in blocks that are unpacked when somebody
 * looks. All is packed and spelt in Base64, so that nothing in it can be taken for a part of the page.
 */
export interface PackedMetadata {
  readonly length: number;
  readonly kinds: readonly Kind[];
  readonly processes: readonly Process[];
  readonly types: readonly string[];
  readonly participants: readonly string[];
  /** Nodes stand below those who ask them. */
  readonly nodes: readonly string[];
  /** Places of the events that prove something, those of the first violation before others. */
  readonly witness: readonly number[];
}

/**
 * Columns of whole numbers, by place on the page. `row`: which event of the history it is, `ref` and `taken` as distances: back to
 * its cause, and on to the event by which a delivery had been read; 0: none. `tx`: equal for events of one transaction; -1: none.
 */
export const PACKED_COLUMNS = ['row', 'kind', 'process', 'type', 'to', 'seq', 'tx', 'ref', 'taken'] as const;

/** Events whose words are unpacked together. */
export const EVENTS_PER_BLOCK = 4096;

/** Between events of a block, and between what one said and why. Neither can stand in JSON. */
export const [EVENT_SEPARATOR, REASON_SEPARATOR] = ['\u0002', '\u0001'];
