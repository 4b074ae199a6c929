import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';
import type { NodeCounters } from '../../../src/features/courses/counters/node-counters.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-counters-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

/** Simulates a scenario and returns the path of its history. */
async function record(scenario: string, ...flags: string[]): Promise<string> {
  const out = mkdtempSync(join(folder, 'runs-'));
  expect(await runCli(['run', scenario, '--sim', '--out', out, ...flags])).toMatchObject({ code: 0 });
  return join(
    out,
    readdirSync(out, { recursive: true, encoding: 'utf8' }).find((name) => name.endsWith('history.jsonl'))!,
  );
}

async function showCounters(history: string): Promise<NodeCounters[]> {
  return JSON.parse((await runCli(['show', history, '--counters', '--json'])).out).counters;
}

/** Two clusters of one node. n1 gets a local transfer and a read; both get three transfers, of which one is refused. */
const TWO_NODES = 'scenarios/shard-bank/reference-two-nodes.yaml';
const BOTH_NODES = {
  transactionsFailed: 1,
  twoPhaseAsCoordinator: null,
  twoPhaseAsParticipant: 3,
  twoPhaseCommits: 2,
  twoPhaseAborts: 1,
  electionsStarted: 1,
  electionsWon: 1,
  lockTimeouts: 0,
};
const TWO_NODES_COUNTERS = [
  {
    node: 'n1',
    cluster: 'g1',
    ...BOTH_NODES,
    transactions: 5,
    transactionsSuccessful: 4,
    locksAcquired: 2,
    proposalsMade: 6,
    proposalsAccepted: 6,
  },
  {
    node: 'n2',
    cluster: 'g2',
    ...BOTH_NODES,
    transactions: 3,
    transactionsSuccessful: 2,
    locksAcquired: 3,
    proposalsMade: 6,
    proposalsAccepted: 6,
  },
];

test('counts a run of the reference nodes', async () => {
  expect(await showCounters(await record(TWO_NODES))).toMatchObject(TWO_NODES_COUNTERS);
});

testWithLanguages('python')('counts the same for the Python example in the simulator', async () => {
  const history = await record(TWO_NODES, '--node', `${PYTHON} examples/shard-bank/python/node.py`);
  expect(await showCounters(history)).toMatchObject(TWO_NODES_COUNTERS);
});

test.each([
  ['mutex-ledger', '{transfer: {to: n2, amount: 1}}', 1],
  ['branch-bank', '{deposit: {amount: 1}}', null],
  ['snapshot-bank', '{send: {to: n2, amount: 1}}', null],
])('%s has the counters that apply to it', async (system, operation, locksAcquired) => {
  const scenario = join(folder, `${system}.yaml`);
  writeFileSync(
    scenario,
    `{scenario: one, system: ${system}, nodes: {count: 2}, steps: [{client: c1, at: n1, do: ${operation}}]}`,
  );
  expect(await showCounters(await record(scenario))).toMatchObject([
    { transactions: 1, transactionsSuccessful: 1, locksAcquired, electionsWon: null, twoPhaseCommits: null },
    { transactions: 0, cluster: null },
  ]);
});

test('--node selects one column, and flags that do not apply are rejected', async () => {
  const history = await record(TWO_NODES);
  const show = (...flags: string[]) => runCli(['show', history, ...flags]);
  expect((await show('--counters', '--node', 'n2')).out).toMatch(/^Counter +n2\nCluster +g2\nTransactions +3\n/);
  expect((await show('--counters', '--node', 'c1')).err).toContain('node "c1"');
  expect((await show('--counters', '--txn', 'c1-1')).err).toContain('--counters cannot be combined');
  expect((await show('--json')).err).toContain('--json requires --counters');
});

test.each([
  ['paxos-bank', 'two-sets'],
  ['shard-bank', 'contact-servers'],
])('check ignores the counters in the output of %s', (system, name) => {
  const file = `specs/${system}/golden/${name}.out`;
  const text = readFileSync(file, 'utf8');
  const withoutCounters = text.replace(/^ {2}Counter .*?^ {2}n\/a:[^\n]*/gms, (table) => table.replace(/./g, ''));
  expect(withoutCounters).not.toBe(text);
  const input = { file: 'input.csv', text: readFileSync(file.replace(/out$/, 'csv'), 'utf8') };
  const read = (output: string) => courseOf(SYSTEMS[system]!)!.readOutput(input, [{ file, text: output }]);
  expect(read(text)).toEqual(read(withoutCounters));
});
