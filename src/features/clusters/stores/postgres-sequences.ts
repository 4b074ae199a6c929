/**
 * Moves each sequence of a PostgreSQL server to a range of its own, so that a generated ID resembles no other value. The next booking
 * then gets an ID such as 20,000,001 instead of 3, which could also be a number of seats.
 *
 * Some runs need a sequence in its original range again. So a moved sequence has two positions, of which the server has one and this
 * module remembers the other. Switching swaps them, and therefore neither range hands out an ID twice.
 */

import { type PostgresQuery, queryDatabases } from './postgres-connections.js';
import { type SavePoint, startOfIdRange } from './store.js';

interface MovableSequence {
  /** The OID of the sequence. */
  relation: number;
  /** Whether a client may hold a block of its IDs. */
  isPooled: boolean;
  /** Whether it fills no column. */
  isStandalone: boolean;
}

interface MovedSequence extends Omit<MovableSequence, 'isPooled'> {
  database: string;
  isInOriginalRange: boolean;
  /** Its next value in the range in which it is not now. */
  otherNext: string;
}

type SequenceId = Pick<MovedSequence, 'database' | 'relation'>;

const keyOf = ({ database, relation }: SequenceId) => `${relation} ${database}`;

export function createSequenceMover(query: PostgresQuery) {
  let moved: MovedSequence[] = [];
  /** How far each sequence had come in its own range before it was rewound, by database and OID. */
  const reached = new Map<string, number>();

  function noteReached(sequence: SequenceId, value: string | null): void {
    reached.set(keyOf(sequence), Math.max(reached.get(keyOf(sequence)) ?? 0, Number(value)));
  }

  /**
   * Moves the sequences of these databases to their own ranges. A mark moves only the pooled ones. No sequence moves backwards, so
   * a block of IDs that a client holds is never handed out again.
   */
  async function move(databases: readonly string[], { isMark, idOffset }: SavePoint): Promise<void> {
    const sequences = await queryDatabases<MovableSequence>(query, databases, 'movableSequences');
    const moves = sequences.map((sequence, i) => ({
      ...sequence,
      start: Math.max(startOfIdRange(i, sequences.length, idOffset), reached.get(keyOf(sequence)) ?? 0),
    }));
    moved = [];
    for (const database of databases) {
      const own = moves.filter((one) => one.database === database && (one.isPooled || !isMark));
      const relations = own.map(({ relation }) => relation);
      const starts = own.map(({ start }) => start);
      const originals = await query<{ relation: number; next: string }>(database, 'moveSequences', relations, starts);
      for (const { relation, next } of originals) {
        const { isPooled, isStandalone } = own[relations.indexOf(relation)]!;
        // A pooled sequence never switches back, because a block of IDs that a client holds must not be handed out twice.
        if (!isPooled) moved.push({ database, relation, isStandalone, isInOriginalRange: false, otherNext: next });
      }
    }
  }

  /** Puts the sequences that `unmoved` names in their original ranges, and the others in their own. */
  async function switchRanges(unmoved: SavePoint['unmoved']): Promise<void> {
    for (const sequence of moved) {
      const needsOriginalRange = unmoved === 'all' || (unmoved === 'standalone' && sequence.isStandalone);
      if (needsOriginalRange === sequence.isInOriginalRange) continue;
      const { database, relation, otherNext } = sequence;
      const [previous] = await query<{ next: string }>(database, 'placeSequence', relation, otherNext);
      if (needsOriginalRange) noteReached(sequence, previous!.next);
      Object.assign(sequence, { isInOriginalRange: needsOriginalRange, otherNext: previous!.next });
    }
  }

  /**
   * Call before a rewind. A member may remember the highest ID that it has seen, and find its database inconsistent if a sequence is
   * behind that. So the next move continues where the sequence was.
   */
  async function rememberPositions(): Promise<void> {
    for (const [database, own] of Map.groupBy(moved, (one) => one.database)) {
      const relations = own.map(({ relation }) => relation);
      const values = await query<{ relation: number; last: string | null }>(database, 'lastValues', relations);
      for (const { relation, last } of values) noteReached({ database, relation }, last);
    }
  }

  return { move, switchRanges, rememberPositions };
}
