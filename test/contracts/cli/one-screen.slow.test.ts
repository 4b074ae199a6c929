import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { explore, run } from '../../../src/api/exports.js';
import { toSatisfy } from '../../../src/api/jest.js';
import { escapeXml } from '../../../src/report/escape.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

useSharedWorkers();

const folder = mkdtempSync(join(tmpdir(), 'one-screen-'));
afterAll(() => rmSync(folder, { recursive: true }));

const junit = join(folder, 'junit.xml');
const FEW_SEEDS = ['--first-seed', '1', '--seeds', '5', '--jobs', '1', '--out', folder];

test('a search that passes is a passing test in JUnit', async () => {
  const { code } = await runCli([
    'explore',
    'mutex-ledger/reference-contention',
    ...FEW_SEEDS,
    '--seeds',
    '2',
    '--junit',
    junit,
  ]);
  expect(code).toBe(0);
  expect(readFileSync(junit, 'utf8')).toContain('tests="1" failures="0" errors="0" skipped="0"');
}, 60_000);

test('the matcher takes a search, and an undecided one satisfies neither it nor its negation', async () => {
  const result = await explore('mutex-ledger/reference-contention', {
    mutant: 'credit-forgotten',
    seeds: 1,
    firstSeed: 1,
    jobs: 1,
    shrink: false,
    out: folder,
  });
  expect(toSatisfy(result).pass).toBe(false);
  expect(toSatisfy(result).message()).toContain(result.explain());
  expect(toSatisfy({ ...result, outcome: 'as expected' }).pass).toBe(true);
  for (const isNot of [false, true])
    expect(toSatisfy.call({ isNot }, { ...result, outcome: 'undecided' }).pass).toBe(isNot);
  expect(() => toSatisfy(result, 'serializable')).toThrow('takes no property');
}, 60_000);

const countLines = (text: string) => text.trimEnd().split('\n').length;

function save(name: string, content: object | string): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

/** Runs a command that must fail within one screen and give one command. */
async function failOnScreen(...args: string[]): Promise<string> {
  const { code, out } = await runCli([...args, '--out', folder]);
  expect(code).toBe(1);
  expect(out).toMatch(/^FAIL /);
  expect(countLines(out)).toBeLessThanOrEqual(30);
  expect(out.match(/npx touchstone/g)).toHaveLength(1);
  return out;
}

test('a search prints its shrunk failure, writes the same text to JUnit, and links to a page of the shrunk run', async () => {
  const html = join(folder, 'search.html');
  const out = await failOnScreen(
    'explore',
    'mutex-ledger',
    '--mutant',
    'tie-by-arrival',
    ...FEW_SEEDS,
    '--seeds',
    '100',
    '--junit',
    junit,
    '--html',
    html,
  );
  expect(out).toMatch(/steps:\n[\s\S]*What led to it/);
  expect(out).not.toContain('passes without');
  expect(readFileSync(junit, 'utf8')).toContain(`>${escapeXml(out)}</failure>`);
  const [, link] = /href="([^"#]+)[^"]*">Open the report/.exec(readFileSync(html, 'utf8'))!;
  expect(readFileSync(join(folder, link!), 'utf8')).toContain(/^rerun +(.*)/m.exec(out)![1]);
}, 120_000);

test('a long explanation keeps its cause, and reads the same in the terminal, JUnit and the matcher', async () => {
  const mutant = readFileSync('scenarios/bank/mutant-vote-not-persisted.yaml', 'utf8');
  const file = save('vote.yaml', mutant.replace(/^expect:.*/m, ''));
  const out = await failOnScreen('run', file, '--sim', '--junit', junit);
  expect(out).toMatch(/n3 → n1 +vote term 1[\s\S]*n3 +crashes[\s\S]*n3 → n2 +vote term 1/);
  expect(out).toMatch(/^also +linearizability\/no-order: /m);
  expect(readFileSync(junit, 'utf8')).toContain(`>${escapeXml(out)}</failure>`);
  expect(toSatisfy(await run(file, { sim: true, out: folder })).message()).toContain(out.split('\nhistory ')[0]);
  expect(countLines((await runCli(['run', file, '--sim', '--verbose', '--out', folder])).out)).toBeGreaterThan(50);
}, 60_000);

