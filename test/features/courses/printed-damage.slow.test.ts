import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { checkAssignmentOutput } from '../../campaigns/outputs.js';
import { runCli } from '../../support/cli/run-cli.js';

/** A failed output is first described by its damage: a wrong total, or replicas that disagree. */

const NO_DAMAGE = /^(?!.*(?:add(?:s)? up|disagree|the total of))/;

function explainFailure(system: string, input: string, output: string): string {
  const { verdict, because } = checkAssignmentOutput(system, input, output);
  expect(verdict).toBe('fail');
  return because;
}

const readGolden = (path: string) => readFileSync(join(PACKAGE_ROOT, 'specs', path), 'utf8');

/** Formats a PrintDB from the rows of the three clusters. `others` replaces the rows of single nodes. */
function formatTable(clusters: readonly string[], others: Record<number, string> = {}): string {
  const rows = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((n) => `n${n}: ${others[n] ?? clusters[Math.floor((n - 1) / 3)]}`);
  return `PrintDB\n${rows.join('\n')}\n`;
}

describe.each([
  ['paxos-bank', 3011, 6011, '"[n1, n2, n3, n4, n5, n6, n7, n8, n9]"'],
  ['shard-bank', 1011, 2011, '"[S1, S2, S3, S4, S5, S6, S7, S8, S9]","[S1, S4, S7]"'],
])('%s', (system, b, c, live) => {
  const input = `1,"(11, ${b}, 7)",${live}\n,"(11, ${c}, 2)",\n,PrintDB,\n`;
  const outcomes = `Set 1\n(11, ${b}, 7) committed\n(11, ${c}, 2) committed\n`;
  const right = ['11=1', `${b}=17`, `${c}=12`];
  const explain = (clusters: string[], others?: Record<number, string>) =>
    explainFailure(system, input, outcomes + formatTable(clusters, others));

  test('a credit without its debit creates money', () => {
    const why = explain(right.with(0, '11=8'));
    expect(why).toMatch(
      /^linearizability\/no-order: the printed balances add up to 37 instead of 30, so money was created/,
    );
    expect(why).toContain(`The debit of a transfer (amount 7, account 11 → ${b}) appears to be missing`);
  });

  test('a debit without its credit loses money, even if the table omits the receiver', () => {
    expect(explain(right.with(2, 'no modified items'))).toContain('add up to 28 instead of 30, so money was lost');
  });

  test('money in an account that no transfer involves counts', () => {
    expect(explain(right.with(0, '11=1, 12=15'))).toContain('add up to 45 instead of 40');
  });

  test('replicas that disagree are named with their balances', () => {
    expect(explain(right, { 5: `${b}=24` })).toContain(
      `no-order: the replicas disagree on account ${b}: its balance is 17 at n4 and n6, but 24 at n5 (output lines 8 to 10). With the balances at n5, the total of accounts 11, ${b} and ${c} is 37 instead of 30.`,
    );
  });

  test('a whole transfer that is missing, or that reaches the wrong account, keeps the total', () => {
    expect(explain(['11=8', `${b}=10`, `${c}=12`])).toMatch(NO_DAMAGE);
    expect(explain(right.with(1, `${b}=10, ${b + 1}=17`))).toMatch(NO_DAMAGE);
  });

  test('the total is found although an earlier read is the first error', () => {
    const withRead = input.replace(',PrintDB', ',PrintBalance(11),\n,PrintDB');
    const output = `${outcomes}PrintBalance(11)\nn1: 8, n2: 8, n3: 8\n${formatTable(right.with(0, '11=8'))}`;
    expect(explainFailure(system, withRead, output)).toContain('add up to 37 instead of 30');
  });

  test('some of the linked accounts have no total of their own', () => {
    const output = `${outcomes}PrintBalance(11)\nn1: 8, n2: 8, n3: 8\n`;
    expect(explainFailure(system, input.replace('PrintDB', 'PrintBalance(11)'), output)).toMatch(NO_DAMAGE);
  });

  test('a disconnected node may lag', () => {
    const withoutN3 = input.replace(/[nS]3, /, '');
    const check = (clusters: string[]) =>
      checkAssignmentOutput(system, withoutN3, outcomes + formatTable(clusters, { 3: '11=10' }));
    expect(check(right).verdict).toBe('pass');
    expect(check(['11=8', `${b}=10`, `${c}=12`]).because).toMatch(NO_DAMAGE);
    expect(check(right.with(0, '11=8')).because).toMatch(/no-order: the printed balances add up to 37 instead of 30/);
  });

  test('a queued transfer may have reached only some replicas', () => {
    const queued = outcomes.replace('2) committed', '2) queued');
    const output = queued + formatTable(['11=10', `${b}=10`, `${c}=10`], { 9: `${c}=12` });
    expect(explainFailure(system, input, output)).toMatch(NO_DAMAGE);
  });

  test('--output and --program both report the total first', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'damage-'));
    try {
      const inputFile = join(folder, 'input.csv');
      const outputFile = join(folder, 'output.txt');
      writeFileSync(inputFile, input);
      writeFileSync(outputFile, outcomes + formatTable(right.with(0, '11=8')));
      for (const args of [
        ['check', '--output', outputFile],
        ['run', '--program', `cat ${outputFile}`, '--out', folder],
      ]) {
        const { code, out } = await runCli([...args, '--system', system, '--input', inputFile]);
        expect(out).toMatch(/^FAIL {2}linearizability\/no-order: the printed balances add up to 37 instead of 30/m);
        expect(code).toBe(1);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe('mutex-ledger', () => {
  const table = (...balances: number[]) =>
    `Balance Table\n${balances.map((balance, i) => ` Client ${i + 1}: $${balance}`).join(',')}\n`;
  const explain = (script: string, output: string) =>
    explainFailure('mutex-ledger', `transfer 1 2 4\n${script}\n`, `Transaction SUCCESS!\n${output}`);

  test('a table gives both totals', () => {
    expect(explain('print balance table', table(10, 14, 10))).toContain(
      'order: the printed balances add up to 34 instead of 30',
    );
    expect(explain('print balance table', table(6, 10, 10))).toContain('26 instead of 30, so money was lost');
    expect(explain('print balance table', table(10, 10, 10))).toMatch(NO_DAMAGE);
  });

  test('a table after the first wrong answer is still added up', () => {
    const output = `Balance: $10\n${table(10, 14, 10)}`;
    expect(explain('balance 1\nprint balance table', output)).toContain('add up to 34 instead of 30');
  });

  test('clients whose tables differ are named', () => {
    expect(explain('print balance table 3\nprint balance table 1', table(10, 10, 10) + table(6, 14, 10))).toContain(
      'the replicas disagree on account client-1: its balance is 10 at client-3, but 6 at client-1 (output lines 3 to 5). They also disagree on account client-2. First error',
    );
  });

  test('a chain passes with its hashes, and without them as earlier releases printed it', () => {
    const [input, output] = ['txt', 'out'].map((type) => readGolden(`mutex-ledger/golden/several-clients.${type}`));
    const earlier = output.replace(/, prev \w+, hash \w+/g, '').replaceAll('\n-> ', ' -> ');
    expect(earlier).toContain('|Client<1> pays Client<2> $0.75| -> |Client<2> pays Client<3> $3.25|');
    for (const printed of [output, earlier]) {
      expect(checkAssignmentOutput('mutex-ledger', input, printed).verdict).toBe('pass');
      const wrong = printed.replace('Client<3> $3.25', 'Client<1> $3.25');
      expect(checkAssignmentOutput('mutex-ledger', input, wrong).verdict).toBe('fail');
    }
  });
});

describe('snapshot-bank', () => {
  const [input, output] = ['txt', 'out'].map((type) => readGolden(`snapshot-bank/golden/original-example.${type}`));
  const explain = (printed: string) => explainFailure('snapshot-bank', input, printed);

  test('a snapshot gives both totals, with the money in flight', () => {
    expect(explain(output.replace('= 1100', '= 1200'))).toContain(
      'state: the printed snapshot adds up to 1600 instead of 1500',
    );
    expect(explain(output.replace('1) = 100', '1) = 0'))).toContain('1400 instead of 1500, so money was lost');
    expect(explain(output.replace('= 1100', '= 1200').replace('1) = 100', '1) = 0'))).toMatch(NO_DAMAGE);
  });

  test('the total is found although a wrong receipt ends the replay', () => {
    const printed = output.replace('Transfer 300', 'Transfer 600').replace('= 1100', '= 1400');
    expect(explain(printed)).toContain('script-receipt: the printed snapshot adds up to 1800 instead of 1500');
  });
});

describe('branch-bank', () => {
  const branches = [1, 2].map((id) => ({ id, type: 'branch', balance: 100 }));
  const events = [
    { id: 1, interface: 'deposit', money: 50, branch: 1 },
    { id: 2, interface: 'query', branch: 1 },
    { id: 3, interface: 'query', branch: 2 },
  ];
  const input = JSON.stringify([{ id: 1, type: 'customer', events }, ...branches]);
  const explain = (...balances: number[]) => {
    const queries = balances.map((balance, i) => ({ interface: 'query', branch: i + 1, balance }));
    const recv = [{ interface: 'deposit', branch: 1, result: 'success' }, ...queries];
    return explainFailure('branch-bank', input, JSON.stringify([{ id: 1, recv }]));
  };

  test('branches that disagree are named', () => {
    expect(explain(150, 100)).toContain(
      'disagree on account joint: its balance is 150 at branch-1, but 100 at branch-2',
    );
  });

  test('the balance of the only account is the total', () => {
    expect(explain(200, 200)).toMatch(/^(?!.*disagree).*returned balance 200 .*Expected 150/);
  });
});
