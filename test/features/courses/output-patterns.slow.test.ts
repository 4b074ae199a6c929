import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-patterns-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const blocks = parseCodeBlocks(readFileSync(join(PACKAGE_ROOT, 'docs/banks.md'), 'utf8'));
const example = (kind: string) => blocks.find(({ info }) => info === `text ${kind}`)!.text;
const PATTERNS = write('patterns.txt', example('patterns'));
const INPUT = write('input.csv', '1,"(41, 42, 4)","[n1, n2, n4, n5, n6, n7, n8, n9]"\n');
const german = (balance: number) =>
  `Herzschlag 7\nÜberweisung 41 an 42 über 4 gebucht (Rest 6)\n12:00:01 Konto 41: Knoten 1 hält 6 / Knoten 2 hält ${balance} / Knoten 3 schläft\n`;
const OUTPUT = write('output.txt', german(6));
const check = (...args: string[]) => runCli(['check', '--system', 'paxos-bank', '--input', INPUT, ...args]);

test('the documented plain format passes, and the report counts its values', async () => {
  const input = write(
    'plain.csv',
    '1,"(41, 42, 4)","[n1, n2, n4, n5, n6, n7, n8, n9]"\n,"(41, 43, 9)",\n,(41),\n,PrintBalance(41),\n,PrintDB,\n',
  );
  const args = ['check', '--system', 'paxos-bank', '--input', input, '--output', write('plain.txt', example('output'))];
  expect(await runCli(args)).toMatchObject({
    code: 0,
    out: expect.stringContaining('Compared 9 values of the output.'),
  });
  expect(JSON.parse((await runCli([...args, '--json'])).out).runs[0].valuesCompared).toBe(9);
});

test('an output in other words is unknown without patterns, and passes with them', async () => {
  expect(await check('--output', OUTPUT)).toMatchObject({ code: 3, out: expect.stringContaining('Compared 0 values') });
  const { code, out } = await check('--output', OUTPUT, '--patterns', PATTERNS);
  expect([code, out]).toEqual([0, expect.stringMatching(/Compared 3 values.*rerun .*--patterns/s)]);
});

test('an output that is not understood gets a draft pattern file, which can be passed back', async () => {
  const output = (balance: number) =>
    write('draft.out', `Überweisung 41 an 42 über 4\nKonto 41\nKnoten 1 hält 6\nKnoten 2 hält ${balance}\n`);
  const { code, err } = await check('--output', output(6));
  const draft = err.slice(err.indexOf('# A draft'));
  expect([code, draft]).toEqual([
    3,
    expect.stringContaining('# Knoten 1 hält 6\nbalance: Knoten {node} hält {balance}\n'),
  ]);
  const patterns = write('draft.txt', draft);
  expect((await check('--output', output(6), '--patterns', patterns)).code).toBe(0);
  expect((await check('--output', output(7), '--patterns', patterns)).code).toBe(1);
});

test.each([
  ['gives no verdict', 'Knoten 1 hält 6'],
  ['would take money for a node', '41: wanted $6, got $43\nPrintBalance(41)\nn1: 6, n2: 6'],
  ['would have to ignore a wrong balance', 'Account 41: expected 60, got 43\nPrintBalance(41)\nn1: 6, n2: 6'],
])('a draft that %s is replaced by the lines in doubt and an example', async (_, text) => {
  const { code, err } = await check('--output', write('doubt.out', `(41, 42, 4) committed\n${text}\n`));
  expect(code).toBe(3);
  expect(err).toContain(`doubt.out:2: ${text.split('\n')[0]}\n`);
  expect(err).toContain('ignore: heartbeat {*}');
  expect(err).not.toContain('# A draft');
});

test('a pattern can say that the next set begins', async () => {
  const input = write('sets.csv', '1,"(41, 42, 4)","[S1, S2, S3]"\n2,"(41, 42, 1)","[S1, S2, S3]"\n');
  const output = write('sets.txt', [6, 5].map((b) => `weiter\nAccount 41: S1=${b}, S2=${b}, S3=${b}\n`).join(''));
  const args = ['check', '--system', 'shard-bank', '--input', input, '--output', output];
  expect((await runCli(args)).code).toBe(3);
  expect((await runCli([...args, '--patterns', write('next.txt', 'nextset: weiter\n')])).code).toBe(0);
});

