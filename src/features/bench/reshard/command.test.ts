import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'reshard-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeFile(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Simulates a scenario and returns the path of its history. */
async function record(name: string, scenario: object): Promise<string> {
  const out = join(folder, name);
  await runCli([
    'run',
    writeFile(`${name}.json`, JSON.stringify({ scenario: name, ...scenario })),
    '--sim',
    '--out',
    out,
  ]);
  return join(out, readdirSync(out)[0], 'history.jsonl');
}

const plan = async (...args: string[]) => JSON.parse((await runCli(['reshard', ...args, '--json'])).out);
const transfer = (from: number, to: number) => ({ client: 'c1', do: { transfer: { from, to, amount: 1 } } });

const INPUT = writeFile(
  'input.csv',
  `Set Number,Transactions,Live Nodes
1,"(3001, 2007, 1)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"
,"(2007, 3002, 1)",
,(7),
2,"(6001, 1, 1)",
,"(2, 6001, 1)",
,"(3, 6001, 1)",
,PrintReshard,
`,
);

test('prints the triplets for all sets of an input, and the cut and sizes before and after', async () => {
  expect(await runCli(['reshard', INPUT])).toEqual({
    code: 0,
    err: '',
    out: `(2007, c1, c2)
(6001, c3, c1)

2 moves, based on 5 transfers
                       before  after
cross-shard transfers       5      0
cross-shard share      100.0%   0.0%
accounts in c1          3,000  3,000
accounts in c2          3,000  3,001
accounts in c3          3,000  2,999
`,
  });
});

test.each([
  ['--last', '3'],
  ['--max-moves', '1'],
  ['--min-gain', '3'],
])('%s %s leaves only the better move', async (...flag) => {
  expect((await plan(INPUT, ...flag)).moves).toEqual([{ account: '6001', from: 'g3', to: 'g1' }]);
});

test('takes the layout from the flags, up to a billion accounts', async () => {
  expect(await plan(INPUT, '--clusters', '2', '--items', '1000000000')).toMatchObject({
    cutBefore: 0,
    sizesAfter: { g1: 5e8, g2: 5e8 },
  });
});

test('--imbalance takes a percentage', async () => {
  const full = [writeFile('pair.csv', '1,"(1, 4, 1)"\n'), '--clusters', '2', '--items', '4', '--keep-untouched'];
  expect(await plan(...full, '--imbalance', '49%')).toMatchObject({ cutAfter: 1 });
  expect(await plan(...full, '--imbalance', '50%')).toMatchObject({ cutAfter: 0 });
});

test('ignores invalid transfers, with a warning', async () => {
  const input = writeFile('invalid.csv', '1,"(1, 3001, 1)"\n,"(1, 1, 1)"\n,"(2, 3001, -1)"\n');
  const { out, err } = await runCli(['reshard', input, '--json']);
  expect(JSON.parse(out)).toMatchObject({ transactions: 1 });
  expect(err).toContain('invalid.csv:2: ignoring 2 transfers that no node accepts');
});

test('--keep-untouched gives up a cut that needs room in a full cluster', async () => {
  const full = [writeFile('full.csv', '1,"(1, 4, 1)"\n'), '--clusters', '2', '--items', '4', '--imbalance', '0'];
  expect(await plan(...full)).toMatchObject({ cutAfter: 0, sizesAfter: { g1: 2, g2: 2 } });
  expect(await plan(...full, '--keep-untouched')).toMatchObject({ cutAfter: 1, moves: [] });
});

test.each(['paxos-bank', 'shard-bank'])('plans from a history of %s', async (system) => {
  const steps = [transfer(1, 60), transfer(2, 60)];
  const history = await record(system, { system, nodes: { count: 6 }, config: { items: 100 }, steps });
  expect(await plan(history, '--items', '100')).toMatchObject({
    cutBefore: 2,
    cutAfter: 0,
    sizesAfter: { g1: 51, g2: 49 },
    moves: [{ account: '60', from: 'g2', to: 'g1' }],
  });
  const refused = await runCli(['reshard', history, '--clusters', '3']);
  expect([refused.code, refused.err]).toEqual([2, expect.stringContaining('has 2. Omit --clusters')]);
});

test('plans from the owners at the end of a history, and warns of a cluster above the bound', async () => {
  const steps = [transfer(1, 60), transfer(2, 60), { move: { accounts: [60], to: 'g1' } }];
  const scenario = { system: 'paxos-bank', nodes: { count: 6 }, config: { items: 100 }, steps };
  const { out, err } = await runCli(['reshard', await record('moved', scenario), '--imbalance', '0', '--json']);
  expect(JSON.parse(out)).toMatchObject({ transactions: 2, cutBefore: 0, sizesBefore: { g1: 51, g2: 49 }, moves: [] });
  expect(err).toBe('g1 already has more than 50 accounts. The plan will not let it grow.\n');
});

test('rejects the history of a bank without clusters', async () => {
  const steps = [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 1 } } }];
  const { code, err } = await runCli(['reshard', await record('unsharded', { system: 'mutex-ledger', steps })]);
  expect([code, err]).toEqual([2, expect.stringContaining('is not the history of a sharded bank')]);
});

test.each([
  [[join(folder, 'none.csv')], 'none.csv: no such file. Pass the history.jsonl of a run, or an assignment input.'],
  [[folder], 'this is a directory. Pass the history.jsonl of a run, or an assignment input.'],
  [[writeFile('empty.csv', '')], 'the input has no transfers'],
  [[writeFile('bad.csv', '1,"(1, 2, x)"')], 'invalid amount "x"'],
  [[INPUT, '--items', '6000'], 'there is no account 6001: the accounts are 1 to 6000'],
  [[INPUT, '--items', '2'], 'cannot divide 2 accounts among 3 clusters'],
  [[INPUT, '--clusters', '101'], '--clusters must be at most 100'],
  [[INPUT, '--imbalance', 'some'], '--imbalance must be a share such as 5% or 0.05'],
  [[INPUT, '--imbalance', '5'], '--imbalance 5 is ambiguous. Write 5% or 500%.'],
  [[INPUT, '--last', '0'], '--last must be an integer of at least 1'],
])('exits with 2 for bad input (%#)', async (args, message) => {
  expect(await runCli(['reshard', ...args])).toEqual({ code: 2, out: '', err: expect.stringContaining(message) });
});
