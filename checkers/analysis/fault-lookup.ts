import type { History } from '../../src/history/history.js';

/** Returns a function that tests whether any fault was active or fired between two events. */
export function createFaultLookup({ kinds, kind, seq, length }: History): (from: number, to: number) => boolean {
  /** For each event: the latest event up to it at which a fault fired, or the event itself while a fault is active. */
  const last = new Int32Array(length);
  const active = new Set<number>();
  let latest = -1;
  for (let row = 0; row < length; row++) {
    const { v, k } = kinds[kind[row]];
    if (v === 'fault' || (v === 'run' && (k === 'crash' || k === 'exit'))) latest = row;
    if (v === 'fault' && k === 'begin') active.add(seq[row]);
    else if (v === 'fault' && k === 'end') active.delete(seq[row]);
    last[row] = active.size > 0 ? row : latest;
  }
  return (from, to) => last[to] > from;
}
