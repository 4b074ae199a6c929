import { runCheckers } from '../../checkers/core/run-checkers.js';
import { computeRunVerdict } from '../../checkers/core/run-verdict.js';
import { assignmentInputToScenario, assignmentOutputLines } from '../../src/cli/assignment/input-scenario.js';
import { createSeedTally, type SeedTally } from '../../src/explore/tally.js';
import { parseHistory } from '../../src/history/io/read.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate.js';
import { withSeed } from '../../src/scenario/overrides.js';
import { parseScenario } from '../../src/scenario/parse.js';
import { SYSTEMS } from '../../src/systems/registry.js';
import { parseSnapshotScript } from '../../src/systems/snapshot-bank/assignment/script.js';
import type { Campaign } from './campaign.js';
import { withMoneyMoved, withOneNumberChanged } from './outputs/alter-output.js';
import { randomPaxosInput } from './outputs/paxos-bank-input.js';
import { isPossiblePaxosOutput } from './outputs/paxos-bank-model.js';
import { randomSnapshotInput } from './outputs/snapshot-bank-input.js';
import { allSnapshotOutputs } from './outputs/snapshot-bank-model.js';

const MONEY_MOVED = 'snapshots, money moved';

/** What the simulator prints for an original input. */
export function simulateAssignmentOutput(system: string, input: string, seed: number): string {
  const { readInput, configure, createPrinter: createPrints } = SYSTEMS[system]!;
  const lines = readInput!(input, 'input').flatMap((part) => {
    const document = JSON.stringify(assignmentInputToScenario(system, part, 'input'));
    const scenario = withSeed(parseScenario(document, 'input', RECORDED_SCENARIO_CONTEXT), seed);
    const { log, stepRows } = checkInSimulation(scenario);
    return [
      ...assignmentOutputLines(part, createPrints!(configure(part.config, part.nodes), part.nodes), log!, stepRows),
    ];
  });
  return lines.join('\n');
}

/** Whether the judge of outputs takes a text for what the input can have printed. */
export function checkAssignmentOutput(
  system: string,
  input: string,
  output: string,
): { verdict: string; because: string } {
  const lines = SYSTEMS[system]!.readOutput!({ file: 'input', text: input }, [{ file: 'output', text: output }]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'output');
  return computeRunVerdict(runCheckers(history, history.header.checks), history.header.checks, history);
}

/** Random inputs of a system, outputs of them with a mistake, and whether any order prints such a text. */
interface OutputCase {
  system: string;
  input(seed: number): string;
  /** Absent: the output stays as it is. */
  alter?(output: string, seed: number): string;
  isPossible(input: string, output: string): boolean;
}

const snapshotCase = {
  system: 'snapshot-bank',
  input: randomSnapshotInput,
  isPossible: (input: string, output: string) => allSnapshotOutputs(parseSnapshotScript(input, 'input')).has(output),
};
/** Amounts and balances, and how many payments were done. */
const REPORTED_NUMBERS = /(?<=^[✓✗] .*: )\d+|(?<=\d=|\) = )\d+|^\d+(?= done)|(?<= done, )\d+/gm;

const CASES: Record<string, OutputCase> = {
  'snapshots as printed': { ...snapshotCase, isPossible: () => true },
  'snapshots, one number changed': { ...snapshotCase, alter: withOneNumberChanged },
  [MONEY_MOVED]: { ...snapshotCase, alter: withMoneyMoved },
  'payments as printed': {
    system: 'paxos-bank',
    input: (seed) => randomPaxosInput(seed, { withFailures: true }),
    isPossible: () => true,
  },
  'payments, one number changed': {
    system: 'paxos-bank',
    input: (seed) => randomPaxosInput(seed, { withFailures: false }),
    alter: (output, seed) => withOneNumberChanged(output, seed, REPORTED_NUMBERS),
    isPossible: isPossiblePaxosOutput,
  },
};

/**
 * What the simulator prints for random inputs is accepted; with one number changed, or money moved between two, it is refused
 * exactly when no order prints it, which is found out by trying all.
 */
export const outputsCampaign: Campaign = {
  description: 'printed outputs are accepted, changed ones refused exactly when no order of events prints them',
  seeds: 1000,
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => {
    const { system, input: inputOf, alter, isPossible } = CASES[name]!;
    const input = inputOf(seed);
    const printed = simulateAssignmentOutput(system, input, seed);
    const output = alter?.(printed, seed) ?? printed;
    return tallyOf(seed, isPossible(input, output) ? 'pass' : 'fail', checkAssignmentOutput(system, input, output));
  },
  findProblems(name, { runs, asExpected, pass, firstNonPass: firstOdd }) {
    const wrong =
      asExpected === runs
        ? []
        : [`${name}: ${runs - asExpected} of ${runs} judged wrongly; seed ${firstOdd?.seed}: ${firstOdd?.because}`];
    const isOneSided = name === MONEY_MOVED && runs >= 100 && (pass === 0 || pass === runs);
    return isOneSided ? [...wrong, `${name}: ${pass} of ${runs} were possible: nothing was tried`] : wrong;
  },
};

/** `pass` counts what was accepted, `asExpected` what was judged as trying all orders says. */
function tallyOf(
  seed: number,
  expected: 'pass' | 'fail',
  { verdict, because }: { verdict: string; because: string },
): SeedTally {
  const tally = createSeedTally();
  tally.runs = 1;
  tally.pass = verdict === 'pass' ? 1 : 0;
  if (verdict === expected) tally.asExpected = 1;
  else tally.firstNonPass = { seed, because: `expected ${expected}, judged ${verdict}: ${because}` };
  return tally;
}
