import type { History } from '../../src/history/history.js';
import { inOwnWords, operationMeaningOf, ownNameAt } from '../../src/history/meaning.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';

/**
 * Finds the snapshot that each marker and recording of a user's system belongs to. The algorithm of Chandy and Lamport needs no
 * names: a node records once for each snapshot, and sends one marker on each channel. If markers or recordings have no name, the
 * nth of each node or channel therefore belongs to the nth snapshot.
 */

export interface SnapshotNames {
  /** Returns undefined if the event belongs to no snapshot. */
  nameAt(row: number): string | undefined;
  /** Whether the snapshots are numbered, although the markers' names show that nodes took them in different orders. */
  isAmbiguous: boolean;
}

export const snapshotNamesOf = oncePerHistory((history): SnapshotNames => {
  const { record, channel } = history.header.spec.snapshots!;
  function givenAt(row: number): string | undefined {
    const { snapshot = null } = history.body(row);
    if (snapshot === null) return undefined;
    return typeof snapshot === 'string' ? snapshot : JSON.stringify(snapshot);
  }
  const markers = listMarkers(history);
  const [records, channels] = [record, channel].map((kind) => rowsOfKind(history, 'node', kind));
  const hasNames = (rows: Int32Array) => rows.length === 0 || rows.some((row) => givenAt(row) !== undefined);
  if ([markers, records, channels].every(hasNames)) return { nameAt: givenAt, isAmbiguous: false };

  const numbers = new Map<number, number>();
  function countOff(rows: Int32Array, peerAt: (row: number) => unknown): void {
    const counts = new Map<string, number>();
    for (const row of rows) {
      const key = `${nodeAt(history, row)} ${peerAt(row)}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      numbers.set(row, counts.get(key)!);
    }
  }
  countOff(markers, (row) => history.to[row]);
  countOff(records, () => '');
  countOff(channels, (row) => history.body(row).from);
  const markerNames = new Map<number, string | undefined>();
  function isOutOfOrder(row: number): boolean {
    const number = numbers.get(row)!;
    markerNames.set(number, markerNames.get(number) ?? givenAt(row));
    return markerNames.get(number) !== givenAt(row);
  }
  // A request or a reply may have a name that the numbering does not know, so it is left out.
  return { nameAt: (row) => numbers.get(row)?.toString(), isAmbiguous: markers.some(isOutOfOrder) };
});

/** Returns the send events of all markers. */
export function listMarkers(history: History): Int32Array {
  const type = history.typeOf(history.header.spec.snapshots!.marker ?? '');
  return rowsOfKind(history, 'relay', 'send').filter((row) => type >= 0 && history.type[row] === type);
}

/** Whether a client operation asks for a snapshot. `begin` is the type of its request, which need not be its name. */
export function isSnapshotRequest(history: History, operation: number): boolean {
  const { begin } = history.header.spec.snapshots!;
  if (begin === undefined) return false;
  const name = ownNameAt(history, clientOperationsOf(history).invoke[operation]);
  return name === begin || operationMeaningOf(inOwnWords(history).header.spec, name)?.request === begin;
}
