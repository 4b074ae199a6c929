import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { SYSTEMS } from '../../banks/registry.js';
import { serializeTraffic } from '../../features/clusters/traffic/traffic-file.js';
import { readHistoryFile } from '../../history/io/read.js';
import { replaceHistoryHeader } from '../../history/io/replace-header.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { FAULTS } from '../../system/faults/registry.js';

/** Tests `touchstone check`, `show` and `list`, using the histories of one passing and one failing simulated run. */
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

function copyWithChange(history: string, name: string, change: (bytes: Buffer) => Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, change(readFileSync(history)));
  return path;
}

/** Copies a history with one string replaced. The seal is removed, because it would reveal the change. */
function copyUnsealedWithReplacement(history: string, name: string, from: string, to: string): string {
  return copyWithChange(history, name, (bytes) => {
    const lines = bytes.toString().replace('"sealed":true', '"sealed":false').split('\n');
    const kept = lines.filter((line) => !line.startsWith('{"checkpoint"')).join('\n');
    return Buffer.from(kept.replace(from, to));
  });
}

describe('check', () => {
  test('exits with 0 if all checks pass', async () => {
    const { code, out, err } = await runCli(['check', good]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(/^PASS {2}8 checks passed\.\n/);
  });

  test('exits with 1 on a violation', async () => {
    const { code, out } = await runCli(['check', bad]);
    expect(code).toBe(1);
    expect(out).toContain(`\ninspect  npx touchstone show ${bad} --violation 1\n`);
    expect((await runCli(['check', bad, '--verbose'])).out).toContain(`\nrerun    npx touchstone check ${bad}\n`);
  });

  test('runs only the checkers given with --checker', async () => {
    const { code, out } = await runCli(['check', bad, '--checker', 'lamport-clock', 'hash-chain', '--json']);
    const [run] = JSON.parse(out).runs;
    expect([code, run.verdict]).toEqual([0, 'pass']);
    expect(run.checks.map((check: { checker: string }) => check.checker)).toEqual(['lamport-clock', 'hash-chain']);
  });

  test.each([
    ['pass', 0],
    ['fail', 1],
    ['unknown', 3],
  ])('a handwritten history with the verdict %s exits with %d', async (verdict, code) => {
    const fixtures = join(PACKAGE_ROOT, 'checkers/more/lamport-clock/testdata');
    const files = readdirSync(fixtures).filter((name) => name.startsWith(verdict));
    for (const file of files) {
      const result = await runCli(['check', join(fixtures, file), '--checker', 'lamport-clock']);
      expect({ file, code: result.code, err: result.err }).toEqual({ file, code, err: '' });
    }
    expect(files.length).toBeGreaterThan(0);
  });

  test('run, check and replay all exit with 1 if a step or final balance is not as expected', async () => {
    const file = join(folder, 'steps.yaml');
    const steps = [
      { client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 4 } }, expect: 'ok' },
      { client: 'c1', at: 'n1', do: 'balance', expect: { balance: 11 } },
    ];
    const last = { balances: { n1: 12 } };
    writeFileSync(file, JSON.stringify({ scenario: 'steps', system: 'mutex-ledger', steps, finally: last }));
    const run = await runCli(['run', file, '--sim', '--out', folder]);
    const history = join(folder, 'steps-seed-1', 'history.jsonl');
    const missed =
      "c1's balance at n1 returned ok with result read, account n1, version 1, balance 6; expected balance: 11";
    expect([run.code, run.out]).toEqual([1, expect.stringMatching(`^NOT AS EXPECTED  \\S+: ${missed}`)]);
    for (const command of ['check', 'replay']) {
      const { code, out } = await runCli([command, history]);
      expect([code, `\n${out}`]).toEqual([1, expect.stringContaining(`\nNOT AS EXPECTED  step 2: ${missed}`)]);
      expect(out).toContain('finally: the final balance of account n1 is 6 on n1, n2 and n3; expected 12');
    }
    expect((await runCli(['check', history, '--checker', 'money-conservation'])).code).toBe(0);
    const unknownOperation = await runCli([
      'check',
      copyUnsealedWithReplacement(history, 'unknown-operation.jsonl', '"do":"balance"', '"do":"audit"'),
    ]);
    expect(unknownOperation).toMatchObject({
      code: 3,
      out: expect.stringMatching(/^UNKNOWN .*the planned operations and the expected results were not checked/m),
    });
  });

  test('exits with 3 for an interrupted run, even if its checks pass', async () => {
    const interrupted = copyUnsealedWithReplacement(
      good,
      'interrupted.jsonl',
      '"k":"settled"',
      '"k":"unsettled","why":"interrupted"',
    );
    const { code, out } = await runCli(['check', interrupted]);
    expect([code, out]).toEqual([3, expect.stringMatching(/^UNKNOWN {2}the run ended early: interrupted\.\n/)]);
  });

  test('reports a violation in a truncated history, and notes the truncation', async () => {
    const torn = copyWithChange(bad, 'torn-bad.jsonl', (bytes) => bytes.subarray(0, bytes.length - 200));
    const { code, out } = await runCli(['check', torn]);
    expect([code, out]).toEqual([1, expect.stringMatching(/^FAIL .*\n +Note: the history is truncated after /)]);
  });

  test('exits with 3 for a truncated history without violations', async () => {
    const torn = copyWithChange(good, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    const { code, out } = await runCli(['check', torn]);
    expect(code).toBe(3);
    expect(out).toMatch(/^UNKNOWN {2}the history is truncated after \d+ events, so the run cannot pass\./);
    expect(out).not.toMatch(/Note:|limits\.settle/);
    expect(out).toMatch(/events in .*, the history is truncated\n/);
    const { checks } = JSON.parse((await runCli(['check', torn, '--json'])).out).runs[0];
    expect(checks).toContainEqual(
      expect.objectContaining({ reason: 'incomplete-history', remedy: expect.any(String) }),
    );
  });

  test('exits with 1 for a truncated history that contains a violation', async () => {
    const torn = copyWithChange(bad, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    expect((await runCli(['check', torn])).code).toBe(1);
  });

  test('exits with 2 for a corrupted history and names the lines of the bad block', async () => {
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
    ['a missing file', 'none.jsonl', undefined],
    ['an empty file', 'empty.jsonl', ''],
    ['plain text', 'text.jsonl', 'hello\n'],
    ['JSON that is not a history', 'other.jsonl', '{"a":1}\n'],
    ['a truncated header', 'half.jsonl', '{"touchstone":"history","for'],
  ])('exits with 2 for %s', async (_, name, text) => {
    if (text !== undefined) writeFileSync(join(folder, name), text);
    const { code, out, err } = await runCli(['check', join(folder, name)]);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(join(folder, name));
    expect(err.trim().split('\n')).toHaveLength(1);
  });

  test('checks the remaining histories if one is unreadable, and returns the worst exit code', async () => {
    const { code, out, err } = await runCli(['check', good, join(folder, 'none.jsonl'), bad, '--json']);
    expect(code).toBe(2);
    expect(JSON.parse(out).runs.map((run: { verdict: string }) => run.verdict)).toEqual(['pass', 'unknown', 'fail']);
    expect(err).toContain('no such file');
  });

  test.each([
    ['no arguments', ['check'], 'check needs at least one history'],
    ['a misspelled checker', ['check', 'h.jsonl', '--checker', 'lamport-clok'], 'Did you mean lamport-clock?'],
    ['a history after --checker', ['check', '--checker', 'progress', 'h.jsonl'], 'Put histories before --checker.'],
  ])('rejects %s with exit code 2', async (_, args, message) => {
    const { code, out, err } = await runCli(args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });
});

describe('show', () => {
  const show = (...args: string[]) => runCli(['show', ...args]);

  test('summarizes a history and suggests commands for details', async () => {
    const { code, out } = await show(bad);
    expect(code).toBe(0);
    expect(out).toMatch(/^Run sim-3 of mutex-ledger, seed 3\nnodes n1, n2 and n3; clients c1, c2 and c3\n/);
    expect(out).toMatch(/\n\d+ violations:\n {2}1\. mutual-exclusion\//);
    expect(out).toContain(`  npx touchstone show ${bad} --violation 1\n`);
    expect((await show(good)).out).toContain('\nNo violations.\n');
  });

  test('lists the traffic and the logs that lie beside a history, or says that there are none', async () => {
    const own = mkdtempSync(join(folder, 'listing-'));
    const history = join(own, 'history.jsonl');
    writeFileSync(history, readFileSync(bad));
    // Only a run of members has traffic.
    const { header } = readHistoryFile(history);
    replaceHistoryHeader(history, { ...header, spec: { ...header.spec, members: { count: 3, others: [] } } });
    const expectRefusal = async (message: string, ...args: string[]) =>
      expect(await show(history, ...args)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
    await expectRefusal('there is no traffic beside', '--traffic');
    await expectRefusal('there are no logs beside', '--logs');
    await expectRefusal('cannot be combined with --txn', '--logs', '--violation', '1');
    await expectRefusal('--verbose requires', '--verbose');
    await expectRefusal('n7', '--logs', '--node', 'n7');
    const exchange = {
      protocol: 'http',
      connection: 1,
      from: 'n1',
      to: 'n2',
      start: 1e6,
      request: 'GET /',
      outcome: 'unanswered',
    } as const;
    writeFileSync(join(own, 'traffic.jsonl'), serializeTraffic({ exchanges: [exchange], omitted: 0 }));
    writeFileSync(join(own, 'n3.1.log'), 'hello\n');
    expect((await show(history, '--traffic', '--logs')).out).toMatch(
      /^ +n3 +hello\n +1\.000 ms {2}n1 → n2 {2}GET \/ \[never arrives\]\n$/,
    );
    expect((await show(history, '--traffic', '--logs', '--node', 'n2')).out).not.toContain('hello');
  });

  test("accepts the violation numbers of check's report, which are 1, 2, 3", async () => {
    const listed = [...(await runCli(['check', bad, '--verbose'])).out.matchAll(/^ {2}(\d+)\. (\S+)/gm)];
    expect(listed.map(([, number]) => number)).toEqual(['1', '2', '3', '4']);
    for (const [, number, rule] of listed)
      expect((await show(bad, '--violation', number!)).out).toMatch(
        new RegExp(`^Violation ${number} of \\d+: ${rule}\\n`),
      );
  });

  test('prints a violation with its steps and what led to it', async () => {
    const { code, out } = await show(bad, '--violation', '1');
    expect(code).toBe(0);
    expect(out).toMatch(/^Violation 1 of \d+: mutual-exclusion\/\S+\n\S.*\n/);
    expect(out).toMatch(/\n1\. \S.*\n +#\d+ /);
    expect(out).toMatch(/\nWhat led to it .*:\n/);
    expect(out).toMatch(/\n▶1 +#\d+ /);
  });

  test('selects events by range, node and transaction', async () => {
    const lines = async (...args: string[]) => (await show(good, ...args)).out.trimEnd().split('\n');
    expect(await lines('--events', '5..9')).toHaveLength(5);
    expect(await lines('--events', '100')).toHaveLength(21);
    expect((await lines('--node', 'n2')).every((line) => / ms {2}n2 /.test(line))).toBe(true);
    const tx = / tx=(c1-\d+)/.exec((await lines('--node', 'c1')).join(' '))![1]!;
    const transfer = await lines('--txn', tx);
    expect(transfer[0]).toMatch(/ c1 +invoke do=transfer /);
    expect(transfer.at(-1)).toMatch(/ (c1|n\d) /);
  });

  test('prints the events of a truncated history, with a warning', async () => {
    const torn = copyWithChange(good, 'torn.jsonl', (bytes) => bytes.subarray(0, bytes.length / 2 - 7));
    const { code, out, err } = await show(torn, '--events', '0..3');
    expect([code, out.split('\n').length]).toEqual([0, 5]);
    expect(err).toBe('This history is truncated: it ends before its seal.\n');
  });

  test.each([
    ['an unknown node', ['--node', 'n9'], 'unknown node or client "n9". Available: n1, n2, n3, c1, c2, c3'],
    ['an unknown transaction', ['--txn', 'zz'], 'no events for transaction "zz"'],
    ['--violation for a passing history', ['--violation', '1'], 'this history has no violations'],
    ['a rule name as a violation number', ['--violation', 'overlap'], '--violation must be an integer'],
    [
      '--violation together with --node',
      ['--violation', '1', '--node', 'n1'],
      'cannot be combined with --events, --node or --txn',
    ],
    ['a range beyond the last event', ['--events', '99999..'], 'the last event is'],
    ['a reversed range', ['--events', '9..5'], 'is reversed'],
  ])('rejects %s with exit code 2', async (_, args, message) => {
    const { code, out, err } = await show(good, ...args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });
});

describe('list', () => {
  const list = async (...what: string[]) => (await runCli(['list', ...what])).out.trimEnd().split('\n');

  test('prints one line per entry, starting with its name', async () => {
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

  test('lists every rule as checker/rule with its description', async () => {
    const rules = Object.values(CHECKERS).flatMap(({ name, rules }) =>
      Object.entries(rules).map(([rule, { says }]) => [`${name}/${rule}`, says]),
    );
    expect((await list('rules')).map((line) => /^(\S+) +(.*)$/.exec(line)?.slice(1))).toEqual(rules);
  });

  test('lists the rules of one checker, and suggests a name for an unknown checker', async () => {
    const names = (await list('rules', 'hash-chain')).map((line) => line.split(' ')[0]);
    expect(names).toEqual(Object.keys(CHECKERS['hash-chain']!.rules).map((rule) => `hash-chain/${rule}`));
    expect(await list('rules', 'hash-chain/hash')).toHaveLength(1);
    expect(await runCli(['list', 'rules', 'hash-chian'])).toEqual({
      code: 2,
      out: '',
      err: expect.stringContaining('unknown checker "hash-chian". Did you mean hash-chain?'),
    });
  });

  test('lists the mutations', async () => {
    expect(await list('mutations')).toContainEqual(expect.stringMatching(/^block-altered /));
  });

  test('filters mutants and scenarios by system', async () => {
    const mutants = await list('mutants', 'paxos-bank');
    expect(mutants.map((line) => line.split(' ')[0])).toEqual(Object.keys(SYSTEMS['paxos-bank']!.mutants));
    for (const line of await list('scenarios', 'branch-bank')) expect(line).toMatch(/^\S*branch-bank\/\S+ /);
    const { code, err } = await runCli(['list', 'mutants', 'paxos']);
    expect([code, err.length < 1500, err]).toEqual([2, true, expect.stringMatching(/ and \d+ more\.\n$/)]);
  });

  test('prints a mutant as a diff against the reference implementation', async () => {
    expect((await runCli(['list', 'mutants', 'tie-by-arrival', '--diff'])).out).toBe(`mutex-ledger/tie-by-arrival
  requests with equal stamps are ordered by arrival instead of by node ID
  violates exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork

  src/banks/mutex-ledger/mutex.ts
  - return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node);
  + return a.stamp < b.stamp;
`);
    const { out } = await runCli(['list', 'mutants', '--diff']);
    const mutants = Object.values(SYSTEMS).flatMap((system) => Object.keys(system.mutants));
    expect(out.match(/^ {2}violates /gm)).toHaveLength(mutants.length);
    const wrong = [await runCli(['list', 'mutants', 'tie-by-arival']), await runCli(['list', 'faults', '--diff'])];
    expect(wrong.map(({ code, err }) => [code, err.split('?')[0]!.trim()])).toEqual([
      [2, 'unknown mutant "tie-by-arival". Did you mean tie-by-arrival'],
      [2, '--diff applies only to mutants: touchstone list mutants --diff'],
    ]);
  });

  test('rejects an unknown list with exit code 2', async () => {
    const { code, err } = await runCli(['list', 'sytems']);
    expect(code).toBe(2);
    expect(err).toContain('systems, checkers, rules, faults, scenarios, mutants');
  });
});
