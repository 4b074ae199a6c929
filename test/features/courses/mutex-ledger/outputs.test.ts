import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { concludeRun } from '../../../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../../../checkers/verdict/run-checkers.js';
import { mutexLedger } from '../../../../src/banks/mutex-ledger/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { parseHistory } from '../../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

// A program's output for a script is checked command by command.

const read = (name: string) => readFileSync(join(PACKAGE_ROOT, 'specs/mutex-ledger/golden', name), 'utf8');

function checkOutput(name: string, change: (output: string) => string = (output) => output): string {
  const input = { file: 'script.txt', text: read(`${name}.txt`) };
  const lines = courseOf(mutexLedger)!.readOutput(input, [{ file: 'printed.txt', text: change(read(`${name}.out`)) }]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'printed.txt');
  const { verdict, because } = concludeRun(runCheckers(history, history.header.checks), history.header.checks, history);
  return verdict === 'pass' ? verdict : because;
}

test.each(['original-example', 'several-clients'])("accepts the reference implementation's output for %s", (name) => {
  expect(checkOutput(name)).toBe('pass');
});

test.each<[string, (output: string) => string]>([
  ['without the balances around a transfer', (output) => output.replace(/^Balance (before|after).*\n/gm, '')],
  ['with a prompt on every line', (output) => output.replace(/^/gm, 'client> ')],
  ['with one table line per client', (output) => output.replaceAll(', Client', '\nClient')],
  ['without the initial balances', (output) => output.replace('Balance: $10\n'.repeat(3), '')],
])('accepts an output %s', (_, change) => expect(checkOutput('original-example', change)).toBe('pass'));

test.each<[string, (output: string) => string, string]>([
  [
    'a wrong balance',
    (output) => output.replace('after: $6.0', 'after: $4.0'),
    'a read of account client-1 returned 4,',
  ],
  [
    'an overdraft',
    (output) => output.replace('FAILED', 'SUCCESS'),
    'was applied, but the balance of account client-1 was 6',
  ],
  [
    'a wrongly refused transfer',
    (output) => output.replace('SUCCESS', 'FAILED'),
    'was refused, but the balance of account client-1 was 10',
  ],
  [
    'extra money in the table',
    (output) => output.replaceAll('$14.0', '$15.0'),
    'a read of account client-2 returned 15',
  ],
  ['a balance that is 50 cents too high', (output) => output.replace('after: $6.0', 'after: $6.50'), 'returned 650'],
  [
    'a wrong chain',
    (output) => output.replaceAll('pays Client<2>', 'pays Client<3>'),
    'the successful transfers were 1 → 2 ($4)',
  ],
  [
    'a missing result',
    (output) => output.replace('Transaction SUCCESS!\n', ''),
    'found no result of the transfer for line 3 of the input',
  ],
])('detects %s', (_, change, message) => expect(checkOutput('original-example', change)).toContain(message));

test('detects a successful transfer to the same account', () => {
  const acceptSelfTransfer = (output: string) =>
    output.replace('itself!\nTransaction FAILED', 'itself!\nTransaction SUCCESS');
  expect(checkOutput('several-clients', acceptSelfTransfer)).toContain('a client cannot transfer money to itself');
});

test('rejects an output without any balance or result', () => {
  expect(() => checkOutput('original-example', () => 'Hello!\n')).toThrow(
    'the output has no balance and no transfer result',
  );
});

describe('lines that resemble an answer', () => {
  const FIRST = 'transfer 1 2 3\n';
  const SECOND = 'transfer 2 3 1\n';
  const OVERDRAFT = 'transfer 1 2 30\n';
  const CHAIN = `${FIRST}${SECOND}print blockchain`;
  const around = (before: number, after: number) => `Balance before: $${before}\nSUCCESS\nBalance after: $${after}\n`;

  test.each([
    ['unknown', FIRST, 'Genesis block added\nClient 1 sent 2 requests'],
    ['unknown', FIRST + OVERDRAFT, 'Block added\nTransaction FAILED\nInsufficient balance\nTransaction FAILED'],
    ['unknown', OVERDRAFT + FIRST, '✗ funds check\nTransaction SUCCESS!\n✓ funds check\nTransaction SUCCESS!'],
    ['pass', FIRST + OVERDRAFT, '1. Transfer SUCCESS\n2. Transfer FAILED'],
    ['fail', FIRST + SECOND, around(10, 10) + around(13, 12)],
    ['fail', FIRST + SECOND, around(10, 7) + around(10, 12)],
    ['fail', `${FIRST}balance 1\n${SECOND}`, 'SUCCESS\nBalance: $10\nSUCCESS'],
    ['fail', `${FIRST}balance 1`, 'SUCCESS\nClient 1 balance: 7\n> balance 1\n9'],
    ['unknown', `${FIRST}print balance table`, 'SUCCESS\nClocks:\nClient 1: 4\nClient 2: 5\nClient 3: 5'],
    ['pass', CHAIN, 'SUCCESS\nSUCCESS\nBlockchain:\n1 -> 2 $3\n2 -> 3 $1'],
    ['fail', CHAIN, 'SUCCESS\nSUCCESS\nBlockchain:\n1 -> 2 $3\n2 -> 3 $9'],
    ['fail', CHAIN, 'SUCCESS\nSUCCESS\nBlockchain:\n<1, 2, $3>\n<3, 2, $1>'],
    ['pass', FIRST, '1. Transfer\n2. Balance\n3. Abort\n(success) 1 -> 2 $3'],
    [
      'unknown',
      `${FIRST}print blockchain`,
      'SUCCESS\nBlock 1: 1 pays 2 $3\nBlock 2: 1 pays 2 $3\nBlock 3: 1 pays 2 $3',
    ],
    ['unknown', CHAIN, 'SUCCESS\nSUCCESS\nBlockchain:\n1 -> 2 $3\n2 -> 3 $1\n3 -> 1 $2'],
    ['unknown', CHAIN, 'SUCCESS\nSUCCESS\n1 pays 2 $3\n2 pays 3 $1 (head)'],
    ['unknown', `${FIRST}print blockchain`, 'SUCCESS\nBlockchain:\n1 pays 2 $3\n1 pays 2 $3'],
  ])('give the verdict %s for %j and %j', (verdict, input, output) => {
    expect(checkAssignmentOutput('mutex-ledger', input, output).verdict).toBe(verdict);
  });
});
