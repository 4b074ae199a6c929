import type { Verdict, Violation } from '../../../checkers/base/verdict.js';
import { findFinalPhase } from '../../../checkers/evidence/workloads/final-phase.js';
import { workloadOf } from '../../../checkers/evidence/workloads/objects.js';
import { indexElements } from '../../../checkers/evidence/workloads/set-elements.js';
import type { History } from '../../history/history.js';

/** The rules whose violations each name one acknowledged write. */
const LOST_WRITE_RULES = ['exactly-once/lost', 'message-log/lost-write'];

/** Returns the events at which clients were told of writes that the listed violations report as lost. */
export function findLostAcknowledgements(history: History, checks: readonly Verdict[]): Set<number> {
  const ok = history.kindOf('client', 'ok');
  const rows = checks.flatMap(({ checker, violations }) => {
    if (checker === 'set')
      return findLostElements(
        history,
        violations.filter(({ rule }) => rule === 'lost'),
      );
    return violations
      .filter(({ rule }) => LOST_WRITE_RULES.includes(`${checker}/${rule}`))
      .flatMap(({ steps }) => steps.flatMap(({ events }) => events).find((row) => history.kind[row] === ok) ?? []);
  });
  return new Set(rows);
}

/** A violation of a set proves the loss of only one element, so all are looked up in the read that it cites. */
function findLostElements(history: History, violations: readonly Violation[]): number[] {
  if (violations.length === 0) return [];
  return (workloadOf(history, 'set') ?? []).flatMap((set) => {
    const { reads } = findFinalPhase(history, set);
    const cited = violations.flatMap(({ events }) => reads.findLast(({ end }) => events.includes(end)) ?? []);
    if (cited.length === 0) return [];
    const { proven } = indexElements(set.operations, set.log.isPreloaded);
    return cited.flatMap((read) => {
      const present = new Set(read.elements);
      return proven
        .filter(({ value, proof }) => proof!.end <= read.invoke && !present.has(value))
        .map(({ adds, proof }) => (adds.find(({ outcome }) => outcome === 'ok') ?? proof!).end);
    });
  });
}
