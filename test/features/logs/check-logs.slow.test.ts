import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { minimalHeader } from '../../../src/history/io/hand-written.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

/** Tests `touchstone check` and `show` on imported logs and on assignment outputs. */
const folder = mkdtempSync(join(tmpdir(), 'check-logs-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeLog(name: string, text: string | Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const SKEW = writeLog(
  'skew.edn',
  `{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]]}
{:process 1, :type :invoke, :f :txn, :value [[:append :y 1] [:r :x nil]]}
{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y []]]}
{:process 1, :type :ok, :f :txn, :value [[:append :y 1] [:r :x []]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:r :x nil]]}
{:process 1, :type :ok, :f :txn, :value [[:r :y [1]] [:r :x [1]]]}
`,
);
/** Long fork: two readers see two writes in opposite orders. */
const FORK = writeLog(
  'fork.json',
  [
    ['invoke', 0, [['w', 0, 1]]],
    ['ok', 0, [['w', 0, 1]]],
    ['invoke', 1, [['w', 1, 1]]],
    ['ok', 1, [['w', 1, 1]]],
    [
      'invoke',
      2,
      [
        ['r', 0, null],
        ['r', 1, null],
      ],
    ],
    [
      'invoke',
      3,
      [
        ['r', 0, null],
        ['r', 1, null],
      ],
    ],
    [
      'ok',
      2,
      [
        ['r', 0, 1],
        ['r', 1, null],
      ],
    ],
    [
      'ok',
      3,
      [
        ['r', 0, null],
        ['r', 1, 1],
      ],
    ],
  ]
    .map(([type, process, value]) => JSON.stringify({ type, process, f: 'txn', value }))
    .join('\n'),
);
const STALE = writeLog('stale.txt', 'w(1,5,0,0)\nr(1,5,1,1)\nw(2,6,1,1)\nr(2,6,2,2)\nr(1,0,2,2)\n');
const DBCOP = writeLog(
  'dbcop.json',
  JSON.stringify([[{ events: [['w', 0, 1]], committed: false }], [{ events: [['r', 0, 1]], committed: true }]]),
);
const BANK = writeLog(
  'bank.edn',
  `{:type :invoke, :f :read, :process 1}
{:type :ok, :f :read, :process 1, :value {0 100, 1 0}}
{:type :invoke, :f :transfer, :process 0, :value {:from 0, :to 1, :amount 105}}
{:type :invoke, :f :read, :process 1}
{:type :ok, :f :read, :process 1, :value {0 -5, 1 105}}
`,
);

/** Returns the exit code and the violated rules. */
async function checkRules(...args: string[]): Promise<[number, string[]]> {
  const { code, out } = await runCli(['check', ...args, '--json']);
  const checks = JSON.parse(out).runs.flatMap((run: { checks: unknown[] }) => run.checks);
  return [code, checks.flatMap((check: never) => rulesOf(check))];
}

function rulesOf({ checker, violations }: { checker: string; violations: { rule: string }[] }): string[] {
  return violations.map(({ rule }) => `${checker}/${rule}`);
}

test.each<[string, string[], number, string[]]>([
  ['write skew is not serializable', [SKEW], 1, ['serializability/write-skew']],
  ['write skew is allowed by snapshot isolation', [SKEW, '--level', 'snapshot-isolation'], 0, []],
  [
    'a long fork violates snapshot isolation',
    [FORK, '--level', 'snapshot-isolation'],
    1,
    ['serializability/long-fork'],
  ],
  ['a long fork is causal', [FORK, '--level', 'causal'], 0, []],
  ['a stale read is not causal', [STALE, '--level', 'causal'], 1, ['serializability/G-single']],
  ['a stale read is allowed by read atomic', [STALE, '--level', 'read-atomic', '--format', 'awdit'], 0, []],
  ['an aborted read violates read committed', [DBCOP, '--level', 'read-committed'], 1, ['serializability/G1a']],
  [
    'a negative balance is a violation by default',
    [BANK],
    1,
    ['money-conservation/negative-balance', 'linearizability/no-order'],
  ],
  [
    'the totals of a bank can be checked alone',
    [BANK, '--checker', 'money-conservation'],
    1,
    ['money-conservation/negative-balance'],
  ],
  ['--negative-balances allows a negative balance', [BANK, '--negative-balances'], 0, []],
  [
    'a sum that differs from --total is a violation',
    [BANK, '--negative-balances', '--total', '101'],
    1,
    ['money-conservation/read-total', 'money-conservation/read-total'],
  ],
])('%s', async (_, args, code, rules) => {
  expect(await checkRules(...args)).toEqual([code, rules]);
});

test('checks several logs in different formats, one of them gzipped', async () => {
  const compressed = writeLog('skew.edn.gz', gzipSync(readFileSync(SKEW)));
  expect(await checkRules(compressed, FORK, '--level', 'read-committed')).toEqual([0, []]);
});

test('repeats the level and format in the suggested commands', async () => {
  const { out } = await runCli(['check', STALE, '--level', 'causal', '--format', 'plume', '--verbose']);
  expect(out).toContain(`\ninspect  npx touchstone show ${STALE} --violation 1 --level causal --format plume\n`);
  expect(out).toContain(`\nrerun    npx touchstone check ${STALE} --level causal --format plume\n`);
  expect(out).toContain('\nplume (imported)\n\n  3 operations: 3 completed\n  6 events\n');
});

test('writes the certificate as one line of JSON', async () => {
  const path = join(folder, 'certificate.json');
  const { code, err } = await runCli(['check', SKEW, '--level', 'snapshot-isolation', '--certificate', path]);
  expect({ code, err }).toEqual({ code: 0, err: `Wrote the serializability certificate to ${path}.\n` });
  const lines = readFileSync(path, 'utf8').split('\n');
  expect([lines.length, JSON.parse(lines[0]!).certificate.kind]).toEqual([2, 'begin-commit-order']);
});

describe('certifies and verifies a verdict for every log format', () => {
  const logs: [format: string, name: string, text: string][] = [
    [
      'touchstone',
      'own.jsonl',
      [
        JSON.stringify({ ...minimalHeader(), clients: ['c1'] }),
        '{"v":"client","k":"invoke","node":"c1","body":{"do":"txn","ops":[["w","x",1]]}}',
        '{"v":"client","k":"ok","node":"c1","body":{"ops":[["w","x",1]]}}',
        '{"v":"client","k":"invoke","node":"c1","body":{"do":"txn","ops":[["r","x",null]]}}',
        '{"v":"client","k":"ok","node":"c1","body":{"ops":[["r","x",1]]}}',
      ].join('\n'),
    ],
    [
      'edn',
      'things.edn',
      `{:process "a" :type :invoke :f :txn :value [[:w #{1 2} {:a 1.0}]]}
{:process "a" :type :ok :f :txn :value [[:w #{2 1} {:a 1.00}]]}
{:process "a" :type :invoke :f :drain}
{:process 2 :type :invoke :f :txn :value [[:r #{1 2} nil]]}
{:process 2 :type :ok :f :txn :value [[:r #{2 1N} {:a 1e0}]]}`,
    ],
    ['json', 'fork.json', readFileSync(FORK, 'utf8')],
    [
      'plume',
      'large.txt',
      'w(18446744073709551615,9223372036854775807,0,0)\nr(18446744073709551615,9223372036854775807,1,1)',
    ],
    ['awdit', 'own.txt', 'w 1 5\n---\nr 1 5\n=====\nr 1 5'],
    ['dbcop', 'text.txt', '[x:=1 y:=2] [z:=3]!\n---\n[y==2 x==1]'],
    [
      'dbcop',
      'first.json',
      '[[{"events":[{"write":true,"variable":0,"value":1,"success":true}],"success":false}],[{"events":[{"write":false,"variable":0,"value":1,"success":true}],"success":true}]]',
    ],
  ];

  test.each(logs)('%s, in %s', async (format, name, text) => {
    const log = writeLog(`proved-${name}`, text);
    const proof = join(folder, `proof-${name}`);
    for (const level of ['causal', 'snapshot-isolation', 'serializable']) {
      const { code } = await runCli(['check', log, '--level', level, '--certificate', proof]);
      const isFail = name.startsWith('f') && !(format === 'json' && level === 'causal');
      expect([level, code]).toEqual([level, isFail ? 1 : 0]);
      const { code: verified, out } = await runCli(['verify', proof, log]);
      expect([verified, out.slice(0, 5)]).toEqual([0, 'VALID']);
    }
  });
});

test('warns about ignored operations on stderr and in the verdict', async () => {
  const log = writeLog('beside.edn', `${readFileSync(SKEW, 'utf8')}{:process 7, :type :invoke, :f :drain}\n`);
  const warning = 'skipped operations that are not transactions: 1 :drain (line 7)';
  const { out, err } = await runCli(['check', log, '--level', 'snapshot-isolation', '--json']);
  expect(err).toContain(`${log}: ${warning}.\n`);
  expect(JSON.parse(out).runs[0].checks[0].coverage.warnings).toContain(warning);
});

test('names the isolation level in the verdict', async () => {
  const { out } = await runCli(['check', SKEW, '--level', 'causal']);
  expect(out).toMatch(/\n {2}pass {5}serializability \(causal\) {2}3 transactions, /);
  expect(out).toMatch(/^PASS {2}causal holds\.\n/);
  const { out: json } = await runCli(['check', SKEW, '--json']);
  expect(JSON.parse(json).runs[0].checks[0].options).toEqual({ level: 'serializable' });
});

test('the headline names the levels that are ruled out, or why the verdict is unknown', async () => {
  const { out } = await runCli(['check', SKEW]);
  expect(out).toMatch(
    /^FAIL {2}serializability\/write-skew: .*\. This failure rules out serializable and all stronger levels; .* still holds\.\n/,
  );
  const bank = await runCli(['check', BANK, '--level', 'strict']);
  expect(bank.out).toContain(
    "UNKNOWN  the verdict of serializability is unknown (unsupported): reads in Jepsen's bank workload do not show which transfers they reflect; omit --level to check the balances.\n",
  );
  expect(bank.code).toBe(3);
});

test('writes no file if there is no certificate', async () => {
  const path = join(folder, 'none.json');
  const { err } = await runCli(['check', BANK, '--certificate', path]);
  expect(err).toBe('--certificate: no checker produced a certificate, so no file was written.\n');
  expect(() => readFileSync(path)).toThrow('ENOENT');
});

test.each([
  ['an unknown level', [SKEW, '--level', 'serialisable'], 'Did you mean serializable?'],
  ['an unknown format', [SKEW, '--format', 'edm'], 'Did you mean edn?'],
  ['an unknown model', [SKEW, '--model', 'registre'], 'Did you mean register?'],
  ['a model together with a level', [SKEW, '--model', 'map', '--level', 'strict'], 'cannot be combined with a model'],
  ['the wrong format', [SKEW, '--format', 'plume'], 'skew.edn:1:1: invalid operation: it does not start with r( or w('],
  [
    'a scenario',
    [join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml')],
    'reference-contention.yaml: this file is a scenario, not a history; pass it to "touchstone run"',
  ],
  [
    'a log whose format cannot be detected',
    [writeLog('unclear.txt', 'hello')],
    'pass --format with one of: touchstone, edn, text, json, plume, awdit, dbcop',
  ],
  [
    'a log that writes the same value twice',
    [writeLog('twice.txt', 'w(1,5,0,0)\nw(1,5,1,1)')],
    'twice.txt:2:1: value 5 is written to key 1 twice',
  ],
  ['--certificate with two histories', [SKEW, FORK, '--certificate', 'c.json'], 'requires exactly one history'],
  ['an unwritable certificate path', [SKEW, '--certificate', join(SKEW, 'c.json')], '--certificate cannot write'],
  ['--total for a log that is not a bank', [SKEW, '--total', '5'], '--total applies only to a Jepsen bank test'],
  [
    '--negative-balances for a log that is not a bank',
    [SKEW, '--negative-balances'],
    '--negative-balances applies only to',
  ],
  ['a total that is not a number', [BANK, '--total', 'all'], '--total must be an integer of at least 0'],
  [
    '--system and --input without an output',
    ['--system', 'branch-bank', '--input', 'i'],
    '--system, --input and --output must be given together',
  ],
  ['an output of an unknown system', ['--system', 'bnk', '--input', SKEW, '--output', SKEW], 'unknown system "bnk"'],
  ['an output of bank', ['--system', 'bank', '--input', SKEW, '--output', SKEW], 'bank has no assignment'],
  ['an input in the wrong format', ['--system', 'mutex-ledger', '--input', SKEW, '--output', SKEW], 'unknown command'],
  [
    'an output together with a history',
    [SKEW, '--system', 'x', '--input', 'i', '--output', 'o'],
    '--output cannot be combined with history files',
  ],
  [
    'an output together with --format',
    ['--system', 'x', '--input', 'i', '--output', 'o', '--format', 'edn'],
    '--format cannot be used with assignment outputs',
  ],
  ['a missing input file', ['--system', 'branch-bank', '--input', 'no', '--output', 'o'], '--input cannot read no'],
])('rejects %s with exit code 2 and a one-line error', async (_, args, message) => {
  const { code, out, err } = await runCli(['check', ...args]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
  expect(err.trim().split('\n')).toHaveLength(1);
});

test('passes a correct assignment output and fails one with a wrong balance', async () => {
  const golden = join(PACKAGE_ROOT, 'specs/branch-bank/golden');
  const args = ['--system', 'branch-bank', '--input', join(golden, 'phase-1.json'), '--output'];
  const right = await runCli(['check', ...args, join(golden, 'phase-1.out')]);
  expect([right.code, right.out]).toEqual([0, expect.stringContaining(`\n\noutput ${join(golden, 'phase-1.out')}\n`)]);
  expect(right.out).not.toContain('\nhistory ');
  const wrong = writeLog(
    'wrong.out',
    readFileSync(join(golden, 'phase-1.out'), 'utf8').replace('"balance":300', '"balance":7'),
  );
  expect(await checkRules(...args, wrong)).toEqual([1, expect.arrayContaining(['money-conservation/balance'])]);
});

describe('show', () => {
  test('summarizes an imported log and its violations at a level', async () => {
    const { code, out } = await runCli(['show', STALE, '--level', 'causal']);
    expect(code).toBe(0);
    expect(out).toContain('clients s0, s1 and s2\n  3 operations: 3 completed\n  6 events\n\n1 violation:\n');
    expect(out).toContain(`  npx touchstone show ${STALE} --level causal --violation 1\n`);
    expect((await runCli(['show', STALE, '--level', 'read-committed'])).out).toContain('\nNo violations.\n');
  });

  test("prints a violation with the log's own operations", async () => {
    const { out } = await runCli(['show', SKEW, '--violation', '1']);
    expect(out).toMatch(/^Violation 1 of 1: serializability\/write-skew\n/);
    expect(out).toContain(' p0     ok f=txn value=[["append","x",1],["r","y",[]]] ');
  });
});
