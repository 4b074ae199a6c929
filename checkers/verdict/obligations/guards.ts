import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { memberViewOf } from '../../evidence/members/member-view.js';
import type { RunFacts } from './run-facts.js';

/**
 * A guard whose message or event never occurs checks nothing, and may be misspelled. A scenario that Touchstone wrote need not
 * reach it, but some run of its search must.
 */
export function requireAppliedGuards({ history, checks, author }: RunFacts): Obligation[] {
  const { mutualExclusion, definedAt } = history.header.spec;
  const { messages = [], events = [] } = mutualExclusion?.guards ?? {};
  const place = definedAt?.mutualExclusion;
  const check = checks.find(({ checker }) => checker === 'mutual-exclusion');
  if (place === undefined || check?.verdict !== 'pass') return [];
  const { types, kinds } = memberViewOf(history) ?? history;
  const reported = kinds.flatMap(({ v, k }) => (v === 'node' ? k : []));
  const isRequired = !check.request.optional;

  function requireOccurrence(key: 'messages' | 'events', name: string, seen: readonly string[]): Obligation {
    const obligation = obligate('rule', `the guard "${name}" applies`, place!, isRequired);
    if (seen.includes(name)) return obligation.met();
    const group = `no node ${key === 'messages' ? 'sent' : 'reported'} "${name}", so mutualExclusion.guards.${key} checked nothing for it`;
    const similar = didYouMean(name, seen);
    const advice = similar === undefined ? 'Check the name, and the workload' : `Did you mean "${similar}"?`;
    const why = `${place}: ${group}. ${advice}`;
    return author === 'user'
      ? obligation.open(why, { group, cause: 'chance' })
      : obligation.note(why, { group, cause: 'chance', isRequiredOnce: isRequired });
  }

  return [
    ...messages.map((name) => requireOccurrence('messages', name, types)),
    ...events.map((name) => requireOccurrence('events', name, reported)),
  ];
}
