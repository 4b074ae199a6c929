import { isDefect, sortObligations } from '../../../../checkers/base/obligation.js';
import type { ConformanceRun } from '../../../app/run/conformance-run.js';
import type { ConformanceSummary } from '../../../conform/report/summary.js';
import { scenarioNameOf } from '../../../report/report.js';
import { findComparisonFinding } from '../compare/findings/explain-finding.js';
import type { DerivedScenario, DerivedSuite } from '../suite/suite.js';

type DerivedOutline = Pick<DerivedSuite, 'steps' | 'whyUnknown' | 'omissions'> & {
  scenarios: readonly Pick<DerivedScenario, 'name' | 'step'>[];
};

export function summarizeDerived(
  { scenarios, steps, whyUnknown, omissions }: DerivedOutline,
  seeds: number,
  runs: readonly ConformanceRun[],
): NonNullable<ConformanceSummary['derived']> {
  const completed = runs.filter(({ coverage }) => coverage !== undefined);
  const byName = Map.groupBy(completed, ({ report }) => scenarioNameOf(report.file!));
  const ran = scenarios.filter(({ name }) => byName.has(name));
  const useful = ran.filter(({ name }) => byName.get(name)!.some(hasTestedItsPurpose));
  const idle = ran.filter((one) => !useful.includes(one)).map(({ name }) => byName.get(name)![0]);
  const tried = new Set(useful.flatMap(({ step }) => step ?? [])).size;
  const reasons = Array.from(Map.groupBy(idle, describeDefect), ([defect, runs]) => {
    const numbers = runs.map(({ number }) => number).join(', ');
    return defect === undefined
      ? `Scenarios whose faults had no effect, or that left nothing to check: ${numbers}.`
      : `Scenarios that are undecided (${numbers}): ${defect}.`;
  });
  return {
    scenarios: scenarios.map(({ name }) => name),
    seeds,
    ...(steps !== undefined && { steps: { total: steps, tried } }),
    ...(whyUnknown !== undefined && { hasUnknownSteps: true }),
    omissions: [...omissions, ...reasons],
  };
}

function describeDefect({ report: { verdict, obligations = [] } }: ConformanceRun): string | undefined {
  const defect = verdict === 'unknown' ? sortObligations(obligations).find(isDefect) : undefined;
  return defect?.group ?? defect?.why;
}

function hasTestedItsPurpose({ report: { exercise, obligations = [], checks, verdict } }: ConformanceRun): boolean {
  if (verdict === 'fail' || findComparisonFinding(checks) !== undefined) return true;
  const { faults = [] } = exercise ?? {};
  const isChecked = obligations.some(({ kind, state }) => kind === 'safety' && state === 'met');
  return isChecked && (faults.length === 0 || faults.some(({ touched }) => touched > 0));
}
