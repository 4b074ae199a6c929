import { createHappensBefore } from '../../history/happens-before.js';
import type { History } from '../../history/history.js';

/** Returns the given events and all events that may have happened before them, in ascending order. */
export function causalPastRows(history: History, events: ReadonlySet<number>): Int32Array {
  const { length, process, position, ref, processes } = history;
  const last = Math.max(-1, ...events);
  const known = new Int32Array(processes.length);
  const happensBefore = createHappensBefore(history, 'may');
  for (const row of [...events].sort((a, b) => a - b)) {
    happensBefore.step(row);
    if (process[row]! < 0) continue;
    for (const [p, count] of happensBefore.vector(process[row]!).entries()) known[p] = Math.max(known[p]!, count);
  }
  const isPast = Uint8Array.from({ length }, (_, row) =>
    Number(events.has(row) || (row <= last && position[row]! >= 0 && position[row]! < known[process[row]!]!)),
  );
  // Events outside program order, such as deliveries, are included if they have no cause or their cause is included.
  return Int32Array.from(Array(length).keys()).filter(
    (row) => isPast[row] === 1 || (row <= last && position[row]! < 0 && (ref[row]! < 0 || isPast[ref[row]!] === 1)),
  );
}
