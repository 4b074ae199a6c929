import { rulesInReportOrder } from '../../../../checkers/base/violation-order.js';
import { EXIT, exitCodeOf } from '../../../app/exit-code.js';
import { chooseRequirementToQuote, nameScenarioOf } from '../../../conform/conclusion.js';
import type { ConformanceOutcome } from '../../../conform/test-conformance.js';
import { deriveReportOutcome } from '../../../report/outcome.js';
import { type Report, scenarioNameOf } from '../../../report/report.js';
import type { RequirementResult } from '../../../report/requirements.js';

/** What the suite made of a mutant. The field names appear in `selftest --json`. */
export interface MutantOutcome {
  name: string;
  /** The requirement that its author says it breaks. */
  breaks?: string;
  status: 'killed' | 'survived' | 'undecided';
  /** What the run that killed it showed, or why the suite is undecided. */
  why?: string;
  /** The scenario that killed it. Absent if the generated search did. */
  scenario?: string;
  /** The violated rules, most important first. */
  violated?: string[];
  /** The requirements that the report gave as broken, beginning with the one under "Fix next". */
  quoted?: string[];
}

/** `ofReference` is what the reference made of the requirement that the mutant breaks. */
export function assessMutant(
  ofReference: RequirementResult | undefined,
  { runs, search, summary, code, suiteReport }: ConformanceOutcome,
): Omit<MutantOutcome, 'name'> {
  const { requirements = [] } = summary;
  const reports = runs.map(({ report }) => report);
  const killer = [...reports, ...(search?.failures ?? [])].find(showsBug);
  if (killer !== undefined) {
    const leading = chooseRequirementToQuote(killer, requirements, nameScenarioOf(killer, search)).requirement;
    const broken = requirements.filter(({ status, level }) => status === 'broken' && level === 'must');
    return {
      status: 'killed',
      why: deriveReportOutcome(killer).summary,
      ...(reports.includes(killer) && { scenario: scenarioNameOf(killer.file!) }),
      violated: rulesInReportOrder(killer.checks),
      quoted: [...new Set([...(leading ? [leading] : []), ...broken].map((one) => one.name))],
    };
  }
  const warned = requirements.find((one) => one.name === ofReference?.name && one.level === 'should' && one.failedIn);
  if (warned !== undefined && ofReference?.status === 'broken')
    return { status: 'undecided', why: `the reference gives the same warning: ${ofReference.why}` };
  if (warned !== undefined)
    return {
      status: 'killed',
      why: warned.why!,
      scenario: warned.failedIn![0],
      violated: [],
      quoted: [warned.name],
    };
  if (code === EXIT.asExpected) return { status: 'survived' };
  const unpassed = reports.find(({ broken }) => broken) ?? suiteReport ?? reports.find(({ asExpected }) => !asExpected);
  const why = unpassed?.broken ?? (unpassed && deriveReportOutcome(unpassed).summary) ?? search?.passes.why;
  return { status: 'undecided', why: why ?? 'the suite did not run to its end' };
}

/** A program that cannot even start fails every suite, so a run that broke shows nothing about this one. */
function showsBug(report: Report): boolean {
  return report.broken === undefined && exitCodeOf(report) === EXIT.notAsExpected;
}
