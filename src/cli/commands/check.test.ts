import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { FAULTS } from '../../faults/registry.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { SYSTEMS } from '../../systems/registry.js';

/** `touchstone check`, `show` and `list`, on histories of two simulated runs: one that passes and one that fails. */
const folder = mkdtempSync(join(tmpdir(), 'check-'));
let good: string;
let bad: string;

beforeAll(async () => {
  good = await recordHistory('good', { count: 3, run: 'reference' });
  bad = await recordHistory('bad', { count: 3, run: { mutant: 'queue-ignored' } });
});
afterAll(() => rmSync(folder, { recursive: true }));

async function recordHistory(name: string, nodes: unknown): Promise<string> {
  const file = join(folder, `${name}.yaml`);
  const workload = { clients: 3, operations: 60 };
  const network = { delay: { exponential: '3ms' } };
  writeFileSync(file, JSON.stringify({ scenario: name, system: 'mutex-ledger', seed: 3, nodes, workload, network }));
  await runCli(['run', file, '--sim', '--out', folder]);
  return join(folder, readdirSync(folder).find((entry) => entry.startsWith(`${name}-`))!, 'history.jsonl');
}

/** A copy of a history with its bytes changed. */
function copyWithChange(history: string, name: string, change: (bytes: Buffer) => Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, change(readFileSync(history)));
  return path;
}

/** The same with other words in one place: without its seal, which would tell. */
function copyUnsealedWithReplacement(history: string, name: string, from: string, to: string): string {
  return copyWithChange(history, name, (bytes) => {
    const lines = bytes.toString().replace('"sealed":true', '"sealed":false').split('\n');
    const kept = lines.filter((line) => !line.startsWith('{"checkpoint"')).join('\n');
    return Buffer.from(kept.replace(from, to));
  });
}

