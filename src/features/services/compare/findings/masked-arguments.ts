import type { History } from '../../../../history/history.js';
import { canonicalJson } from '../../../../history/json/exact-json.js';
import { maskQuotedData } from '../../../../history/output-masking.js';
import type { TrialEvent } from '../../../../history/trial-events.js';
import { SECRET_MASK } from '../../../../support/secrets/seen-secrets.js';
import { joinWithAnd } from '../../../../support/text/format-text.js';

/**
 * Two requests look the same in a report if they differ only in a secret. Returns a sentence on which of their masked arguments are
 * equal, or undefined if they have none in common. It has only the names, and nothing that is derived from one value, such as a
 * length or a digest, against which a guess could be tested.
 */
export function compareMaskedArguments(history: History, { requests }: TrialEvent): string | undefined {
  if (requests.length < 2) return undefined;
  const [first, second] = requests.map(({ events }) => {
    const body = history.body(events[0]);
    return new Map(listMaskedFields(body, maskQuotedData(body), []));
  });
  const shared = [...first.keys()].filter((name) => second.has(name));
  const differing = shared.filter((name) => first.get(name) !== second.get(name));
  // The history itself may have only a mask, which says nothing unless the whole requests are equal.
  const isKnown = (name: string) => requests[0].id === requests[1].id || !first.get(name)!.includes(SECRET_MASK);
  const equal = shared.filter((name) => !differing.includes(name) && isKnown(name));
  const clauses = [
    ...(differing.length > 0 ? [`differ in ${joinWithAnd(differing)}`] : []),
    ...(equal.length > 0 ? [`have the same ${joinWithAnd(equal)}`] : []),
  ];
  return clauses.length === 0 ? undefined : `Behind the masks, the two requests ${clauses.join(', and ')}.`;
}

/** Returns the path and the value of each field that has a mask in `shown`. A key that is itself masked is skipped. */
function listMaskedFields(value: unknown, shown: unknown, path: readonly string[]): [string, string][] {
  if (typeof shown === 'string') return shown.includes(SECRET_MASK) ? [[path.join('.'), canonicalJson(value)]] : [];
  if (typeof shown !== 'object' || shown === null) return [];
  return Object.entries(Object(value)).flatMap(([key, field]) =>
    listMaskedFields(field, Object(shown)[key], [...path, key]),
  );
}
