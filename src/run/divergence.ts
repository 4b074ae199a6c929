import { createHash } from 'node:crypto';
import { splitHistoryLines, withoutMachineDetails } from '../history/comparable-lines.js';

/** The first difference between two runs of the same scenario and seed. */
export interface Divergence {
  seed: number;
  /** Index of the event, or -1 if the headers differ. */
  row: number;
  /** The node of the event. If the two events belong to different nodes, the node of the earlier one. */
  node?: string;
  /** The differing line of each history. Absent if that history had already ended. */
  first?: string;
  second?: string;
  /** Where further runs have differed, if their launcher can trace them. */
  calls?: TraceDifference;
}

/** Where two traces of system calls part. A line is absent if its trace had ended. */
export interface TraceDifference {
  /** The last lines that both have, of the machine that differs. */
  before: string[];
  first?: string;
  second?: string;
}

/** Returns the first line in which two histories differ, or undefined if they record the same run. */
export function firstDivergence(first: Uint8Array, second: Uint8Array): Omit<Divergence, 'seed'> | undefined {
  if (Buffer.from(first).equals(second)) return undefined;
  const a = splitHistoryLines(first);
  const b = splitHistoryLines(second);
  const line = a.findIndex((text, index) => !isSameLine(text, b[index]));
  if (line < 0 && a.length === b.length) return undefined;
  const index = line < 0 ? a.length : line;
  const [event] = [a[index], b[index]].flatMap(parseEvent).sort((x, y) => x.t - y.t);
  return {
    row: event?.i ?? -1,
    ...(event?.node !== undefined && { node: event.node }),
    ...(a[index] !== undefined && { first: a[index] }),
    ...(b[index] !== undefined && { second: b[index] }),
  };
}

/** Returns a digest that is the same for two histories exactly if they have no divergence. */
export function digestRun(history: Uint8Array): string {
  return createHash('sha256').update(splitHistoryLines(history).map(withoutMachineDetails).join('\n')).digest('hex');
}

function isSameLine(first: string, second: string | undefined): boolean {
  return first === second || (second !== undefined && withoutMachineDetails(first) === withoutMachineDetails(second));
}

/** Returns an empty list if the line is not an event, such as the header or a checkpoint. */
function parseEvent(line: string | undefined): { i: number; t: number; node?: string }[] {
  const parsed = line === undefined ? {} : JSON.parse(line);
  return typeof parsed.i === 'number' ? [parsed] : [];
}
