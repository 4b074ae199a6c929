import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { checkAssignmentOutput } from '../../campaigns/outputs.js';

// Each file has a system's name, an input, a line "%%", and a right output. «» mark the balances that it must show.
const FOLDER = join(PACKAGE_ROOT, 'test/contracts/testdata/printed-outputs');
const MARKED = /«([\d.]+)»/g;

function readSample(file: string) {
  const [, system, input, output] = /^(.*?)\n(.*?)%%\n(.*)$/s.exec(readFileSync(join(FOLDER, file), 'utf8'))!;
  return { system, input, output };
}

describe.each(readdirSync(FOLDER).map((file, i) => [file, i] as const))('%s', (file, fileIndex) => {
  const { system, input, output } = readSample(file);
  const check = (text: string) => checkAssignmentOutput(system, input, text.replace(MARKED, '$1'));

  /** Returns the output with one balance changed or removed, and the line that this gives. */
  function alter({ 0: marked, 1: balance, index }: RegExpExecArray): [text: string, line: string][] {
    const start = output.lastIndexOf('\n', index) + 1;
    const end = output.indexOf('\n', index);
    const values = [Number(balance) + 1, Number(balance) === 10 ? 0 : 10, ''];
    const lines = values.map((value) => output.slice(start, index) + value + output.slice(index + marked.length, end));
    // Without its only line, a print that the input does not request leaves no trace.
    if (system === 'mutex-ledger' || lines[0].match(/\b(?:[ns]|node )\d\b/gi)?.length === 1) lines.push('');
    return lines.map((line) => [
      output.slice(0, start) + line + output.slice(end),
      line || `without ${output.slice(start, end)}`,
    ]);
  }

  test('passes', () => expect(check(output)).toMatchObject({ verdict: 'pass' }));

  test('does not pass if a balance is changed or missing', () => {
    // Every second balance is altered, and they take turns in how.
    const altered = [...output.matchAll(MARKED)]
      .filter((_, i) => i % 2 === 0)
      .map(alter)
      .map((choices, i) => choices[(fileIndex + i) % choices.length]);
    expect(altered.length).toBeGreaterThan(0);
    expect(altered.filter(([text]) => check(text).verdict === 'pass').map(([, line]) => line)).toEqual([]);
  });
});

describe('an output that is not right', () => {
  const ONE_TRANSFER = '1,"(11, 12, 4)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"\n';

  test('has no result if it only reports connections', () => {
    const check = (output: string) => checkAssignmentOutput('mutex-ledger', 'transfer 1 2 3', output);
    expect(() => check('Connected to client 2 successfully\nWaiting for replies')).toThrow('no transfer result');
    expect(check('Balance: $10\nSUCCESS: socket connected to peer 3\nMutex released successfully')).toMatchObject({
      verdict: 'unknown',
      because: expect.stringContaining('found no result of the transfer for line 1'),
    });
  });

  test.each(['10=11, 11=6, 12=14', '11=6, 12=14, 13=9', '{10: 11, 11: 6, 12: 14}'])(
    'fails if it changes an account that no transfer involves: %s',
    (row) => {
      const output = `(11, 12, 4) committed\nPrintDB\nn1: 11=6, 12=14\nn2: ${row}\nn3: 11=6, 12=14\n`;
      expect(checkAssignmentOutput('paxos-bank', ONE_TRANSFER, output)).toMatchObject({
        verdict: 'fail',
        because: expect.stringContaining('no transfer involves that account'),
      });
    },
  );

  test.each(['ledger-extra-lines', 'ledger-other-forms', 'status-lines', 'node-blocks', 'unnumbered-sets'])(
    'fails if the last balance of %s is wrong',
    (name) => {
      const { system, input, output } = readSample(`${name}.txt`);
      const wrong = output.replace(/«\d+»(?!.*«)/s, '19').replace(MARKED, '$1');
      expect(checkAssignmentOutput(system, input, wrong).verdict).toBe('fail');
    },
  );

  test.each([
    [[11, 12, 13, 14], 'pass'],
    [[11, 12, 13], 'unknown'],
    [[11, 13], 'pass'],
  ])('must complete a listing, but may answer a few queries: %j', (accounts, verdict) => {
    const prints = accounts.map((account) => {
      const balance = account % 2 === 1 ? 6 : 14;
      return `account ${account}: n1=${balance}, n2=${balance}, n3=${balance}`;
    });
    const output = ['(11, 12, 4) committed', '(13, 14, 4) committed', ...prints].join('\n');
    expect(checkAssignmentOutput('paxos-bank', `${ONE_TRANSFER},"(13, 14, 4)",`, output).verdict).toBe(verdict);
  });

  test('does not pass if a wrong balance follows a menu on its line', () => {
    const output = '(11, 12, 4) committed\n1) Balance 2) Datastore 3) Next > Balance of client 12 is 99\n';
    expect(checkAssignmentOutput('paxos-bank', ONE_TRANSFER, output).verdict).not.toBe('pass');
  });

  test('is unknown if another line gives a second value for a result', () => {
    const output = (last: number) =>
      `(11, 12, 4) committed\nPrintBalance(11)\nn1: 6, n2: 6, n3: 6\nauditor sees account 11 with balance ${last}, roughly 2 ticks ago`;
    const verdicts = [6, 7].map((last) => checkAssignmentOutput('paxos-bank', ONE_TRANSFER, output(last)).verdict);
    expect(verdicts).toEqual(['pass', 'unknown']);
  });
});