describe('a burst of messages', () => {
  const node = (args: string) => ['--node', `node test/contracts/cli/testdata/one-screen/burst.cjs ${args}`];
  const file = save('burst.yaml', {
    system: 'echo',
    host: 'sim',
    nodes: { count: 2 },
    workload: { clients: 1, operations: 1 },
  });

  test.each([
    ['a', ['a']],
    ['b sync', ['b']],
    ['c timer', []],
  ])(
    'only the one that the node was handling is evidence: %s',
    async (args, marked) => {
      const out = await failOnScreen('run', file, ...node(args));
      expect([...out.matchAll(/▶.* n0 → n1 +(\w)/g)].map(([, type]) => type)).toEqual(marked);
      expect(out.includes('on a timer')).toBe(marked.length === 0);
    },
    60_000,
  );

  test('a history that does not record what was handled still replays', async () => {
    const { out } = await runCli([
      'replay',
      'test/contracts/cli/testdata/one-screen/old-burst.jsonl',
      ...node('a'),
      '--out',
      folder,
    ]);
    expect(out).toContain('The violation is still there');
  }, 60_000);

  test('a misspelled invariant in --rule gets a suggestion', async () => {
    const { err } = await runCli([
      'explore',
      file,
      ...node('a'),
      ...FEW_SEEDS,
      '--seeds',
      '1',
      '--shrink',
      '--rule',
      'invariants/assert "all is wlel"',
    ]);
    expect(err).toContain('Did you mean invariants/assert "all is well"?');
  }, 60_000);
});

test.each([
  { at: '0ms', for: '200ms', delay: '285ms', only: { message: 'lease' } },
  { when: { message: 'lease', nth: 1 }, delay: '285ms' },
])(
  'a late lease is marked with its delay, and no other message is: %j',
  async (fault) => {
    const jobs = resolve('src/features/search/session/testdata/leased-jobs/jobs');
    const steps = [{ client: 'c1', at: 'n1', do: { add: { element: 1 } } }, { wait: '105ms' }];
    const file = save('lease.yaml', { system: `${jobs}.yaml`, nodes: { count: 2 }, steps, faults: [fault] });
    const out = await failOnScreen('run', file, '--sim', '--node', `node '${jobs}.cjs'`);
    expect(out.match(/.*delayed.*/g)).toEqual([expect.stringContaining('lease job 1, token 1 [delayed by 285 ms]')]);
  },
  60_000,
);

describe('a recovery that rewrites its log in place', () => {
  const file = 'bench/finding/witnesses/twopc/recovery-rewrites-in-place.yaml';
  const node = ['--node', 'node bench/finding/twopc.mjs --bug recovery-rewrites-in-place'];

  test('has the truncation as a step', async () => {
    const out = await failOnScreen('run', file, ...node);
    expect(out).toMatch(/truncates the file log from \d+ to 0 bytes\n.*crashes: .*keeps the truncation of log/);
  }, 60_000);

  test('is not said to pass without the first crash alone, because that triggers the second', async () => {
    const { out } = await runCli([
      'explore',
      file,
      ...node,
      ...FEW_SEEDS,
      '--first-seed',
      '44',
      '--seeds',
      '1',
      '--shrink',
      '--verbose',
    ]);
    expect(
      out.replace(/\s+/g, ' ').match(/passes without the crash of n0 at \S+ ms \(which also prevents the crash/g),
    ).toHaveLength(1);
  }, 120_000);
});

test('the failure of a busy run leaves out the operations on other keys', async () => {
  const flags = '-w lin-kv --node-count 3 --concurrency 12 --rate 1000 --time-limit 1 --latency 20 --sim'.split(' ');
  const out = await failOnScreen(
    'maelstrom',
    'test',
    ...flags,
    '--bin',
    process.execPath,
    'test/contracts/cli/testdata/one-screen/local-store.cjs',
  );
  expect(new Set(out.match(/key \d+/g)).size).toBe(1);
}, 60_000);
