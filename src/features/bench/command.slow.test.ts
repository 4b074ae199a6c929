import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { load } from 'js-yaml';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { BenchmarkFigures } from './report/figures.js';

let out: string;
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'bench-'));
});
afterAll(() => rmSync(out, { recursive: true }));

const bench = (line: string, ...more: string[]) =>
  runCli(['bench', ...line.split(' '), ...more, '--sim', '--out', out]);
const read = (file: string) => readFileSync(join(out, file), 'utf8');

async function measure(line: string, ...more: string[]) {
  const { code, out: text, err } = await bench(line, ...more, '--json');
  const document = JSON.parse(text);
  return { code, err, document, run: document.runs[0], figures: document.benchmark as BenchmarkFigures };
}

const SMALL = 'paxos-bank --nodes 6 --config items=200 --warmup 200ms --tps 100';

test('the figures match those computed exactly from the history file, without the warm-up', async () => {
  const { code, document, run, figures } = await measure(`${SMALL} --transactions 150`);
  expect(code).toBe(0);
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/report.schema.json'), 'utf8'));
  const validate = new Ajv({ strict: false }).compile(schema.properties.benchmark);
  expect(validate(document.benchmark) || validate.errors).toBe(true);

  const events = readFileSync(run.history, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const warmedUp = events.findIndex(({ k }) => k === 'warmed-up');
  expect(events.slice(0, warmedUp).some(({ k }) => k === 'ok')).toBe(true);
  const measured = events.slice(warmedUp).filter(({ v, node }) => v === 'client' && node !== 'harness');
  const operations = measured
    .filter(({ k }) => k === 'invoke')
    .map(({ node, op, body }) => {
      const end = measured.find((other) => other.k !== 'invoke' && other.node === node && other.op === op);
      const isCross = body.from <= 100 !== body.to <= 100;
      const kind = body.do !== 'transfer' ? 'read' : isCross ? 'crossShard' : 'withinCluster';
      return { kind, ms: (end.t - body.intended) / 1e6 };
    });
  expect(operations).toHaveLength(150);
  expect(Object.keys(figures.byKind).sort()).toEqual(['crossShard', 'read', 'withinCluster']);
  for (const [kind, { transactions, latencyMs }] of Object.entries({ all: figures, ...figures.byKind })) {
    const sorted = operations
      .filter((one) => kind === 'all' || one.kind === kind)
      .map(({ ms }) => ms)
      .sort((a, b) => a - b);
    const rank = (share: number) => sorted[Math.ceil(share * sorted.length) - 1]!;
    const mean = sorted.reduce((sum, ms) => sum + ms) / sorted.length;
    const exact = {
      mean,
      min: sorted[0]!,
      max: rank(1),
      p50: rank(0.5),
      p95: rank(0.95),
      p99: rank(0.99),
      p999: rank(0.999),
    };
    expect(transactions).toBe(sorted.length);
    for (const [key, ms] of Object.entries(exact))
      expect(Math.abs(latencyMs[key as keyof typeof exact]! / ms - 1)).toBeLessThan(0.01);
  }
  expect(figures.tps / 100).toBeCloseTo(1, 1);
  expect(figures.refused).toBe(0);
  expect(figures.series.reduce((sum, { ok }) => sum + ok, 0)).toBe(figures.ok);
});

test('a paused leader appears in the tail of a paced run, and in the recovery time', async () => {
  const line = 'paxos-bank --nodes 3 --config items=200 --warmup 200ms --tps 50 --clients 2 --transactions 100';
  const calm = await measure(line);
  const html = join(out, 'bench.html');
  const { figures } = await measure(line, '--fault', 'at: 1s, for: 400ms, pause: leader of g1', '--html', html);
  expect(calm.figures.latencyMs.max).toBeLessThan(100);
  // Only two operations can be in progress, so the pause reaches p95 only through those that waited to start.
  expect(figures.latencyMs.p95).toBeGreaterThan(150);
  expect(figures.faults).toEqual([
    {
      label: expect.stringMatching(/^pause n\d$/),
      startMs: 1000,
      endMs: 1400,
      recoveryMs: expect.any(Number),
      latencyLimitMs: expect.any(Number),
    },
  ]);
  expect(figures.faults[0]!.recoveryMs).toBeGreaterThan(250);
  expect(figures.faults[0]!.recoveryMs).toBeLessThan(1500);
  expect(read('bench.html')).toMatch(/over time<\/h2>.*<svg.*pause n\d/s);
});

test('operations that time out or never start count as failed, and fail the latency gate', async () => {
  const line = 'mutex-ledger --warmup 0 --tps 10 --clients 1 --duration 2s --max-p99 1m --min-ok 80%';
  const { code, err, run, figures } = await measure(line, '--fault', 'at: 1s, pause: n2');
  expect(figures.failures.map(({ reason }) => reason).sort()).toEqual(['never started', 'timeout']);
  expect(figures).toMatchObject({ transactions: 20, failed: 20 - figures.ok, unanswered: figures.failed });
  expect(figures.latencyMs.max).toBeGreaterThanOrEqual(5000);
  expect(figures.faults).toMatchObject([{ recoveryMs: null, unknown: expect.stringContaining('baseline') }]);
  expect(err).toMatch(/never started +(\d+) +\1 +-/);
  const minOk = { where: '--min-ok', summary: expect.stringContaining(`${figures.ok} of 20 operations succeeded`) };
  expect(run.unmet).toMatchObject([minOk, { where: '--max-p99', summary: expect.stringContaining('got no reply') }]);
  const checked = await runCli(['check', run.history, '--min-ok', '80%']);
  expect(checked).toMatchObject({ code: 1, out: expect.stringContaining(`${figures.ok} of 20 operations`) });
  expect(code).toBe(1);
});

test('a bank that loses money fails, although it meets its gates', async () => {
  const { code, run } = await measure('snapshot-bank --mutant fee-kept-back --transactions 50 --warmup 0 --min-tps 1');
  expect(run).toMatchObject({ verdict: 'fail', unmet: [] });
  expect(run.checks).toContainEqual(expect.objectContaining({ checker: 'money-conservation', verdict: 'fail' }));
  expect(code).toBe(1);
});

test.each([
  'mutex-ledger --zipf-exponent 2',
  'snapshot-bank --distribution hotspot',
  'branch-bank',
  'shard-bank --nodes 6 --config items=50',
])('%s passes', async (system) => {
  const { code, figures, err } = await measure(`${system} --transactions 30 --tps 100 --warmup 100ms`);
  expect(figures).toMatchObject({ transactions: 30, refused: 0 });
  expect(err).toContain('All times are virtual');
  expect(code).toBe(0);
});

test('run prints the same throughput for a scenario with a rate', async () => {
  const file = join(out, 'paced.yaml');
  const measured = await bench('mutex-ledger --transactions 30 --warmup 10ms --save-scenario', file);
  const [, throughput] = /^throughput +(.*target.*)$/m.exec(measured.out)!;
  expect((await runCli(['run', file, '--sim', '--out', out])).out).toContain(`\n  throughput: ${throughput}\n`);
});

test('a missed target is only reported, but a missed gate fails in every format', async () => {
  const line = 'mutex-ledger --transactions 30 --warmup 0';
  const reported = await bench(`${line} --min-tps 1 --max-p99 10s`);
  expect(reported).toMatchObject({ code: 0, out: expect.stringContaining('of the target of 1,000 tps (missed)') });

  const files = ['junit', 'csv', 'markdown'].flatMap((format) => [`--${format}`, join(out, format)]);
  const { code, run, figures } = await measure(`${line} --min-tps 999 --max-p99 1ms`, ...files);
  expect(code).toBe(1);
  expect(run).toMatchObject({
    outcome: 'missed',
    verdict: 'pass',
    asExpected: false,
    unmet: [{ where: '--min-tps' }, { where: '--max-p99' }],
  });
  expect(run.again).toBe(
    'npx touchstone bench mutex-ledger --transactions 30 --warmup 0 --min-tps 999 --max-p99 1ms --seed 1 --sim',
  );
  expect(JSON.parse(readFileSync(join(run.history, '../verdict.json'), 'utf8'))).toEqual(run);
  const tps = Number(figures.tps.toFixed(3));
  expect(read('junit')).toContain('<failure type="missed" message="--min-tps: ');
  expect(read('junit')).toContain(`<property name="tps" value="${tps}"/>`);
  expect(read('csv')).toMatch(
    new RegExp(`^name,verdict,rule,sentence,line,virtualTime,tps,.*\r\n.*,missed,.*,true,${tps},`),
  );
  expect(read('markdown')).toMatch(/\| missed \|.*\n {4}throughput/s);
});

test.each([
  [
    'paxos-bank',
    { clients: 10, operations: 10_000, warmup: '5s', rate: 1000, pace: 'even', reads: '10%', crossShard: '20%' },
  ],
  ['paxos-bank --preset ht', { clients: 50, operations: 50_000, warmup: '10s', reads: '0%', crossShard: '0%' }],
  ['paxos-bank --preset ht --cross-shard 0.2%', expect.objectContaining({ crossShard: '0.2%' })],
  [
    'branch-bank --preset cs',
    { clients: 20, operations: 20_000, warmup: '10s', rate: 500, pace: 'even', reads: '10%' },
  ],
  [
    'shard-bank --preset stress --duration 3 --tps 0 --warmup 0 --read-only 90 --zipf-exponent 1.2',
    { clients: 100, duration: '3s', reads: '90%', crossShard: '10%', keys: { zipf: 1.2 } },
  ],
])('%s builds its workload from the preset and the flags', async (line, workload) => {
  const printed = await bench(`${line} --print-scenario --save-scenario`, join(out, 'saved.yaml'));
  expect((load(printed.out) as { workload: unknown }).workload).toEqual(workload);
  expect(read('saved.yaml')).toBe(printed.out);
});

test.each([
  ['paxos-bank --transactions 5 --duration 1s', '--transactions cannot be combined with --duration'],
  ['paxos-bank --cross-shard 60 --read-only 50', '--cross-shard 60 and --read-only 50 add up to more than 100'],
  ['branch-bank --cross-shard 5', '--cross-shard needs at least two clusters, but branch-bank is not sharded'],
  ['paxos-bank --nodes 3 --cross-shard 5', '--cross-shard needs at least two clusters, but there is only one'],
  ['paxos-bank --distribution hotspot --zipf-exponent 1', '--zipf-exponent cannot be combined with --distribution'],
  ['branch-bank --zipf-exponent 1', '--zipf-exponent: branch-bank has only one account'],
  ['paxos-bank --cross-shard 0.2', '--cross-shard 0.2 is ambiguous. Write 20% or 0.2%.'],
  ['paxos-bank --read-only 0.07', '--read-only 0.07 is ambiguous. Write 7% or 0.07%.'],
  ['paxos-bank --min-tps 2000', '--min-tps 2000 cannot be met, because the preset limits the load to 1000'],
  ['paxos-bank --mutant written-over --node x', '--mutant cannot be combined with --node'],
  ['paxos-bank --nats server', '--sim cannot be combined with --nats'],
  ['paxos-bank --preset stres', 'stress'],
  ['paxos-bank --csv same.out --html ./same.out', '--html and --csv both name same.out'],
  ['paxos-bank --clients 0', '--clients must be an integer from 1 to 1000'],
  ['paxos-bank --max-p99 soon', '--max-p99 must be a duration'],
  ['paxos-bank --mutant nope', '--mutant: '],
  ['paxos-bank --config item=5', '--config: '],
  ['paxos-bank --config items', '"items" has no value'],
  ['paxos-bank --fault {', '--fault "{" is invalid'],
  ['paxos-bank --fault {"at":1s,"crash":n1} --fault {"at":1s,"crash":n77}', '--fault "{"at":1s,"crash":n77}": '],
])('%s is rejected with a message about the flags', async (line, message) => {
  const { code, err } = await bench(line);
  expect(err).toContain(message);
  expect(err).not.toMatch(/:\d+:\d+/);
  expect(code).toBe(2);
});

test('--reshard lowers the cross-shard share of the transfers that follow, and raises the throughput', async () => {
  const files = ['--csv', join(out, 'reshard.csv'), '--html', join(out, 'reshard.html')];
  const line = 'paxos-bank --reshard --config items=90 --clients 3 --warmup 0 --transactions 600';
  const { code, document, run, figures } = await measure(line, ...files);
  expect([code, figures.targetTps, figures.transactions]).toEqual([0, null, 600]);
  expect(run.again).toContain('--reshard');
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/report.schema.json'), 'utf8'));
  const validate = new Ajv({ strict: false }).compile(schema.properties.benchmark);
  expect(validate(document.benchmark) || validate.errors).toBe(true);

  const { before, during, after, moves, plannedMoves } = figures.resharding!;
  expect(before.transactions + during.transactions + after.transactions).toBe(600);
  expect(moves).toBe(plannedMoves);
  expect(before.crossShardShare).toBeGreaterThan(0.55);
  expect(after.crossShardShare).toBeLessThan(0.15);
  expect(after.tps).toBeGreaterThan(before.tps!);
  expect(read('reshard.csv')).toContain('resharding.after.crossShardShare');
  expect(read('reshard.html')).toContain('class="band migration"');
});

test.each([
  ['paxos-bank --reshard --cross-shard 20', '--cross-shard cannot be combined with --reshard'],
  ['shard-bank --distribution clustered --cross-shard 0', 'cannot be combined with --distribution clustered'],
  ['shard-bank --reshard', 'shard-bank cannot. Use paxos-bank'],
  ['paxos-bank --reshard --nodes 3', '--reshard needs at least two clusters'],
  ['paxos-bank --max-moves 5', '--max-moves is an option of the planner, so it needs --reshard'],
])('rejects %s', async (line, why) => {
  expect(await bench(line)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