describe('a line with unknown words that pairs an account with a number', () => {
  const INPUT = '1,"(1, 2, 4)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"\n';
  const check = (prints: string) => checkAssignmentOutput('paxos-bank', INPUT, `Set 1\n(1, 2, 4) committed\n${prints}`);
  const onEachNode = (print: string) => ['1', '2', '3'].map((node) => print.replace('#', node)).join('');
  const TABLE = onEachNode('Server n# => {1: 6, 2: 14, 7: 10}\n');

  test('must be right if another line with its words was read as a balance', () => {
    const prints = onEachNode('nodo #\ncuenta 1 tiene 6\ncuenta 2 tiene 14\ncuenta 7 tiene 10\n');
    expect(check(prints).verdict).toBe('pass');
    for (const { 0: balance, index } of prints.matchAll(/(?<=tiene )\d+/g))
      expect(check(`${prints.slice(0, index)}15${prints.slice(index + balance.length)}`)).toMatchObject({
        verdict: 'unknown',
        because: expect.stringMatching(/(?:tiene|returned) 15/),
      });
  });

  test.each([
    ['Summary: account 2 ends with #', 14, 15],
    ['Summary: account 2 ends with #', 14, 10],
    ['Summary: account 7 ends with #', 10, 11],
    ['Done: client 2 is left with # coins', 14, 4],
    ['Finally account 1 owns 6 and account 2 owns #', 14, 15],
    ['Account 2 gained #', 4, 5],
  ])('must agree with the table: "%s" with %d, but not %d', (summary, right, wrong) => {
    const fill = (value: number) => summary.replace('#', String(value));
    for (const table of [TABLE, `PrintDB\n${TABLE}`]) {
      expect(check(table + fill(right)).verdict).toBe('pass');
      expect(check(table + fill(wrong))).toMatchObject({
        verdict: 'unknown',
        because: expect.stringContaining(fill(wrong)),
      });
    }
  });

  test.each(['Client 2 listening on 5002', 'worker 2 handled 57'])('may be about something else: %s', (line) => {
    expect(check(TABLE + line).verdict).toBe('pass');
  });

  test.each([
    ['2: 14', '2: 15', /Possible violation: .*\b15\b/],
    ['7: 10', '7: 11', /Possible violation: .*balance 11 for account 7/],
  ])('does not hide that the table changes "%s" to "%s"', (right, wrong, reason) => {
    expect(check(`${TABLE.replaceAll(right, wrong)}Summary: account 2 ends with 14`).because).toMatch(reason);
  });
});

describe.each([
  ['paxos-bank', 'n', ''],
  ['shard-bank', 'S', ',"[S1, S4, S7]"'],
])('a summary below a PrintBalance of %s', (system, prefix, contacts) => {
  const nodes = Array.from({ length: 9 }, (_, i) => `${prefix}${i + 1}`);
  const input = `1,"(1, 2, 4)","[${nodes.join(', ')}]"${contacts}\n,PrintBalance(2),\n`;
  const rows = nodes.slice(0, 3).map((node) => `  ${node} => 14\n`);
  const output = `Set 1\n(1, 2, 4) committed\nPrintBalance(2)\n${rows.join('')}`;

  test.each([
    ['Final balances: 1=#, 2=14, 9=10', 6],
    ['Final balances: 1=6, 2=14, 9=#', 10],
    ['Final balances: 9=#', 10],
    ['Final balances: 50=#', 10],
    ['Final: 1=# 2=14 9=10', 6],
    ['Account 50 has #', 10],
    ['Balances after all transfers: 1=6, 50=#', 10],
  ])('"%s" passes with %d, but not with an impossible balance', (summary, right) => {
    const check = (value: number) => checkAssignmentOutput(system, input, output + summary.replace('#', String(value)));
    expect(check(right)).toMatchObject({ verdict: 'pass' });
    expect(check(77).verdict).not.toBe('pass');
  });
});

describe("a ledger's output", () => {
  const OUTPUT = 'Transaction SUCCESS!\nClient 1: $6\nClient 2: $14\nClient 3: $10\n';
  const check = (output: string) =>
    checkAssignmentOutput('mutex-ledger', 'transfer 1 2 4\nprint balance table\n', output);

  test.each([
    ['Summary: client 3 ends with $#', 10, 77],
    ['Summary: client 3 ends with #', 10, 4],
    ['Final: C1=# C2=14 C3=10', 6, 77],
    ['Final: C1=#', 6, 0],
    ['Client 2 walks away with $#', 14, 77],
    ['Client 2 gained $#', 4, 77],
  ])('may end in "%s" with %d, but not %d', (summary, right, wrong) => {
    const verdicts = [right, wrong].map((value) => check(OUTPUT + summary.replace('#', String(value))).verdict);
    expect(verdicts).toEqual(['pass', 'unknown']);
  });

  test.each([
    'Final clocks: C1=77 C2=3 C3=5',
    'Client 1 has clock value 77',
    'Client 1 has message 3',
    'Client 1 is short by $1',
    'Total: $30',
  ])('may end in "%s"', (line) => {
    expect(check(OUTPUT + line).verdict).toBe('pass');
  });

  test('fails at the wrong row of its table', () => {
    expect(check(OUTPUT.replace('14', '77')).because).toContain('line 3 ');
  });
});
