import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../../src/support/collections.js';
import { pluralize } from '../../src/support/pluralize.js';
import { nodeAt } from '../analysis/incarnations.js';
import { DECLINED, operationEffectsOf } from '../analysis/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../analysis/operations.js';
import { type Checker, type Findings, livenessRules } from '../core/checker.js';
import { createFindings, step } from '../core/findings.js';

/** Jepsen's `stats` checker. Without it, a node that rejects every write would be trivially consistent. */
export const stats: Checker = {
  name: 'stats',
  says: 'every kind of operation succeeds at least once',
  rules: livenessRules({ 'never-succeeded': 'every kind of operation that clients complete succeeds at least once' }),
  needs: { operations: 'a client operation' },
  check,
};

/**
 * A correct store rejects most compare-and-sets, and all of them until something is written. Fewer rejections in a row than
 * this may be chance, so they are left to the account of what the run exercised.
 */
const MIN_FAILED_COMPARISONS = 50;

function check(history: History): Findings {
  const findings = createFindings(history);
  const { count, invoke, end, ending, args, isHarness } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const kinds = new Map<string, { attempts: number; ok: number; declined: number; last: number }>();
  let operations = 0;
  for (let i = 0; i < count; i++) {
    if (isHarness(i) || end[i] < 0) continue;
    const kind = getOrCreate(kinds, String(args(i).do), () => ({ attempts: 0, ok: 0, declined: 0, last: i }));
    operations++;
    kind.attempts++;
    kind.ok += Number(ending[i] === ENDED_OK);
    kind.declined += Number(effects[i] === DECLINED);
    kind.last = i;
  }
  const hasWritten = (kinds.get('write')?.ok ?? 0) > 0;
  for (const [name, { attempts, ok, declined, last }] of kinds) {
    if (ok > 0 || (declined === attempts && (attempts < MIN_FAILED_COMPARISONS || !hasWritten))) continue;
    const why = history.why(end[last]) || 'no reason recorded';
    findings.violation(
      'never-succeeded',
      `"${name}" never succeeded in ${pluralize(attempts, 'attempt')}. The last one ended with: ${why}`,
      step(`${nodeAt(history, invoke[last])} makes the last attempt`, invoke[last], end[last]),
    );
  }
  return findings.done({ operations });
}
