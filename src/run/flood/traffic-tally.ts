import { truncateText } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';

/** Counts what the nodes publish while an allowance runs out, so that the report can say who floods, and with what. */
export interface TrafficTally {
  /** `type` is that of a message, or the kind of an event. */
  add(node: string, type: string, bytes: number): void;
  /** `noun` names what was counted. */
  describe(noun: string): string;
}

const MAX_NAMED = 3;
const MAX_TYPE_LENGTH = 30;
/** The report mentions the size of the traffic if its average is at least this many bytes. */
const NOTABLE_BYTES = 1000;

export function createTrafficTally(now: () => number): TrafficTally {
  const start = now();
  const byNode = new Map<string, { count: number }>();
  const byType = new Map<string, { count: number }>();
  let total = 0;
  let totalBytes = 0;

  function listShares(counts: typeof byNode, format: (name: string) => string): string {
    const named = sortByCount(counts).slice(0, MAX_NAMED);
    const shares = named.map(([name, { count }]) => `${format(name)} ${Math.round((100 * count) / total)}%`);
    return [...shares, ...(counts.size > MAX_NAMED ? [`${counts.size - MAX_NAMED} more`] : [])].join(', ');
  }

  return {
    add(node, type, bytes) {
      byNode.getOrInsertComputed(node, () => ({ count: 0 })).count++;
      byType.getOrInsertComputed(type, () => ({ count: 0 })).count++;
      total++;
      totalBytes += bytes;
    },
    describe(noun) {
      const size = totalBytes / total < NOTABLE_BYTES ? '' : ` of ${Math.round(totalBytes / total / 1000)} kB`;
      const amount = `${pluralize(total, noun)}${size} in ${((now() - start) / 1e9).toFixed(3)} s`;
      const senders = listShares(byNode, (node) => node);
      const types = listShares(byType, (type) => `"${truncateText(type, MAX_TYPE_LENGTH)}"`);
      return `${amount}, from ${senders}; types ${types}`;
    },
  };
}

function sortByCount(counts: ReadonlyMap<string, { count: number }>) {
  return [...counts].sort(([, a], [, b]) => b.count - a.count);
}
