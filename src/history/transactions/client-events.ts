import type { History } from '../history.js';
import { TX_OUTCOME } from './model.js';

/** What a row means for a client's operation: its OUTCOME where it ends one, INVOKE where it begins one, else -1. */
export const INVOKE_CODE = 3;

/** By kind of event: see INVOKE. */
export function clientEventCodes(history: History): Int8Array {
  return Int8Array.from(history.kinds, ({ v, k }) => {
    if (v !== 'client') return -1;
    return k === 'invoke' ? INVOKE_CODE : ((TX_OUTCOME as Record<string, number>)[k] ?? -1);
  });
}

/** Numbers the processes of clients as sessions, in the order in which they are asked for. */
export function createSessionNumbering(history: History): (process: number) => number {
  const numbers = new Int32Array(history.processes.length).fill(-1);
  let count = 0;
  return (process) => {
    if (numbers[process]! < 0) numbers[process] = count++;
    return numbers[process]!;
  };
}

/** Rows of invokes that no completion refers to, in order. */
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
