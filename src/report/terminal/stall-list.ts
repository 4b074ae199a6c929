import type { History } from '../../history/history.js';
import { readStallEvents, type StallEvent } from '../../history/stall-events.js';
import { pluralize } from '../../support/text/pluralize.js';

/** Most random stalls have nothing to do with the failure, so their lines are listed only if there are few. */
const MAX_RANDOM_LINES = 3;
const MAX_LISTED_LINES = 12;

/** Returns sentences that say where threads or goroutines stalled in a failing run. They are not escaped. */
export function describeStalls(history: History): string[] {
  const stalls = readStallEvents(history);
  const byLine = new Map<string, StallEvent[]>();
  for (const stall of stalls) {
    const key = `${stall.node} ${stall.at}`;
    if (!byLine.has(key)) byLine.set(key, []);
    byLine.get(key)!.push(stall);
  }
  const areListed = Array.isArray((history.header.scenario as { stalls?: unknown } | null)?.stalls);
  if (byLine.size > (areListed ? MAX_LISTED_LINES : MAX_RANDOM_LINES))
    return [
      `${stalls[0]!.thread ? 'Threads' : 'Goroutines'} stalled ${stalls.length} times. "explore --shrink" finds the stalls that the failure needs.`,
    ];
  return [...byLine.values()].map((group) => {
    const { node, at, thread } = group[0]!;
    const longest = formatStallLength(group.reduce((max, { length }) => Math.max(max, length), 0));
    const extent = group.length === 1 ? `for ${longest}` : `${pluralize(group.length, 'time')}, for up to ${longest}`;
    return `A ${thread ? 'thread' : 'goroutine'} of ${node} stalled at ${at} ${extent}.`;
  });
}

export function formatStallLength(ns: number): string {
  return `${Number((ns / 1e6).toFixed(3))} ms`;
}