describe('check', () => {
  test('all hold: 0', async () => {
    const { code, out, err } = await runCli(['check', good]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toContain('\nPASS  8 checks passed.\n');
  });

  test('one is violated: 1, whatever the scenario expected', async () => {
    const { code, out } = await runCli(['check', bad]);
    expect(code).toBe(1);
    expect(out).toContain(`\nagain    npx touchstone check ${bad}\n`);
  });

  test('only the checks that are named', async () => {
    const { code, out } = await runCli(['check', bad, '--checker', 'lamport-clock', 'hash-chain', '--json']);
    const [run] = JSON.parse(out).runs;
    expect([code, run.verdict]).toEqual([0, 'pass']);
    expect(run.checks.map((check: { checker: string }) => check.checker)).toEqual(['lamport-clock', 'hash-chain']);
  });

  test.each([
    ['pass', 0],
    ['fail', 1],
    ['unknown', 3],
  ])('histories written by hand: %s is %d', async (verdict, code) => {
    const fixtures = join(PACKAGE_ROOT, 'checkers/lamport-clock/testdata');
    const files = readdirSync(fixtures).filter((name) => name.startsWith(verdict));
    for (const file of files) {
      const result = await runCli(['check', join(fixtures, file), '--checker', 'lamport-clock']);
      expect({ file, code: result.code, err: result.err }).toEqual({ file, code, err: '' });
    }
    expect(files.length).toBeGreaterThan(0);
  });

  test('steps and final balances that are not as the scenario says: 1, as for run, also when replayed', async () => {
    const file = join(folder, 'steps.yaml');
    const steps = [
      { client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 4 } }, expect: 'ok' },
      { client: 'c1', at: 'n1', do: 'balance', expect: { balance: 11 } },
    ];
    const last = { balances: { n1: 12 } };
    writeFileSync(file, JSON.stringify({ scenario: 'steps', system: 'mutex-ledger', steps, finally: last }));
    const run = await runCli(['run', file, '--sim', '--out', folder]);
    const history = join(folder, 'steps-seed-1', 'history.jsonl');
    const missed = "c1's balance at n1 should have come to balance: 11, but came to ok";
    expect([run.code, run.out]).toEqual([1, expect.stringMatching(`\nNOT AS EXPECTED  \\S+: ${missed}`)]);
    for (const command of ['check', 'replay']) {
      const { code, out } = await runCli([command, history]);
      expect([code, out]).toEqual([1, expect.stringContaining(`\nNOT AS EXPECTED  step 2: ${missed}`)]);
      expect(out).toContain('finally: at the end account n1 holds 6 on n1, n2 and n3; 12 was expected');
    }
    expect((await runCli(['check', history, '--checker', 'money-conservation'])).code).toBe(0);
    const unknownOperation = await runCli([
      'check',
      copyUnsealedWithReplacement(history, 'foreign.jsonl', '"do":"balance"', '"do":"audit"'),
    ]);
    expect(unknownOperation).toMatchObject({
      code: 0,
      out: expect.stringContaining('Note: steps and final balances were not held against '),
    });
  });

  test('a run that was interrupted does not pass, whatever its checks say: 3', async () => {
    const interrupted = copyUnsealedWithReplacement(
      good,
      'interrupted.jsonl',
      '"k":"settled"',
      '"k":"unsettled","why":"interrupted"',
    );
    const { code, out } = await runCli(['check', interrupted]);
    expect([code, out]).toEqual([3, expect.stringContaining('\nUNKNOWN  the run ended early: interrupted.\n')]);
  });

  test('torn, without a violation before the tear: 3', async () => {
    const torn = copyWithChange(good, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    const { code, out } = await runCli(['check', torn]);
    expect(code).toBe(3);
    expect(out).toContain('the history is torn');
    expect(out).toContain('(the history stops before its end; it would show');
  });

  test('torn, with a violation before the tear: 1', async () => {
    const torn = copyWithChange(bad, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    expect((await runCli(['check', torn])).code).toBe(1);
  });

  test('damaged: 2, with the lines of the bad block', async () => {
    const damaged = copyWithChange(good, 'damaged.jsonl', (bytes) => {
      bytes[bytes.length >> 1]! ^= 1;
      return bytes;
    });
    const { code, out, err } = await runCli(['check', damaged]);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toMatch(/damaged\.jsonl:\d+-\d+: /);
    expect(err).not.toMatch(/\n {4}at /);
  });

  test.each([
    ['no file', 'none.jsonl', undefined],
    ['a folder', '.', undefined],
    ['an empty file', 'empty.jsonl', ''],
    ['no history', 'text.jsonl', 'hello\n'],
    ['another JSON', 'other.jsonl', '{"a":1}\n'],
    ['half a header', 'half.jsonl', '{"touchstone":"history","for'],
  ])('%s: 2', async (_, name, text) => {
    if (text !== undefined) writeFileSync(join(folder, name), text);
    const { code, out, err } = await runCli(['check', join(folder, name)]);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(join(folder, name));
    expect(err.trim().split('\n')).toHaveLength(1);
  });

  test('of several, the others are judged all the same and the worst decides', async () => {
    const { code, out, err } = await runCli(['check', good, join(folder, 'none.jsonl'), bad, '--json']);
    expect(code).toBe(2);
    expect(JSON.parse(out).runs.map((run: { verdict: string }) => run.verdict)).toEqual(['pass', 'fail']);
    expect(err).toContain('there is no such file');
  });

  test.each([
    ['nothing', ['check'], 'check takes the path of at least one history'],
    ['a misspelt checker', ['check', 'h.jsonl', '--checker', 'lamport-clok'], 'Did you mean lamport-clock?'],
    ['a history behind --checker', ['check', '--checker', 'progress', 'h.jsonl'], 'Histories go before --checker.'],
  ])('refuses %s: 2', async (_, args, message) => {
    const { code, out, err } = await runCli(args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });
});

describe('show', () => {
  const show = (...args: string[]) => runCli(['show', ...args]);

  test('what is in a history, and how to see more', async () => {
    const { code, out } = await show(bad);
    expect(code).toBe(0);
    expect(out).toMatch(/^Run sim-3 of mutex-ledger, seed 3\nnodes n1, n2 and n3; clients c1, c2 and c3\n/);
    expect(out).toMatch(/\n\d+ violations:\n {2}1\. mutual-exclusion\//);
    expect(out).toContain(`  npx touchstone show ${bad} --violation 1\n`);
    expect((await show(good)).out).toContain('\nNo violations.\n');
  });

  test('the story of a violation', async () => {
    const { code, out } = await show(bad, '--violation', '1');
    expect(code).toBe(0);
    expect(out).toMatch(/^Violation 1 of \d+: mutual-exclusion\/\S+\n\S.*\n/);
    expect(out).toMatch(/\n1\. \S.*\n +#\d+ /);
    expect(out).toMatch(/\nAround it, for n\d.*:\n/);
    expect(out).toMatch(/\n ▶ +#\d+ /);
  });

  test('ranges, nodes and transactions', async () => {
    const lines = async (...args: string[]) => (await show(good, ...args)).out.trimEnd().split('\n');
    expect(await lines('--events', '5..9')).toHaveLength(5);
    expect(await lines('--events', '100')).toHaveLength(21);
    expect((await lines('--node', 'n2')).every((line) => / ms {2}n2 /.test(line))).toBe(true);
    const tx = / tx=(c1-\d+)/.exec((await lines('--node', 'c1')).join(' '))![1]!;
    const transfer = await lines('--txn', tx);
    expect(transfer[0]).toMatch(/ c1 +invoke do=transfer /);
    expect(transfer.at(-1)).toMatch(/ (c1|n\d) /);
  });

  test('a torn history is shown up to the tear', async () => {
    const torn = copyWithChange(good, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    const { code, out, err } = await show(torn, '--events', '0..3');
    expect([code, out.split('\n').length]).toEqual([0, 5]);
    expect(err).toBe('This history is torn: it stops before its seal.\n');
  });

  test.each([
    [
      'a node that is not there',
      ['--node', 'n9'],
      'no node or client is called "n9". There are: n1, n2, n3, c1, c2, c3',
    ],
    ['a transaction that is not there', ['--txn', 'zz'], 'no events of a transaction "zz"'],
    ['a violation that is not there', ['--violation', '1'], 'this history has no violations'],
    ['a violation by name', ['--violation', 'overlap'], '--violation takes a whole number'],
    ['a violation and a node', ['--violation', '1', '--node', 'n1'], 'goes without --events, --node and --txn'],
    ['events beyond the end', ['--events', '99999..'], 'the last event is'],
    ['events backwards', ['--events', '9..5'], 'runs backwards'],
  ])('refuses %s: 2', async (_, args, message) => {
    const { code, out, err } = await show(good, ...args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });
});

describe('list', () => {
  const list = async (...what: string[]) => (await runCli(['list', ...what])).out.trimEnd().split('\n');

  test('one line an item, name first', async () => {
    expect((await list('systems')).map((line) => line.split(' ')[0])).toEqual(Object.keys(SYSTEMS));
    expect((await list('checkers')).map((line) => line.split(' ')[0])).toContain('mutual-exclusion');
    expect((await list('faults')).map((line) => line.split(' ')[0])).toEqual(Object.keys(FAULTS));
    expect(await list('scenarios')).toContainEqual(
      expect.stringMatching(/reference-contention\.yaml {2,}three clients contend/),
    );
    const known = Object.values(SYSTEMS).flatMap((system) =>
      Object.entries(system.mutants).map(([name, { kills, bug }]) => [
        name,
        system.name,
        `${kills.join(', ')}: ${bug}`,
      ]),
    );
    const split = (line: string) => /^(\S+) +(\S+) +(.*)$/.exec(line)?.slice(1);
    expect((await list('mutants')).map(split)).toEqual(known);
  });

  test('the mutants and the scenarios of a system', async () => {
    const mutants = await list('mutants', 'paxos-bank');
    expect(mutants.map((line) => line.split(' ')[0])).toEqual(Object.keys(SYSTEMS['paxos-bank']!.mutants));
    for (const line of await list('scenarios', 'branch-bank')) expect(line).toMatch(/^\S*branch-bank\/\S+\.yaml /);
    const { code, err } = await runCli(['list', 'mutants', 'paxos']);
    expect([code, err.length < 1500, err]).toEqual([2, true, expect.stringMatching(/ and \d+ more\.\n$/)]);
  });

  test('a mutant as the lines of the reference that it changes', async () => {
    expect((await runCli(['list', 'mutants', 'tie-by-arrival', '--diff'])).out).toBe(`mutex-ledger/tie-by-arrival
  requests with equal stamps go in the order of arrival instead of by node
  breaks exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork

  src/systems/mutex-ledger/mutex.ts
  - return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node);
  + return a.stamp < b.stamp;
`);
    const { out } = await runCli(['list', 'mutants', '--diff']);
    const mutants = Object.values(SYSTEMS).flatMap((system) => Object.keys(system.mutants));
    expect(out.match(/^ {2}breaks /gm)).toHaveLength(mutants.length);
    const wrong = [await runCli(['list', 'mutants', 'tie-by-arival']), await runCli(['list', 'faults', '--diff'])];
    expect(wrong.map(({ code, err }) => [code, err.split('?')[0]!.trim()])).toEqual([
      [2, 'no mutant is called "tie-by-arival". Did you mean tie-by-arrival'],
      [2, '--diff is for mutants: touchstone list mutants --diff'],
    ]);
  });

  test('refuses what there is not: 2', async () => {
    const { code, err } = await runCli(['list', 'sytems']);
    expect(code).toBe(2);
    expect(err).toContain('systems, checkers, faults, scenarios, mutants');
  });
});