test('patterns apply to mutex-ledger', async () => {
  const input = write('script.txt', 'transfer 1 2 3\nbalance 1\n');
  const patterns = write('ledger.txt', 'done: gebucht\nbalance: Saldo {balance}\n');
  const args = ['check', '--system', 'mutex-ledger', '--input', input, '--patterns', patterns, '--output'];
  expect((await runCli([...args, write('ledger.out', 'gebucht\nSaldo 7\n')])).code).toBe(0);
  expect((await runCli([...args, write('ledger.out', 'gebucht\nSaldo 8\n')])).code).toBe(1);
});

test('patterns apply to every submission of a folder', async () => {
  mkdirSync(join(folder, 'class'));
  write('class/ada.txt', german(6));
  write('class/bob.txt', german(7));
  const { code, out } = await check('--patterns', PATTERNS, join(folder, 'class'));
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/ada.txt +pass +3 values compared\n.*bob.txt +fail .*See line 3 of the output\.\n/),
  ]);
});

test.each([
  ['Konto {account}', '2:1: expected a kind and a colon'],
  ['  balanse: {balance}', '2:3: unknown kind "balanse". Did you mean balance?'],
  [
    'balance: {node} has {balanse}',
    '2:21: a pattern of the kind "balance" cannot have {balanse}. Did you mean {balance}?',
  ],
  ['done: {from} pays {to}', '2:23: the pattern needs the field {amount}'],
  ['read: {account} {account}', '2:17: {account} appears twice'],
  ['ignore: {rest} x', '2:9: {rest} must be at the end'],
  ['ignore: {*}', '2:8: the pattern needs a word'],
  ['', '1:1: the file has no patterns'],
])('reports the position of the mistake in %j', async (line, message) => {
  const { code, err } = await check('--patterns', write('bad.txt', `# comment\n${line}\n`), OUTPUT);
  expect([code, err]).toEqual([2, expect.stringContaining(`bad.txt:${message}`)]);
});

test('stops matching a slow pattern', async () => {
  const patterns = write('slow.txt', 'ignore: {*} a {*} a {*} b\nignore: a {rest}\n');
  const { code, err } = await check('--patterns', patterns, '--output', write('long.txt', 'a '.repeat(20_000)));
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(/long.txt:1: matching the pattern at .*slow.txt:\d takes too long/),
  ]);
});

const checkBank = (system: string, input: string, output: string, patterns?: string) =>
  runCli([
    ...['check', '--system', system, '--input', write('bank-input', input), '--output', write('bank-output', output)],
    ...(patterns === undefined ? [] : ['--patterns', write('bank-patterns', patterns)]),
  ]);

const SCRIPT =
  'StartMaster\nCreateNode 1 30\nCreateNode 2 20\nSend 2 1 6\nBeginSnapshot 1\nReceive 2 1\nReceiveAll\nCollectState\nPrintSnapshot\n';

test.each([
  ['1 Photo -1', 6, undefined, /^PASS.*Photo/s],
  ['1 Photo -1', 0, undefined, /^FAIL.*44/s],
  ['photo by 1', 6, undefined, /^UNKNOWN.*--patterns/s],
  ['photo by 1', 0, undefined, /^FAIL.*44/s],
  ['SnapshotToken 1 from 1', 0, undefined, /^FAIL.*44/s],
  ['photo by 1', 6, 'marker: photo by {from}', /^PASS/],
  ['photo by 2', 6, 'marker: photo by {from}', /^FAIL/],
])('snapshot-bank with the receipt "%s", %d in flight and the patterns %s', async (line, amount, patterns, report) => {
  const output = `Started by Node 1\n${line}\n---Node states\nnode 1 = 30\nnode 2 = 14\n---Channel states\nchannel (1 -> 2) = 0\nchannel (2 -> 1) = ${amount}\n`;
  expect((await checkBank('snapshot-bank', SCRIPT, output, patterns)).out).toMatch(report);
});

test.each([
  [15, /^PASS/],
  [16, /^FAIL/],
])('branch-bank with patterns and the balance %d', async (balance, report) => {
  const events = [
    { id: 1, interface: 'deposit', money: 5 },
    { id: 2, interface: 'withdraw', money: 99 },
    { id: 3, interface: 'query' },
  ];
  const input = JSON.stringify([
    { id: 1, type: 'customer', events },
    { id: 1, type: 'branch', balance: 10 },
  ]);
  const patterns = 'deposit: {customer} paid in\nrefused: {customer} is short\nread: {customer} sees {balance}';
  const { out } = await checkBank('branch-bank', input, `1 paid in\n1 is short\n1 sees ${balance}\n`, patterns);
  expect(out).toMatch(report);
});
