import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipedInput, runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'initial-balances-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const SIM = ['--sim', '--out', folder];
const PER_CLIENT = ['--config', 'initialBalance={n1: 500, n2: 2000, n3: 0}'];
const COMMANDS = 'transfer 2 3 15\nprint balance table\n';
const TABLE = 'Client 1: $5.0, Client 2: $5.0, Client 3: $15.0';

const shell = (lines: string, ...flags: string[]) =>
  runCli(['shell', 'mutex-ledger', ...SIM, ...flags], pipedInput(lines));

test.each([
  ['a list', 'initial balance 5 20 0\n', []],
  ['a line for each client', 'initial balance 5\n2: initial balance $20\nclient 3: initial balance 0\n', []],
  ['--config', '', PER_CLIENT],
])('%s gives each client its own balance in the shell, in a run and in a check', async (_, setup, flags) => {
  expect((await shell(setup + COMMANDS, ...flags)).out).toContain(TABLE);
  const script = save('script.txt', setup + COMMANDS);
  expect((await shell('next\n', '--input', script, ...flags)).out).toContain(TABLE);
  const input = ['--system', 'mutex-ledger', '--input', script, ...flags];
  const { code, out } = await runCli(['run', ...input, ...SIM]);
  expect([code, out]).toEqual([0, expect.stringContaining(TABLE)]);
  const check = async (output: string) => (await runCli(['check', ...input, '--output', save('out.txt', output)])).code;
  expect([await check(out), await check(out.replace('Client 1: $5.0', 'Client 1: $10.0'))]).toEqual([0, 1]);
});

test('added clients get the default balance', async () => {
  const { out } = await shell('initial balance 1 2 3\nclients 4\nbt\n');
  expect(out).toContain('Client 3: $3.0, Client 4: $10.0');
});

test.each([
  ['initial balance 1 2', 'one for each of the 3 clients, found 2'],
  ['4: initial balance 1', 'there is no client 4'],
  ['initial balance 1 -2 3', 'cannot be negative'],
  ['initial', 'expected "initial balance AMOUNT"'],
])('rejects "%s"', async (line, message) => {
  expect((await shell(`${line}\n`)).err).toContain(message);
});

test.each([
  [PER_CLIENT, 'the script has 4 clients, but initialBalance has 3 entries'],
  [['--config', 'decimals=0'], '"decimals" cannot be changed'],
])('rejects %j for a script that contradicts it', async (flags, message) => {
  const input = ['--system', 'mutex-ledger', '--input', save('script.txt', 'clients 4\nbalance 1')];
  expect(await runCli(['run', ...input, ...SIM, ...flags])).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});

test('an invalid transfer fails even if its client has crashed', async () => {
  const { out } = await shell('crash n1\ntransfer 1 1 1\ntransfer 1 9 1\ntransfer 1 2 0\ntransfer 1 2 1\n');
  expect(out.match(/Transaction FAILED|outcome unknown/g)).toEqual([
    ...Array(3).fill('Transaction FAILED'),
    'outcome unknown',
  ]);
});
