import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HistoryError } from '../src/history/files/error.js';
import { readHistory } from '../src/history/files/read.js';
import { PACKAGE_ROOT } from '../src/package-root.js';
import { CHECKERS } from './registry.js';
import { judge } from './verdict/judge.js';
import type { Verdict } from './verdict/verdict.js';

/**
 * What a checker says of each of its fixtures, word for word: a right verdict with the wrong witness, or with a sentence
 * about something else, misleads whoever reads it. `<name>.said.txt` is for reading as well. After a change that is meant,
 * `SAY_ANEW=1 npx jest checkers/said` writes these files anew: read what the diff says.
 */
const FOLDER = join(PACKAGE_ROOT, 'checkers');
const CHECKED = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.said.txt'))
  .map((file) => file.slice(0, -'.said.txt'.length));

/** Which events a verdict hangs on: the history without one of them, and with one of them after the next. */
const NEIGHBOURS = [
  (events: readonly string[], row: number) => events.toSpliced(row, 1),
  (events: readonly string[], row: number) => events.toSpliced(row, 1).toSpliced(row + 1, 0, events[row]),
];

test.each(CHECKED)('%s says of its fixtures what it said before', (name) => {
  const file = join(FOLDER, `${name}.said.txt`);
  const folder = join(FOLDER, `${name}.histories`);
  const checker = CHECKERS[name]!;
  const said = readdirSync(folder)
    .sort()
    .map((fixture) => {
      const [header, ...events] = readFileSync(join(folder, fixture), 'utf8').trim().split('\n');
      const judged = (lines: readonly string[]) => {
        const history = readHistory(Buffer.from([header, ...lines].join('\n')), fixture);
        return judge(checker, history, history.header.checks.find((check) => check.name === name)?.options);
      };
      const [without, later] = NEIGHBOURS.map((change) =>
        events.map((_, row) => signOf(() => judged(change(events, row)))).join(''),
      );
      return `${fixture.replace('.jsonl', '')}\n${spell(judged(events))}  each event left out ${without}, put off ${later}\n`;
    })
    .join('\n');
  if (process.env.SAY_ANEW) writeFileSync(file, said);
  expect(said).toBe(readFileSync(file, 'utf8'));
});

/** How many violations, up to 9; `.` a pass, `,` one that leaves a rule open, `?` unknown, `-` no history at all. */
function signOf(judged: () => Verdict): string {
  try {
    const { verdict, violations, coverage } = judged();
    if (verdict === 'pass') return coverage.unjudged.length === 0 ? '.' : ',';
    return verdict === 'unknown' ? '?' : String(Math.min(violations.length, 9));
  } catch (error) {
    if (error instanceof HistoryError) return '-';
    throw error;
  }
}

function spell({ violations, coverage, why: unknown, remedy }: Verdict): string {
  const counts = Object.entries(coverage.counts).map(([counter, count]) => `${counter} ${count}`);
  const open = new Map<string, string[]>();
  for (const { rule, reason, why } of coverage.unjudged) {
    const because = `${reason}: ${why}`;
    open.set(because, [...(open.get(because) ?? []), rule]);
  }
  const lines = [
    counts.join(', '),
    ...(unknown === undefined ? [] : [`unknown: ${unknown}`]),
    ...(remedy === undefined ? [] : [`remedy: ${remedy}`]),
    ...violations.flatMap(({ rule, summary, steps }) => [
      `${rule}: ${summary}`,
      ...steps.map((step) => `  ${step.why} [${step.events}]`),
    ]),
    ...[...open].map(([because, rules]) => `${rules.join(', ')} not judged, ${because}`),
    ...coverage.warnings.map((warning) => `remark: ${warning}`),
  ];
  return lines.map((line) => `  ${line}\n`).join('');
}
