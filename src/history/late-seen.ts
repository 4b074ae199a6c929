import type { History } from './history.js';

/**
 * Returns 1 for each process that may set `seen` only after its handler, so that it is one behind. Such a program uses stdio, and
 * its reply to `init` does not count that line. It is cleared once a reply counts its request, if that was the latest input.
 *
 * The simulator knows which line an output follows, and has corrected `seen` already.
 */
export function findLateSeen(history: History): Uint8Array {
  const { kind, process, ref, seen, seq, type, msgId, length } = history;
  const isLate = new Uint8Array(history.processes.length);
  const init = history.typeOf('init');
  if (history.header.host === 'sim' || init < 0) return isLate;
  const send = history.kindOf('relay', 'send');
  const deliver = history.kindOf('relay', 'deliver');
  /** For each process: its latest delivery. */
  const latest = new Int32Array(isLate.length);
  for (let row = 0; row < length; row++) {
    const request = ref[row]!;
    if (request < 0) continue;
    if (kind[row] === deliver) latest[process[row]!] = row;
    else if (kind[row] !== send) continue;
    // On NATS, `init` has the `msg_id` 0, and need not be counted.
    else if (type[request] === init) isLate[process[row]!] = Number(msgId[request]! > 0 && seen[row]! < 1);
    else if (ref[latest[process[row]!]!] === request && seen[row] === seq[latest[process[row]!]!])
      isLate[process[row]!] = 0;
  }
  return isLate;
}
