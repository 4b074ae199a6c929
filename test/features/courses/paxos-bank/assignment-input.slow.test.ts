import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paxosBank } from '../../../../src/banks/paxos-bank/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { assignmentInputToScenario } from '../../../../src/features/courses/inputs/input-scenario.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../../../src/run/open-scenario.js';
import { parseScenario } from '../../../../src/scenario/parse.js';
import { checkAssignmentOutput, simulateAssignmentOutput } from '../../../campaigns/outputs.js';
import { pipedInput, runCli } from '../../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'assignment-input-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const live = (count: number) => `"[${Array.from({ length: count }, (_, i) => `n${i + 1}`).join(', ')}]"`;
const config = (...settings: string[]) => settings.flatMap((setting) => ['--config', setting]);
const SMALL = config('items=90');

const run = (input: string | Buffer, flags: string[] = SMALL, system = 'paxos-bank') =>
  runCli(['run', '--system', system, '--input', save('input.csv', input), '--sim', '--out', folder, ...flags]);

/** Returns the output, after checking that Touchstone accepts it. */
function simulate(input: string, seed = 1): string {
  const output = simulateAssignmentOutput('paxos-bank', input, seed);
  expect(checkAssignmentOutput('paxos-bank', input, output)).toMatchObject({ verdict: 'pass' });
  return output;
}

describe('the edition with letters', () => {
  test('carries balances over and prints letters', () => {
    expect(simulate(`1,"(A, B, 6)",${live(5)}\n2,"(B, C, 15)",${live(5)}`)).toContain('Node 5: A=4, B=1, C=25');
  });

  test('has letters in reads, prints and the report', async () => {
    const { code, out, err } = await run(
      '1,send A B 60\n2,(B)\n,PrintBalance(A)\n,PrintLog',
      config('initialBalance=100'),
    );
    expect(out).toContain('Balance(B) = 160\nPrintBalance(A)\nn1 : 40');
    expect(out).toContain('Txn=(A->B:60)');
    expect(err).toContain('accounts A..J');
    expect(code).toBe(0);
  });

  test('has letters in the errors of nodes', async () => {
    expect((await run('1,"(A, K, 1)"', config('items=10'))).out).toContain('there is no account K');
  });

  test('has letters in violations', async () => {
    const [input] = courseOf(paxosBank)!.readInput('1,"(A, B, 10)"', 'input.csv');
    const nodes = { count: input!.nodes.length, run: { mutant: 'exact-balance-refused' } };
    const scenario = JSON.stringify({ ...assignmentInputToScenario('paxos-bank', input!, 'letters'), nodes });
    const { code, out } = await runCli(['run', save('letters.yaml', scenario), '--sim', '--out', folder]);
    expect(out).toContain('(amount 10, account A → B)');
    expect(out).not.toMatch(/account\s+\d/);
    expect(code).toBe(1);
  });

  test('is not chosen because of a note', () => {
    expect(
      courseOf(paxosBank)!.readInput('Set,Command,Live,Note\n1,"(1, 2, 3)",,Part (a) of the test', 'input')[0]!.nodes,
    ).toHaveLength(9);
  });
});

test('a transfer waits for the lock of one that was answered', () => {
  expect(simulate('1,"(3100, 20, 1)"\n,(7000)\n,"(6100, 20, 2)"\n,"(20, 3100, 13)"', 2)).toContain('Node 1: 20=0');
});

test('PrintDB lists an account that has its initial balance again', () => {
  expect(simulate('1,"(41, 3042, 4)"\n,"(3042, 41, 4)"')).toContain('Node 6: 3042=10');
});

test.each([
  ['1,"(3300, 50, 2)","[n1, n4, n5, n6, n7, n8, n9]"\n,"(6100, 6101, 1)"', 'n1'],
  ['1,F(n8)\n,F(n9)\n,"(50, 6100, 2)"', 'n7'],
])('a queued transfer names the cluster without a majority: %j', (input, node) => {
  expect(simulate(input)).toContain(`Queued: the cluster of ${node} has no majority`);
});

