import { shardBank } from '../../../src/banks/shard-bank/system.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';
import {
  assignmentInputToScenario,
  assignmentOutputLines,
} from '../../../src/features/courses/inputs/input-scenario.js';
import { RECORDED_SCENARIO_CONTEXT, SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { checkAssignmentOutput } from '../../campaigns/outputs.js';

/** Runs an assignment input and checks its output. Returns the lines that show transfers and changed balances. */
function runInput(...rows: string[]): string[] {
  const input = courseOf(shardBank)!.readInput(rows.join('\n'), 'input.csv')[0]!;
  const document = JSON.stringify(assignmentInputToScenario('shard-bank', input, 'input.csv'));
  const { log, stepRows, verdict } = checkInSimulation(parseScenario(document, 'input.csv', RECORDED_SCENARIO_CONTEXT));
  expect(verdict.verdict).toBe('pass');
  const printer = courseOf(shardBank)!.createPrinter(
    { ...shardBank.configure(input.config, input.nodes) },
    input.nodes,
    'sim',
  );
  const lines = [...assignmentOutputLines(input, printer, log!, stepRows)];
  expect(checkAssignmentOutput('shard-bank', rows.join('\n'), lines.join('\n'))).toMatchObject({ verdict: 'pass' });
  return lines.filter((line) => /→|^ {2}Node \d: \d/.test(line));
}

const ALL_LIVE = '"[S1, S2, S3, S4, S5, S6, S7, S8, S9]","[S1, S4, S7]"';

test('aborts a transfer in a cluster without a quorum, and does not apply it when the quorum returns', () => {
  expect(
    runInput('1,"(2300, 2301, 6)","[S1, S2, S3, S4, S5, S6, S7]","[S1, S4, S7]"', `2,"(2302, 2303, 1)",${ALL_LIVE}`),
  ).toEqual([
    '✗ 2300→2301: 6 - aborted: no quorum',
    '✓ 2302→2303: 1',
    ...[7, 8, 9].map((node) => `  Node ${node}: 2302=9, 2303=11`),
  ]);
});

test('aborts cross-cluster transfers if either cluster or both have no quorum, and releases their locks', () => {
  const lines = runInput(
    '1,"(1, 1001, 2)","[S1, S2, S3, S5, S7]","[S1, S5, S7]"',
    ',"(2002, 2, 2)",,',
    ',"(1003, 2003, 2)",,',
    ',"(4, 2004, 11)",,',
    `2,"(1, 1001, 10)",${ALL_LIVE}`,
    ',"(2002, 2, 10)",,',
    ',"(1003, 2003, 10)",,',
  );
  expect(lines.filter((line) => line.includes('→'))).toEqual([
    '✗ 1→1001: 2 (cross) - aborted: no quorum',
    '✗ 2002→2: 2 (cross) - aborted: no quorum',
    '✗ 1003→2003: 2 (cross) - aborted: no quorum',
    '✗ 4→2004: 11 (cross) - Insufficient balance',
    '✓ 1→1001: 10 (cross)',
    '✓ 2002→2: 10 (cross)',
    '✓ 1003→2003: 10 (cross)',
  ]);
});

test('prints the late commit of a transfer whose outcome was left open', () => {
  // The contact is down, so the client cannot know that its first request had no effect.
  const lines = runInput('1,"(1, 2, 6)","[S2, S4, S5, S6, S7, S8, S9]","[S1, S4, S7]"', `2,"(3, 4, 1)",${ALL_LIVE}`);
  expect(lines[0]).toMatch(/^… 1→2: 6 - Queued/);
  expect(lines.filter((line) => line.startsWith('Late'))).toEqual(['Late commit of queued transfer 1→2: 6']);
  expect(lines.at(-1)).toBe('  Node 3: 1=4, 2=16, 3=9, 4=11');
});

function runSteps(steps: object[], balances: object) {
  const scenario = { scenario: 'x', system: 'shard-bank', nodes: { count: 3 }, config: { items: 20 } };
  const text = JSON.stringify({ ...scenario, steps: [{ until: 'settled' }, ...steps], finally: { balances } });
  const { verdict, unmet } = checkInSimulation(parseScenario(text, 'x.yaml', SCENARIO_CONTEXT));
  return { verdict: verdict.verdict, unmet };
}

const transfer = { client: 'c1', at: 'n1', do: { transfer: { from: 1, to: 2, amount: 1 } } };
const isolate = { fault: { partition: { isolate: 'n1' }, drop: true }, as: 'split' };
const PASSED = { verdict: 'pass', unmet: [] };

test('does not abort if the quorum returns within a second', () => {
  const applied = { ...transfer, background: true, expect: { result: 'applied' } };
  expect(runSteps([isolate, applied, { wait: '400ms' }, { heal: 'split' }], { 1: 9 })).toEqual(PASSED);
});
