import { join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** Simulates nodes that store their state in different ways, under crashes and disk faults. */

const FOLDER = join(PACKAGE_ROOT, 'test/contracts/paxos-bank/testdata');
const styled = (style: string) => [PYTHON, join(FOLDER, 'storage_styles.py'), style];
const testWithPython = testWithLanguages('python');

afterAll(discardPooledProcesses);

function simulateNode(command: string[]) {
  const result = checkInSimulation(withNodeCommand(openScenario(join(FOLDER, 'disk-faults.yaml')), command));
  const { verdict, violations } = result.checks.find(({ checker }) => checker === 'durability')!;
  const hasDiskError = result.log!.kindOf('disk', 'failed') >= 0;
  return { asExpected: result.asExpected, hasDiskError, verdict, summary: violations[0]?.summary };
}

const PASSED = { asExpected: true, hasDiskError: true, verdict: 'pass', summary: undefined };

for (const style of ['Renames', 'SeveralFiles', 'GroupCommit'])
  testWithPython(`a correct node passes: ${style}`, async () => {
    expect(simulateNode(styled(style))).toEqual(PASSED);
  });

for (const [style, cause] of [
  ['RenamesWithoutFileSync', 'the write had not been synced'],
  ['RenamesWithoutFolderSync', 'had not synced the folder after renaming state.tmp to state'],
] as const)
  testWithPython(`a missing sync is reported: ${style}`, async () => {
    expect(simulateNode(styled(style))).toMatchObject({ verdict: 'fail', summary: expect.stringContaining(cause) });
  });

for (const [language, ...command] of [
  ['python', PYTHON, join(PACKAGE_ROOT, 'examples/paxos-bank/python/node.py')],
  ['javascript', process.execPath, join(PACKAGE_ROOT, 'examples/paxos-bank/javascript/node.mjs')],
] as const)
  testWithLanguages(language)(`the ${language} example restarts with a corrupted log`, async () => {
    const { log, checks } = checkInSimulation(withNodeCommand(openScenario(join(FOLDER, 'bit-flip.yaml')), command));
    expect(log!.kindOf('disk', 'flipped')).toBeGreaterThanOrEqual(0);
    expect(checks.flatMap(({ violations }) => violations.map(({ summary }) => summary))).toEqual([]);
  });

for (const [style, expected] of [
  ['UndoLog', 'pass'],
  ['ForgetsUndo', 'fail'],
] as const)
  testWithPython(`an abort after a restart ends in ${expected} for ${style}`, async () => {
    const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/paxos-bank/reference-abort-after-restart.yaml'));
    const { checks, verdict } = checkInSimulation(
      withNodeCommand(scenario, [PYTHON, join(FOLDER, 'undo_log.py'), style]),
    );
    const money = checks.find(({ checker }) => checker === 'money-conservation')!;
    expect([verdict.verdict, money.verdict]).toEqual([expected, expected]);
  });
