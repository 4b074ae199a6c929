import type { History } from '../../src/history/history.js';
import { WHY_TIMEOUT } from '../../src/history/recorded-why.js';
import { nodeAt } from '../evidence/events/incarnations.js';

/**
 * If a client stopped retrying or waiting for an operation, says so: `c1 gave up after 770 ms and 15 requests`. A node's
 * last error alone would suggest that the node could never have succeeded. `invoke` and `end` are the operation's events.
 */
export function formatGaveUp(history: History, invoke: number, end: number): string | undefined {
  const { kind, process, time, to, type } = history;
  const send = history.kindOf('relay', 'send');
  const requests: string[] = [];
  for (let row = invoke; row < end; row++)
    if (kind[row] === send && process[row] === process[invoke]) requests.push(`${type[row]} ${to[row]}`);
  const hasRetried = new Set(requests).size < requests.length;
  const why = history.why(end);
  if (requests.length === 0 || why === '' || why === 'crash' || !(hasRetried || why === WHY_TIMEOUT)) return undefined;
  const count = hasRetried ? ` and ${requests.length} requests` : '';
  return `${nodeAt(history, invoke)} gave up after ${formatWait(time[end] - time[invoke])}${count}`;
}

/** Formats nanoseconds. Durations under a second use milliseconds, so that a short timeout does not print as 0.0 s. */
export function formatWait(ns: number): string {
  return ns < 1e9 ? `${Number((ns / 1e6).toPrecision(3))} ms` : `${(ns / 1e9).toFixed(1)} s`;
}
