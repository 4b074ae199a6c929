import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { CHECKER_ALIASES, CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { HistoryError } from '../../../src/history/io/errors.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { testdataOf } from '../../support/checkers/checker-folder.js';
import { formatWholeVerdict } from '../../support/checkers/format-verdict.js';
import { expectGolden } from '../../support/golden.js';

/**
 * Compares each checker's full output on its test histories with `testdata/golden.txt`. The right verdict with the wrong
 * witness or message would still mislead users. The golden files also serve as a catalog of example messages. After an
 * intended change, run `UPDATE_GOLDEN=1 npx jest contracts/checkers/golden` and review the diff.
 */
const goldenFileOf = (name: string) => join(testdataOf(name), 'golden.txt');
/** `serializability` has no golden file. Its messages are covered by explanations.test.ts. */
const CHECKED = Object.keys(CHECKERS).filter((name) => name !== 'serializability' && !CHECKER_ALIASES.has(name));

/** Two perturbations that show which events a verdict depends on: remove one event, or swap it with the next. */
const PERTURBATIONS = [
  (events: readonly string[], row: number) => events.toSpliced(row, 1),
  (events: readonly string[], row: number) => events.toSpliced(row, 1).toSpliced(row + 1, 0, events[row]),
];

/** Every fourth event, counted back from the last one, so that histories of different lengths differ in the events that change. */
const samplePositions = (events: readonly string[]) =>
  [...events.keys()].filter((row) => (events.length - row) % 4 === 1);

test.each(CHECKED)('%s matches its golden file', (name) => {
  const folder = testdataOf(name);
  const checker = CHECKERS[name]!;
  const actual = readdirSync(folder)
    .filter((file) => file.endsWith('.jsonl'))
    .sort()
    .map((fixture) => {
      const [header, ...events] = readFileSync(join(folder, fixture), 'utf8').trim().split('\n');
      const checkLines = (lines: readonly string[]) => {
        const history = parseHistory(Buffer.from([header, ...lines].join('\n')), fixture);
        return runChecker(checker, history, history.header.checks.find((check) => check.name === name)?.options);
      };
      const [removed, swapped] = PERTURBATIONS.map((change) =>
        samplePositions(events)
          .map((row) => verdictSymbol(() => checkLines(change(events, row))))
          .join(''),
      );
      return `${fixture.replace('.jsonl', '')}\n${formatWholeVerdict(checkLines(events))}  verdict with every fourth event removed ${removed}, swapped with the next ${swapped}\n`;
    })
    .join('\n');
  expectGolden(goldenFileOf(name), actual);
});

/**
 * Encodes a verdict as one character: a digit for the number of violations (at most 9), `.` for a pass, `,` for a pass
 * with rules not checked, `?` for unknown, and `-` for an invalid history.
 */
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
