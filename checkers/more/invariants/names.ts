import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { findingIdOf, type NamedRule } from '../../base/finding-id.js';
import { truncateMessage } from '../../base/findings.js';
import { invariantClaimsOf, isName } from '../../evidence/replicas/invariant-events.js';

/** Returns the name of the invariant that a key is an instance of: `leader/*` for `leader/7` and for `["leader", 7]`. */
export function nameOfInvariantKey(key: unknown): string {
  const parts = [key].flat().map((part) => (typeof part === 'string' ? part : canonicalJson(part)));
  return truncateMessage(maskNumbers(parts.join('/')));
}

/** Returns the IDs that the violations of the reported invariants would have. */
export function listReportedInvariants(history: History): string[] {
  const ids = (['agree', 'monotonic', 'assert'] as const).flatMap((rule) =>
    invariantClaimsOf(history, rule).flatMap(({ body: { key = null, name } }) => {
      if (rule === 'assert')
        return isName(name) ? findingIdOf('invariants', { rule, name: truncateMessage(name) }) : [];
      return key === null ? [] : findingIdOf('invariants', { rule, name: nameOfInvariantKey(key) });
    }),
  );
  return [...new Set(ids)];
}

/** A word with a digit is taken for an ID, except that the first word keeps a prefix, as in `slot-18`. */
function maskNumbers(text: string): string {
  return text.replace(/[\w-]+/g, (word, offset) => {
    const digit = word.search(/\d/);
    if (digit < 0) return word;
    return offset === 0 && !/^[\da-f-]{8,}$/i.test(word) ? `${word.slice(0, digit)}*` : '*';
  });
}

const MAX_SIMILAR_NAMES = 20;
const MAX_PATTERNS_PER_RULE = 200;

/**
 * Returns a function that bounds the number of names, because a node may build them from data. Of many similar names, it
 * replaces the later ones with their pattern, so that they leave room for other invariants.
 */
export function createNameLimiter(): (finding: NamedRule) => NamedRule {
  const patternsByRule = new Map<string, Map<string, Set<string>>>();
  return ({ rule, name }) => {
    if (name === undefined) return { rule };
    const patterns = patternsByRule.getOrInsertComputed(rule, () => new Map<string, Set<string>>());
    const pattern = maskNumbers(name).replace(/([/:]).*/s, '$1*');
    if (patterns.size === MAX_PATTERNS_PER_RULE && !patterns.has(pattern)) return { rule, name: '*' };
    const similar = patterns.getOrInsertComputed(pattern, () => new Set<string>());
    if (similar.size < MAX_SIMILAR_NAMES) similar.add(name);
    return { rule, name: similar.has(name) ? name : pattern };
  };
}
