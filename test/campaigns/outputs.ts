import { concludeRun } from '../../checkers/verdict/obligations/conclude.js';
import { runSelectedChecks } from '../../src/app/history-report.js';
import { SYSTEMS } from '../../src/banks/registry.js';
import { courseOf } from '../../src/features/courses/banks/courses.js';
import { parseSnapshotScript } from '../../src/features/courses/banks/snapshot-bank/script.js';
import { assignmentInputToScenario, assignmentOutputLines } from '../../src/features/courses/inputs/input-scenario.js';
import { createSeedTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import { setRuledOutVerdicts } from '../../src/history/import-notes.js';
import { parseHistory } from '../../src/history/io/read.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { withSeed } from '../../src/scenario/overrides.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Campaign } from './campaign.js';
import { withMoneyMoved, withOneNumberChanged } from './outputs/alter-output.js';
import { randomPaxosInput } from './outputs/paxos-bank-input.js';
import { isPossiblePaxosOutput } from './outputs/paxos-bank-model.js';
import { randomSnapshotInput } from './outputs/snapshot-bank-input.js';
import { allSnapshotOutputs } from './outputs/snapshot-bank-model.js';

const MONEY_MOVED = 'snapshots, money moved';

/** Simulates an assignment input and returns the assignment output. */
export function simulateAssignmentOutput(system: string, input: string, seed: number): string {
  const { configure } = SYSTEMS[system]!;
  const { readInput, createPrinter } = courseOf(SYSTEMS[system]!)!;
  const lines = readInput(input, 'input').flatMap((part) => {
    const document = JSON.stringify(assignmentInputToScenario(system, part, 'input'));
    const scenario = withSeed(parseScenario(document, 'input', RECORDED_SCENARIO_CONTEXT), seed);
    const { log, stepRows } = checkInSimulation(scenario);
    return [
      ...assignmentOutputLines(part, createPrinter(configure(part.config, part.nodes), part.nodes), log!, stepRows),
    ];
  });
  return lines.join('\n');
}

/** Checks an assignment output against its input, and returns the overall verdict. */
export function checkAssignmentOutput(
  system: string,
  input: string,
  output: string,
): { verdict: string; because: string } {
  const ruledOut: { pass?: string; fail?: string } = {};
  const warn = (text: string, rulesOut?: 'pass' | 'fail') => void (rulesOut && (ruledOut[rulesOut] ??= text));
  const lines = courseOf(SYSTEMS[system]!)!.readOutput(
    { file: 'input', text: input },
    [{ file: 'output', text: output }],
    warn,
  );
  const history = parseHistory(Buffer.from(lines.join('\n')), 'output');
  setRuledOutVerdicts(history, ruledOut);
  return concludeRun(runSelectedChecks(history, {}), history.header.checks, history);
}

/**
 * A generator of random inputs, a way to alter their outputs, and a brute-force oracle for whether an output is
 * possible.
 */
interface OutputCase {
  system: string;
  input(seed: number): string;
  /** If absent, the output is checked unchanged. */
  alter?(output: string, seed: number): string;
  isPossible(input: string, output: string): boolean;
}

const snapshotCase = {
  system: 'snapshot-bank',
  input: randomSnapshotInput,
  isPossible: (input: string, output: string) => allSnapshotOutputs(parseSnapshotScript(input, 'input')).has(output),
};
/** Matches the amounts, balances and transfer counts in a paxos-bank output. */
const REPORTED_NUMBERS = /(?<=^[✓✗] .*: )\d+|(?<=\d=|\) = )\d+|^\d+(?= done)|(?<= done, )\d+/gm;

const CASES: Record<string, OutputCase> = {
  'snapshots, unchanged': { ...snapshotCase, isPossible: () => true },
  'snapshots, one number changed': { ...snapshotCase, alter: withOneNumberChanged },
  [MONEY_MOVED]: { ...snapshotCase, alter: withMoneyMoved },
  'transfers, unchanged': {
    system: 'paxos-bank',
    input: (seed) => randomPaxosInput(seed, { withFailures: true }),
    isPossible: () => true,
  },
  'transfers, one number changed': {
    system: 'paxos-bank',
    input: (seed) => randomPaxosInput(seed, { withFailures: false }),
    alter: (output, seed) => withOneNumberChanged(output, seed, REPORTED_NUMBERS),
    isPossible: isPossiblePaxosOutput,
  },
};

/**
 * Tests the checking of assignment outputs. Simulated outputs for random inputs must be accepted. An output with one number
 * changed, or with money moved between two numbers, must be rejected exactly when exhaustive search cannot produce it.
 */
export const outputsCampaign: Campaign = {
  description:
    'simulated outputs are accepted, and altered ones are rejected exactly when no order of events produces them',
  seeds: 1000,
  shortCase: { name: 'snapshots, money moved', seeds: 2 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => {
    const { system, input: inputOf, alter, isPossible } = CASES[name]!;
    const input = inputOf(seed);
    const printed = simulateAssignmentOutput(system, input, seed);
    const output = alter?.(printed, seed) ?? printed;
    return tallyOf(seed, isPossible(input, output) ? 'pass' : 'fail', checkAssignmentOutput(system, input, output));
  },
  findProblems(name, { runs, asExpected, pass, firstNonPass }) {
    const wrong =
      asExpected === runs
        ? []
        : [
            `${name}: ${runs - asExpected} of ${runs} verdicts were wrong; seed ${firstNonPass?.seed}: ${firstNonPass?.because}`,
          ];
    const isOneSided = name === MONEY_MOVED && runs >= 100 && (pass === 0 || pass === runs);
    return isOneSided
      ? [...wrong, `${name}: ${pass} of ${runs} outputs were accepted, so only one verdict was exercised`]
      : wrong;
  },
};

/** `pass` counts accepted outputs. `asExpected` counts verdicts that agree with the brute-force oracle. */
function tallyOf(
  seed: number,
  expected: 'pass' | 'fail',
  { verdict, because }: { verdict: string; because: string },
): SeedTally {
  const tally = createSeedTally();
  tally.runs = 1;
  tally.pass = verdict === 'pass' ? 1 : 0;
  if (verdict === expected) tally.asExpected = 1;
  else tally.firstNonPass = { seed, because: `expected ${expected}, got ${verdict}: ${because}` };
  return tally;
}