describe('a set in which nothing may succeed', () => {
  test.each([
    [
      'paxos-bank',
      `1,"(1, 2, 4)",${live(9)}\n2,"(3, 4, 1)","[n1, n4, n5, n6, n7, n8, n9]"`,
      '0 done, 0 failed, 1 queued',
    ],
    ['paxos-bank', '1,"(1, 2, 11)"', '0 done, 1 failed'],
    [
      'paxos-bank',
      '1,"(40, 41, 1)","[n1, n4, n5, n6, n7, n8, n9]"\n,(1)',
      'Balance(1): the cluster of n1 has no majority',
    ],
    ['shard-bank', '1,"(1, 2, 1)","[S1, S4, S5, S6, S7, S8, S9]","[S1, S4, S7]"', '0 done'],
  ])('passes in %s: %j', async (system, input, line) => {
    const { code, out, err } = await run(input, SMALL, system);
    expect(out).toContain(line);
    expect(err).not.toMatch(/^(UNKNOWN|FAIL)/m);
    expect(code).toBe(0);
  });

  test('is the only kind that gets a further request', () => {
    const countProbes = (input: string) =>
      courseOf(paxosBank)!
        .readInput(input, 'input')[0]!
        .commands.filter((command) => 'do' in command && command.do.isSilent).length;
    expect(['1,"(1, 2, 11)"', '1,"(1, 2, 11)"\n,"(1, 2, 10)"'].map(countProbes)).toEqual([1, 0]);
  });
});

describe('--config', () => {
  test('gives the number of clusters, and an input that does not fit names the flag', async () => {
    const input = `1,"(5, 89, 1)",${live(25)}`;
    expect(await run(input)).toMatchObject({
      code: 2,
      err: expect.stringMatching(/:1: there is no node n25.*--config/s),
    });
    const { code, out } = await run(input, [...SMALL, ...config('clusters=5')]);
    expect(out).toMatch(/Node 5: 5=9\n.*Node 21: 89=11\n/s);
    expect(code).toBe(0);
  });

  test('applies to run, check, submissions and the shell', async () => {
    const flags = config('clusterSize=2', 'items=20', 'initialBalance=50');
    const { out } = await run(`1,"(1, 20, 30)",${live(4)}\n,PrintDB`, flags);
    expect(out).toContain('Node 4: 20=80');
    const input = join(folder, 'input.csv');
    const output = save('output.txt', out);
    const check = (...args: string[]) => runCli(['check', '--system', 'paxos-bank', '--input', input, ...args]);
    expect(await check(...flags, '--output', output)).toMatchObject({ code: 0 });
    expect(await check(output, ...flags)).toMatchObject({ code: 0 });
    expect(await check(...flags.slice(0, 4), '--output', output)).toMatchObject({ code: 1 });
    const shell = ['shell', 'paxos-bank', '--sim', '--out', folder, '--input', input, ...flags];
    expect((await runCli(shell, pipedInput('next\n'))).out).toContain('Node 4: 20=80');
  });

  test.each([
    ['clustres=5', 'clusters'],
    ['clusters=many', '--config'],
  ])('rejects %s', async (setting, message) => {
    expect(await run('1,"(1, 2, 3)"', config(setting))).toMatchObject({
      code: 2,
      err: expect.stringContaining(message),
    });
  });

  test('is suggested for an account that does not exist', () => {
    expect(courseOf(paxosBank)!.readInput('1,"(1, 9001, 3)"', 'input')[0]!.warning).toContain('--config items=12000');
  });
});

test.each([
  [
    'UTF-16',
    Buffer.from(
      '\ufeffSet\tTransactions\tLive\tNote\r\n1\t(1,\u00a02, 4)\t\tgeprüft\r\n\t\t\t\r\n\t-1\t\t\r\n',
      'utf16le',
    ),
  ],
  ['Windows-1252', Buffer.from('Set;Transactions;Live;Note\r\n1;(1, 2, 4);;gepr\xfcft\r\n;-1;;\r\n', 'latin1')],
])('runs a file that a spreadsheet saved in %s', async (_, bytes) => {
  expect(await run(bytes)).toMatchObject({ code: 0, out: expect.stringContaining('Balance(1) = 6') });
});

test('an input of 15,000 transfers is a valid scenario with every transfer', () => {
  const count = 15_000;
  const rows = Array.from({ length: count }, (_, i) => `1,"(${(i % 1000) + 1}, ${(i % 1000) + 1001}, 1)",`);
  const [input] = courseOf(paxosBank)!.readInput(rows.join('\n'), 'input');
  const document = JSON.stringify(assignmentInputToScenario('paxos-bank', input!, 'input'));
  const { steps = [] } = parseScenario(document, 'input', RECORDED_SCENARIO_CONTEXT);
  const operations = steps.flatMap((step) => ('together' in step ? step.together : 'operation' in step ? [step] : []));
  expect(operations.filter(({ operation }) => operation === 'transfer')).toHaveLength(count);
});
