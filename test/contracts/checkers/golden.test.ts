import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runChecker } from '../../../checkers/core/run-checker.js';
import type { Verdict } from '../../../checkers/core/verdict.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { HistoryError } from '../../../src/history/io/errors.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/**
 * What a checker says of each of its fixtures, word for word: a right verdict with the wrong witness, or with a sentence
 * about something else, misleads whoever reads it. `<name>.said.txt` is for reading as well. After a change that is meant,
 * `UPDATE_GOLDEN=1 npx jest checkers/said` writes these files anew: read what the diff says.
 */
const FOLDER = join(PACKAGE_ROOT, 'checkers');
const CHECKED = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.said.txt'))
  .map((file) => file.slice(0, -'.said.txt'.length));

/** Which events a verdict hangs on: the history without one of them, and with one of them after the next. */
const PERTURBATIONS = [
  (events: readonly string[], row: number) => events.toSpliced(row, 1),
  (events: readonly string[], row: number) => events.toSpliced(row, 1).toSpliced(row + 1, 0, events[row]),
];

test.each(CHECKED)('%s says of its fixtures what it said before', (name) => {
  const file = join(FOLDER, `${name}.said.txt`);
  const folder = join(FOLDER, name, 'testdata');
  const checker = CHECKERS[name]!;
  const actual = readdirSync(folder)
    .sort()
    .map((fixture) => {
      const [header, ...events] = readFileSync(join(folder, fixture), 'utf8').trim().split('\n');
      const checkLines = (lines: readonly string[]) => {
        const history = parseHistory(Buffer.from([header, ...lines].join('\n')), fixture);
        return runChecker(checker, history, history.header.checks.find((check) => check.name === name)?.options);
      };
      const [without, later] = PERTURBATIONS.map((change) =>
        events.map((_, row) => verdictSymbol(() => checkLines(change(events, row)))).join(''),
      );
      return `${fixture.replace('.jsonl', '')}\n${formatVerdict(checkLines(events))}  each event left out ${without}, put off ${later}\n`;
    })
    .join('\n');
  if (process.env.UPDATE_GOLDEN) writeFileSync(file, actual);
  expect(actual).toBe(readFileSync(file, 'utf8'));
});

/** How many violations, up to 9; `.` a pass, `,` one that leaves a rule open, `?` unknown, `-` no history at all. */
function verdictSymbol(checkLines: () => Verdict): string {
  try {
    const { verdict, violations, coverage } = checkLines();
    if (verdict === 'pass') return coverage.unjudged.length === 0 ? '.' : ',';
    return verdict === 'unknown' ? '?' : String(Math.min(violations.length, 9));
  } catch (error) {
    if (error instanceof HistoryError) return '-';
    throw error;
  }
}

function formatVerdict({ violations, coverage, why: unknown, remedy }: Verdict): string {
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
    ...[...notChecked].map(([because, rules]) => `${rules.join(', ')} not judged, ${because}`),
    ...coverage.warnings.map((warning) => `remark: ${warning}`),
  ];
  return lines.map((line) => `  ${line}\n`).join('');
}
