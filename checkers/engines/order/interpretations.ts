import type { Interpretation } from '../../../src/history/object-log.js';
import type { Findings } from '../../base/checker.js';

/** The rule that a doubt leaves unchecked, and the words that complete "the log ...". */
const LINEARIZABILITY = { rule: 'no-order', holds: 'is linearizable', fails: 'is not linearizable' };

/**
 * Checks a log that may depend on unstated facts, such as the start value. It passes only under the strictest
 * interpretation, and fails only if it also fails under the weakest. In between, the verdict is unknown. A rival
 * reading must give the same verdict.
 *
 *     read 7, write 8            unknown: the register may have held 7 before the log began
 *     write 8, then read 7       a violation, whatever the register held before
 */
export function checkInterpretations<Log extends Interpretation<Log>>(
  log: Log,
  check: (log: Log) => Findings,
  { rule, holds, fails } = LINEARIZABILITY,
  alternatives = log.alternatives ?? [],
): Findings {
  const { inconclusive, rival, stricter } = log;
  const strict = check(log);
  if (rival !== undefined) {
    const other = check(rival.log());
    if (strict.violations.length > 0 && other.violations.length > 0) return other;
    if (strict.violations.length > 0 || other.violations.length > 0)
      return asUnknown(
        rule,
        { ...strict, violations: [], counts: { ...strict.counts, violations: 0 } },
        rival.question,
      );
    if (!isPass(other)) return other;
  }
  if (stricter !== undefined && isPass(strict) && check(stricter.log()).violations.length > 0)
    return asUnknown(rule, strict, stricter.why);
  if (strict.violations.length === 0)
    return inconclusive === undefined ? strict : asUnknown(rule, strict, inconclusive);
  const weakest = alternatives.at(-1);
  if (weakest === undefined) return strict;
  const weak = check(weakest.log());
  if (weak.violations.length > 0) return weak;
  if (!isPass(weak)) return asUnknown(rule, weak, `the log ${fails} unless ${weakest.condition}`);
  // Name only the assumption that matters.
  const { condition } = alternatives.slice(0, -1).find((one) => isPass(check(one.log()))) ?? weakest;
  return asUnknown(
    rule,
    { ...weak, counts: { ...strict.counts, violations: 0 } },
    `the log ${holds} only if ${condition}`,
  );
}

function isPass({ violations, unjudged = [] }: Findings): boolean {
  return violations.length === 0 && unjudged.length === 0;
}

/** Drops the certificate, which would prove a pass under an assumption. */
function asUnknown(rule: string, { certificate: _, ...findings }: Findings, why: string): Findings {
  return {
    ...findings,
    unjudged: [...(findings.unjudged ?? []), { rule, reason: 'ambiguous', why, code: 'unstated-assumption' }],
  };
}
