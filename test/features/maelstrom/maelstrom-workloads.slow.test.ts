import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { EXIT } from '../../../src/app/exit-code.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'maelstrom-workloads-'));
afterEach(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true }));

const EXAMPLES = join(PACKAGE_ROOT, 'examples', 'maelstrom');
const PARTITION = 'faults: [{at: 0ms, for: 2s, partition: {isolate: n1}}]';
const atLevel = (level: string) => `config: {consistencyModels: [${level}], maxTxnLength: 8, maxWritesPerKey: 1000}`;
/** Each transaction writes one key, and then reads and overwrites the key that the other wrote. */
const CROSSED = `${atLevel('read-uncommitted')}
steps:
  - together:
      - {client: c1, at: n0, do: {txn: {ops: [[w, 1, 1], [r, 2, null], [w, 2, 3]]}}}
      - {client: c2, at: n0, do: {txn: {ops: [[w, 2, 2], [r, 1, null], [w, 1, 4]]}}}`;

/** Returns "pass", "unknown" or the violated rules, and the reason. */
async function runNode(system: string, command: string[], settings: string, flags = ['--sim']) {
  const out = mkdtempSync(join(folder, 'run-'));
  const scenario = join(out, 'scenario.yaml');
  const nodes = `nodes: {count: 2, run: {command: ${JSON.stringify(command)}}}`;
  const workload = 'workload: {clients: 8, operations: 100, rate: 400}\nnetwork: {delay: {uniform: [2ms, 6ms]}}';
  writeFileSync(
    scenario,
    `system: ${system}\nseed: 1\n${nodes}\n${settings.includes('steps:') ? '' : workload}\n${settings}\n`,
  );
  const printed = await runCli(['run', scenario, ...flags, '--json', '--out', out]);
  const { verdict, checks, because } = JSON.parse(printed.out).runs[0];
  return { outcomes: verdict === 'fail' ? violatedRules(checks) : [verdict], because };
}

test.each([
  ['echo', 'echo.mjs --bug truncates', '', 'echo/mismatch'],
  ['unique-ids', 'unique-ids.mjs --bug no-node-id', '', 'unique-ids/duplicate'],
  ['broadcast', 'broadcast.mjs --follow-topology', PARTITION, 'pass'],
  ['broadcast', 'broadcast.mjs --bug no-retries', PARTITION, 'set/lost'],
  ['g-set', 'g-set.mjs --bug invents', '', 'set/unexpected'],
  ['g-counter', 'counter-seq-kv.mjs --bug no-cas', '', 'counter/final-value'],
  ['pn-counter', 'counter.mjs', PARTITION, 'pass'],
  ['lin-kv', 'lin-kv.mjs', PARTITION, 'pass'],
  ['lin-kv', 'lin-kv.mjs --bug caches-reads', '', 'linearizability/no-order'],
  ['kafka', 'kafka.mjs', PARTITION, 'pass'],
  ['kafka', 'kafka.mjs --bug keeps-logs-local', '', 'message-log/inconsistent-offsets'],
  ['txn-list-append', 'txn.mjs', '', 'pass'],
  ['txn-list-append', 'txn.mjs --bug no-cas', '', 'serializability/incompatible-order'],
  ['txn-rw-register', 'txn-available.mjs', `${PARTITION}\n${atLevel('read-committed')}`, 'pass'],
  ['txn-rw-register', 'txn-available.mjs --bug interleaves', CROSSED, 'serializability/G0'],
])(
  '%s with %s (case %#)',
  async (system, node, settings, expected) => {
    const [file, ...args] = node.split(' ');
    const { outcomes } = await runNode(system, ['node', join(EXAMPLES, file!), ...args], settings);
    expect(outcomes).toContain(expected);
  },
  60_000,
);

test('a node that reads 0 from an unwritten key is told to answer null', async () => {
  const { because } = await runNode('txn-rw-register', ['node', join(EXAMPLES, 'txn.mjs'), '--bug', 'reads-zero'], '');
  expect(because).toContain('answer null');
}, 60_000);

test('a Python node with threads passes as real processes', async () => {
  const settings = 'faults: [{at: 0ms, for: 200ms, partition: {isolate: n1}}]\nlimits: {timeout: 30s}';
  const { outcomes } = await runNode('broadcast', ['python3', join(EXAMPLES, 'broadcast.py')], settings, []);
  expect(outcomes).toEqual(['pass']);
}, 60_000);

test.each([
  [['conform', 'g-set', '--out', folder], '--node COMMAND'],
  [['selftest', 'g-set'], 'has no mutants'],
])('%j says what to do instead', async (args, advice) => {
  const { code, err } = await runCli(args);
  expect([code, err.replace(/\s+/g, ' ')]).toEqual([EXIT.badInput, expect.stringContaining(advice)]);
});
