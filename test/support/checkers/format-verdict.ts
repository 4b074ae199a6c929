import type { Verdict } from '../../../checkers/base/verdict.js';

/** Lists everything that a verdict says, as indented lines of a golden file. */
export function formatWholeVerdict({ violations, coverage, why: unknown, remedy }: Verdict): string {
  const counts = Object.entries(coverage.counts).map(([counter, count]) => `${counter} ${count}`);
  const notChecked = new Map<string, string[]>();
  for (const { rule, reason, why } of coverage.unjudged) {
    const because = `${reason}: ${why}`;
    notChecked.set(because, [...(notChecked.get(because) ?? []), rule]);
  }
  const lines = [
    counts.join(', '),
    ...(unknown === undefined ? [] : [`unknown: ${unknown}`]),
    ...(remedy === undefined ? [] : [`remedy: ${remedy}`]),
    ...violations.flatMap(({ rule, summary, steps }) => [
      `${rule}: ${summary}`,
      ...steps.map((step) => `  ${step.why} [${step.events}]`),
    ]),
    ...[...notChecked].map(([because, rules]) => `${rules.join(', ')} not checked, ${because}`),
    ...coverage.warnings.map((warning) => `warning: ${warning}`),
  ];
  return lines.map((line) => `  ${line}\n`).join('');
}
