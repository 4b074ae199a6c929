import { addIfAbsent } from '../../../src/support/collections.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { firstEntryAfter, formatLogMessage, logCallStep, type ObservedLog, observationStep } from './logs.js';
import { type LogOffset, type LogOperations, maxLogOffset } from './operations.js';

/**
 * Checks the listed committed offsets. The protocol leaves much open: they may be stale or go back, they may name the
 * last processed message or the next one, and a key without a commit may be listed with 0 or its first offset. Under
 * every reading, a consumer that resumes at the listed offset must not miss a message that nobody has committed.
 */
export function checkCommittedOffsets(
  { commits, listings, tokens }: LogOperations,
  logs: ReadonlyMap<string, ObservedLog>,
  findings: FindingsBuilder,
): void {
  const highestCommits = new Map<string, LogOffset>();
  let next = 0;
  for (const listing of listings.toSorted((a, b) => a.end - b.end)) {
    for (; next < commits.length && commits[next].invoke < listing.end; next++)
      for (const [key, offset] of commits[next].offsets)
        highestCommits.set(key, maxLogOffset(offset, highestCommits.get(key)));
    for (const [key, listed] of listing.offsets) {
      const highest = highestCommits.get(key);
      const missed = firstEntryAfter(logs.get(key), highest ?? -Infinity);
      if (missed === undefined || missed.offset >= listed) continue;
      if (!addIfAbsent(findings.reportedKeys, `commit ${missed.offset} ${key}`)) continue;
      const committed = highest === undefined ? 'any offset' : `more than offset ${highest}`;
      findings.lazyViolation('committed-ahead', () => [
        `the committed offset of key ${key} was listed as ${listed}, but no client had committed ${committed}. A consumer that resumes there misses ${formatLogMessage(tokens, missed.message)} at offset ${missed.offset}.`,
        observationStep(tokens, missed),
        logCallStep(listing, `lists the committed offsets and receives ${listed} for key ${key}`),
      ]);
    }
  }
}
