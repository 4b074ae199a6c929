import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

// The matrix for members that report events: a simulated program for each course bank, correct and sabotaged.

const testNatively = testUnlessMissing(probeNativeLink());
const parent = mkdtempSync(join(tmpdir(), 'member-banks-'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const PROGRAMS = {
  'mutex-ledger': 'ledger',
  'snapshot-bank': 'snapshot',
  'branch-bank': 'branch',
  'paxos-bank': 'sharded',
  'shard-bank': 'sharded',
};
type Bank = keyof typeof PROGRAMS;

async function run(
  bank: Bank,
  behavior: string,
  system: object = {},
  scenario: object = {},
  ...flags: string[]
): Promise<string> {
  const folder = mkdtempSync(join(parent, 'project-'));
  const program = `${PACKAGE_ROOT}/test/support/saboteurs/bank-member.py ${PROGRAMS[bank]} '${behavior}'`;
  const members = {
    ...(PROGRAMS[bank] === 'sharded' ? { count: 4, shards: 2 } : { count: 3 }),
    ports: { client: 7000 },
    command: `python3 -S ${program} {name} {port.client} {config.initialBalance} {each:{host}}`,
  };
  const adapter = join(PACKAGE_ROOT, 'examples/libraries/adapter.mjs');
  const workload = { clients: bank === 'branch-bank' ? 1 : 3, operations: 16, route: 'any' };
  writeFileSync(
    join(folder, 'system.yaml'),
    JSON.stringify({ name: 'own', extends: bank, adapter, members, ...system }),
  );
  writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify({ system: './system.yaml', workload, ...scenario }));
  const { out, err } = await runCli([
    'run',
    join(folder, 'scenario.yaml'),
    '--sim',
    ...flags,
    '--out',
    join(folder, 'runs'),
  ]);
  return (out + err).replace(/\s+/g, ' ');
}

const MATRIX: [Bank, behavior: string, expected: RegExp][] = [
  ['mutex-ledger', 'is correct', /^PASS 10 checks passed\. (?!.*not checked)/],
  [
    'mutex-ledger',
    'reports nothing',
    /^PASS(?!.*not checked.*not checked).*not checked: mutual-exclusion, .*replica-agreement/,
  ],
  ['mutex-ledger', 'ignores the lock', /^FAIL mutual-exclusion\/physical-overlap/],
  ['mutex-ledger', 'diverges', /^FAIL replica-agreement\/fork/],
  ['mutex-ledger', 'is slow to store blocks', /^PASS.*pass exactly-once/],
  ['mutex-ledger', 'stops following', /^FAIL exactly-once\/everywhere.*n3 never applied.*invariants/],
  ['snapshot-bank', 'is correct', /^PASS.*pass snapshot-consistency.*pass money-conservation.*pass vector-clock/],
  ['snapshot-bank', 'forgets the channels', /^FAIL snapshot-consistency\/channel/],
  ['branch-bank', 'is correct', /^PASS.*pass lamport-clock.*pass exactly-once.*not exercised: read-your-writes/],
  ['branch-bank', 'ignores the session', /^FAIL read-your-writes\/stale-read/],
  ['shard-bank', 'is correct', /^PASS.*not checked: .*consensus.*pass exactly-once.*pass replica-agreement/],
  ['shard-bank', 'loses credits from other shards', /^FAIL.*checks failed: .*money-conservation/],
  ['paxos-bank', 'applies a transfer twice', /^FAIL exactly-once\/twice/],
];

for (const [bank, behavior, expected] of MATRIX)
  testNatively(`a member of ${bank} that ${behavior}`, async () => expect(await run(bank, behavior)).toMatch(expected));

testNatively('a check that the file lists must have evidence', async () => {
  const output = await run('mutex-ledger', 'reports nothing', { checks: ['default', 'mutual-exclusion'] });
  expect(output).toMatch(/^UNKNOWN could not check that two nodes are never in the critical section/);
});

testNatively('reads of the whole table compare the replicas without any event', async () => {
  const output = await run('mutex-ledger', 'reports nothing', { operations: { read: {} } }, {}, '--verbose');
  expect(output).toMatch(/^PASS.*pass replica-agreement.*hash-chain could be checked if members report each "block"/);
});

testNatively('money in transit is checked without "extends"', async () => {
  const system = {
    extends: undefined,
    accounts: { perNode: 100 },
    config: { initialBalance: 100 },
    operations: { send: { args: { to: { oneOf: ['n1'] }, amount: 3, tx: 'tx' } }, balance: {} },
    finalRead: 'balance',
    transit: { message: 'transfer' },
    checks: ['money-conservation'],
  };
  const steps = ['n2', 'n3'].map((at) => ({ client: 'c1', at, do: { send: { to: 'n1', amount: 3 } } }));
  expect(await run('snapshot-bank', 'is correct', system, { workload: undefined, steps })).toMatch(/^PASS/);
});
