import { endSentence } from '../../checkers/base/findings.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import type { History } from '../history/history.js';
import { importWarningsOf, skippedWriteOf, whyVerdictIsRuledOut } from '../history/import-notes.js';

/** Withdraws the verdicts that the importer of a history cannot support, and adds its warnings. */
export function qualifyImportedChecks(history: History, checks: readonly Verdict[]): Verdict[] {
  const skippedWrite = skippedWriteOf(history);
  // A failure that may stem from a misreading is no pass either, even if the other checks pass.
  const doubt = describeDoubtfulFailure(history, checks);
  const supported = checks.map((check) => {
    // A write that the checker did not see can explain an apparent violation, and can hide a real one.
    if (skippedWrite !== undefined)
      return withoutVerdict(check, {
        why: `the operation ${skippedWrite} was skipped, and it may have written`,
        remedy: 'remove such operations from the log if they do not affect the checked data',
      });
    const why = doubt ?? whyVerdictIsRuledOut(history, check.verdict);
    return why === undefined ? check : withoutVerdict(check, { why });
  });
  return withImportWarnings(supported, importWarningsOf(history));
}

/** Returns why a failure cannot be trusted, and the violation, which may be on another line than the doubt. */
function describeDoubtfulFailure(history: History, checks: readonly Verdict[]): string | undefined {
  const violation = checks.find(({ verdict }) => verdict === 'fail')?.violations[0];
  const doubt = whyVerdictIsRuledOut(history, 'fail');
  if (violation === undefined || doubt === undefined) return undefined;
  return `${endSentence(doubt)} Possible violation: ${violation.summary.replace(/\.$/, '')}`;
}

function withoutVerdict(
  { checker, options, coverage }: Verdict,
  explanation: { why: string; remedy?: string },
): Verdict {
  return {
    checker,
    options,
    verdict: 'unknown',
    reason: 'incomplete-history',
    ...explanation,
    violations: [],
    coverage: { counts: coverage.counts, warnings: [], unjudged: coverage.unjudged },
  };
}

/** Adds the warnings from importing a log to every verdict. */
function withImportWarnings(checks: Verdict[], importWarnings: readonly string[]): Verdict[] {
  if (importWarnings.length === 0) return checks;
  return checks.map((check) => {
    const warnings = [...check.coverage.warnings, ...importWarnings];
    return { ...check, coverage: { ...check.coverage, warnings } };
  });
}
