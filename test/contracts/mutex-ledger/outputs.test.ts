import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCheckers } from '../../../checkers/core/run-checkers.js';
import { computeRunVerdict } from '../../../checkers/core/run-verdict.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { mutexLedger } from '../../../src/systems/mutex-ledger/system.js';

/** What somebody's program prints for a script is judged command by command. */

const read = (name: string) => readFileSync(join(PACKAGE_ROOT, 'specs/mutex-ledger/golden', name), 'utf8');

function checkOutput(name: string, change: (output: string) => string = (output) => output): string {
  const input = { file: 'script.txt', text: read(`${name}.txt`) };
  const lines = mutexLedger.readOutput!(input, [{ file: 'printed.txt', text: change(read(`${name}.out`)) }]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'printed.txt');
  const { verdict, because } = computeRunVerdict(
    runCheckers(history, history.header.checks),
    history.header.checks,
    history,
  );
  return verdict === 'pass' ? verdict : because;
}

test.each(['original-example', 'several-clients'])('what our own nodes print for %s is right', (name) => {
  expect(checkOutput(name)).toBe('pass');
});

test.each<[string, (output: string) => string]>([
  ['without the balances around a transfer', (output) => output.replace(/^Balance (before|after).*\n/gm, '')],
  ['behind a prompt', (output) => output.replace(/^/gm, 'client> ')],
  ['with a line for each client in the table', (output) => output.replaceAll(', Client', '\nClient')],
  ['without its first balances', (output) => output.replace('Balance: $10\n'.repeat(3), '')],
])('an output %s is right, too', (_, change) => expect(checkOutput('original-example', change)).toBe('pass'));

test.each<[string, (output: string) => string, string]>([
  ['a wrong balance', (output) => output.replace('after: $6.0', 'after: $4.0'), 'client-1 is read as 4'],
  ['a transfer beyond the balance', (output) => output.replace('FAILED', 'SUCCESS'), 'although client-1 held 6'],
  ['one refused in vain', (output) => output.replace('SUCCESS', 'FAILED'), 'was refused, although client-1 held 10'],
  ['money that appears in the table', (output) => output.replaceAll('$14.0', '$15.0'), 'client-2 is read as 15'],
  ['half a dollar too much, in cents', (output) => output.replace('after: $6.0', 'after: $6.50'), 'is read as 650'],
  ['another chain', (output) => output.replaceAll('pays Client<2>', 'pays Client<3>'), 'told as done were 1 pays 2 4'],
  ['a result too few', (output) => output.replace('Transaction SUCCESS!\n', ''), '1 results of transfers for 2'],
])('%s is found', (_, change, message) => expect(checkOutput('original-example', change)).toContain(message));

test('who pays himself and is told that it is done', () => {
  const acceptSelfTransfer = (output: string) =>
    output.replace('itself!\nTransaction FAILED', 'itself!\nTransaction SUCCESS');
  expect(checkOutput('several-clients', acceptSelfTransfer)).toContain('nobody can pay himself');
});

test('what says nothing of the script cannot be read', () => {
  expect(() => checkOutput('original-example', () => 'Hello!\n')).toThrow('nothing in it is a balance or a result');
});
