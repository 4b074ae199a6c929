import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import { splitCommand } from '../../../app/split-command.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { exploreSeeds } from '../api.js';

useSharedWorkers();
const root = mkdtempSync(join(tmpdir(), 'touchstone-explore-system-'));
const newFolder = () => mkdtempSync(join(root, 'out-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(root, { recursive: true, maxRetries: 3 });
});

/**
 * An echo node that is wrong in clusters of one size. The pilot and the shipped scenario have three nodes. It is also wrong alone,
 * which spares each failure its reruns with a single node.
 */
const ECHO_NODE = `import { createInterface } from 'node:readline';
let size;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + '_ok', in_reply_to: body.msg_id };
  if (body.type === 'init') size = body.node_ids.length;
  else reply.echo = [1, Number(process.argv[2])].includes(size) ? 'wrong' : body.echo;
  console.log(JSON.stringify({ kind: 'reached', name: 'size ' + size }));
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});`;
writeFileSync(join(root, 'echo.mjs'), ECHO_NODE);
const wrongWith = (size: number) => `node ${join(root, 'echo.mjs')} ${size}`;

async function explore(...args: string[]) {
  const { code, out } = await runCli(['explore', ...args, '--json', '--out', newFolder()]);
  return { code, ...JSON.parse(out) };
}

const BUGGY = ['echo', '--generate', '--node', wrongWith(5), '--no-shrink'];

/** The lowest seed that draws five nodes. */
const LOWEST_FAILING = 8;
/** Three seeds, of which the second fails. A seed that runs in processes costs seconds. */
const seeds = ['--first-seed', String(LOWEST_FAILING - 1), '--seeds', '3'];
let single: Awaited<ReturnType<typeof explore>>;
beforeAll(async () => {
  single = await explore(...BUGGY, ...seeds, '--jobs', '1');
});

test('stops at the lowest failing seed, and the printed command repeats its history', async () => {
  const [failure] = single.violated;
  expect(single).toMatchObject({ code: 1, generated: true, runs: 2 });
  expect(failure.seeds).toEqual([LOWEST_FAILING]);
  expect(failure.scenarios).toEqual([join(dirname(failure.histories[0]), 'scenario.yaml')]);
  const args = splitCommand(failure.again);
  const rerun = await runCli([...args.slice(args.indexOf('run')), '--json', '--out', newFolder()]);
  expect(readFileSync(JSON.parse(rerun.out).runs[0].history, 'utf8')).toBe(readFileSync(failure.histories[0], 'utf8'));
});

test('the library takes a system, and shrinks by default', async () => {
  const options = { generate: true, firstSeed: LOWEST_FAILING, jobs: 1, out: newFolder() };
  // The pilot run is cheaper to shrink.
  expect(await exploreSeeds('echo', { ...options, node: wrongWith(3) })).toMatchObject({
    asExpected: false,
    shrunk: [{ operations: 1 }],
  });
});

test('a name that matches one scenario still means that scenario', async () => {
  expect(await explore('echo', '--node', wrongWith(5), '--seeds', '1')).toMatchObject({
    scenario: 'echo without faults',
  });
});

test('takes a system file, and tries stdio if the node does not start on NATS', async () => {
  const file = join(root, 'mine.yaml');
  writeFileSync(file, 'name: mine\nextends: bank\n');
  const flags = ['--node', 'node examples/bank/primary-backup.mjs', '--seeds', '1', '--first-seed', '1', '--no-shrink'];
  const { out, err } = await runCli(['explore', file, ...flags, '--json', '--out', newFolder()]);
  expect(err).toContain('starts only on stdio');
  expect(JSON.parse(out).covered.operations).toBeGreaterThan(0);
});

test('conform --sim fails if only its generated search does, and ends with the command for a longer one', async () => {
  const badge = join(root, 'badge.svg');
  const flags = ['--sim', '--seeds', '1', '--jobs', '1', '--no-shrink', '--out', newFolder()];
  const conform = (...more: string[]) => runCli(['conform', 'echo', '--node', wrongWith(5), ...flags, ...more]);
  const { code, out, err } = await conform('--json', '--verbose', '--badge', badge);
  const { conformance, search } = JSON.parse(out);
  expect([code, conformance.scenarios.passed, search.runs]).toEqual([1, 1, LOWEST_FAILING]);
  expect(err).toMatch(/explore echo --generate --node '.*' --for 10m\n$/);
  expect(readFileSync(badge, 'utf8')).toContain('search failed');
});

test.each([
  [['bank', '--nats'], 'run only in the simulator'],
  [['bank', '--config', 'acounts=3'], '--config: unknown key "acounts"'],
  [['bank', '--mutant', 'no-snyc'], 'Did you mean no-sync?'],
  [['bnak'], 'Did you mean bank?'],
  [['mutex-ledger/reference-contention', '--nodes', '3'], '--nodes applies only to generated scenarios'],
])('rejects %j', async (args, why) => {
  const result = await runCli(['explore', ...args, '--out', newFolder()]);
  expect(result).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
