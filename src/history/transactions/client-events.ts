import type { History } from '../history.js';
import { TX_OUTCOME } from './model.js';

/** The code for an invoke. It differs from every TX_OUTCOME. */
export const INVOKE_CODE = 3;

/**
 * Returns a code for each entry in `history.kinds`: its TX_OUTCOME for a completion, INVOKE_CODE for an invoke, or -1.
 */
export function clientEventCodes(history: History): Int8Array {
  return Int8Array.from(history.kinds, ({ v, k }) => {
    if (v !== 'client') return -1;
    return k === 'invoke' ? INVOKE_CODE : ((TX_OUTCOME as Record<string, number>)[k] ?? -1);
  });
}

/** Returns a function that assigns consecutive session numbers to client processes, in order of first use. */
export function createSessionNumbering(history: History): (process: number) => number {
  const numbers = new Int32Array(history.processes.length).fill(-1);
  let count = 0;
  return (process) => {
    if (numbers[process]! < 0) numbers[process] = count++;
    return numbers[process]!;
  };
}

/** Returns the indexes of the invokes that never completed, in order. */
export function findOpenInvokes(history: History, codes: Int8Array): number[] {
  const ended = new Uint8Array(history.length);
  for (let row = 0; row < history.length; row++) {
    const code = codes[history.kind[row]!]!;
    if (code >= 0 && code !== INVOKE_CODE && history.ref[row]! >= 0) ended[history.ref[row]!] = 1;
  }
  const open: number[] = [];
  for (let row = 0; row < history.length; row++) {
    if (codes[history.kind[row]!] === INVOKE_CODE && ended[row] === 0) open.push(row);
  }
  return open;
}
