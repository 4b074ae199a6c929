import type { History } from './history.js';

/** The body of a `stall` event: one thread or goroutine of a node sleeps at a source line, while the others run. */
export interface RecordedStall {
  /** The source line, as `file:line`. */
  at: string;
  /** Which of the incarnation's passes through that line stalls, counting from 1. */
  nth: number;
  /** In ns. */
  length: number;
  /** Set by the native simulator. Otherwise a goroutine stalls. */
  thread?: boolean;
}

export type StallEvent = RecordedStall & { node: string; life: number };

export function readStallEvents(history: History, firstRow = 0): StallEvent[] {
  const ofNode = history.kindOf('run', 'stall');
  const ofMember = history.kindOf('run', 'member-stall');
  const stalls: StallEvent[] = [];
  for (let row = firstRow; Math.max(ofNode, ofMember) >= 0 && row < history.length; row++) {
    const process = history.kind[row] === ofNode ? history.processes[history.process[row]!] : undefined;
    if (process === undefined && history.kind[row] !== ofMember) continue;
    const { member, life, at, nth, length, thread } = history.body(row);
    stalls.push({
      node: process?.participant ?? String(member),
      life: process?.life ?? Number(life),
      at: String(at),
      nth: Number(nth),
      length: Number(length),
      ...(thread === true && { thread }),
    });
  }
  return stalls;
}
