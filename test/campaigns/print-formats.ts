import { decodeAssignmentText } from '../../src/features/courses/inputs/read-text.js';
import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { stripLogPrefixes } from '../../src/support/text/plain-text.js';
import type { Campaign } from './campaign.js';
import { checkAssignmentOutput } from './outputs.js';
import { type BankRun, generateBankRun, withImpossibleBalance } from './print-formats/bank-run.js';
import { DATA_FORMATS } from './print-formats/data-formats.js';
import { renderBankRun } from './print-formats/render-run.js';
import { REPORT_FORMATS } from './print-formats/report-formats.js';
import { TEXT_FORMATS } from './print-formats/text-formats.js';

export const PRINT_FORMATS = { ...TEXT_FORMATS, ...DATA_FORMATS, ...REPORT_FORMATS };
export const MIN_FORMAT_PASS_RATE = 0.9;

/** Checks one run in one format, once as it is and once with an impossible balance. */
export function checkPrintFormat(name: string, index: number) {
  // Each format gets runs and styles of its own.
  const seed = index * 100 + Object.keys(PRINT_FORMATS).indexOf(name);
  const check = (run: BankRun) => {
    const output = stripLogPrefixes(decodeAssignmentText(renderBankRun(run, PRINT_FORMATS[name], seed), name).text);
    return { ...checkAssignmentOutput(run.system, run.input, output), input: run.input, output };
  };
  const run = generateBankRun(seed);
  const right = check(run);
  const changed = check(withImpossibleBalance(run, seed));
  let problem: string | undefined;
  if (right.verdict === 'fail') problem = `a right output fails: ${right.because}\n${right.input}\n${right.output}`;
  else if (changed.verdict === 'pass') problem = `an impossible balance passes:\n${changed.input}\n${changed.output}`;
  return { right, changed, problem };
}

/** Tests the reading of outputs. `pass` counts the right outputs that pass, and the others must be unknown. */
export const printFormatsCampaign: Campaign = {
  description: 'right outputs in many print formats pass or are unknown, and none passes with an impossible balance',
  seeds: 500,
  shortCase: { name: 'CSV', seeds: 1 },
  cases: () => Object.keys(PRINT_FORMATS),
  runSeed: (name) => (seed) => {
    const { right, problem } = checkPrintFormat(name, seed);
    const tally = createSeedTally();
    tally.runs = 1;
    tally.pass = Number(right.verdict === 'pass');
    if (problem === undefined) tally.asExpected = 1;
    else tally.firstNonPass = { seed, because: problem };
    return tally;
  },
  findProblems: (name, { runs, asExpected, firstNonPass }) =>
    asExpected === runs
      ? []
      : [
          `${name}: ${runs - asExpected} of ${runs} verdicts were wrong; seed ${firstNonPass?.seed}: ${firstNonPass?.because}`,
        ],
  summarize(tallies) {
    const total = (key: 'runs' | 'pass') => [...tallies.values()].reduce((sum, tally) => sum + tally[key], 0);
    const runs = total('runs');
    const passed = total('pass');
    const isTooLow = runs >= 100 && passed < MIN_FORMAT_PASS_RATE * runs;
    return { figures: { runs, passed }, problems: isTooLow ? [`only ${passed} of ${runs} right outputs passed`] : [] };
  },
};
