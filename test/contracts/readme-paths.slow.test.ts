import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { readRepositoryFile } from '../../tools/lint/source-files.js';
import { runCli } from '../support/cli/run-cli.js';
import { parseCodeBlocks } from '../support/docs/code-blocks.js';
import { copyExample, replaceInFile } from '../support/examples/copy-example.js';
import { PYTHON, testWithLanguages } from '../support/examples/languages.js';
import { skipConfirmations } from '../support/run/skip-confirmations.js';
import { useSharedWorkers } from '../support/shared-workers.js';

// The README's path for nodes: each of its commands passes a correct node, and fails one with a bug.

skipConfirmations();
useSharedWorkers();

const folder = mkdtempSync(join(tmpdir(), 'core-nodes-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const SCENARIO = join(folder, 'my-scenario.yaml');
const findBlock = (kind: string) =>
  parseCodeBlocks(readRepositoryFile('README.md')).find(({ info }) => info === kind)!.text;
writeFileSync(SCENARIO, findBlock('yaml'));

const CORRECT = join(PACKAGE_ROOT, 'examples');
const BUGGY = copyExample(folder, '.');
replaceInFile(
  join(BUGGY, 'mutex-ledger/javascript/node.mjs'),
  '[block.to, block.amount],',
  '[block.to, block.amount - 1],',
);
replaceInFile(join(BUGGY, 'mutex-ledger/python/node.py'), ':{text},', ':{text}');
const javascriptNode = (examples: string) => ['--node', `node ${examples}/mutex-ledger/javascript/node.mjs`];

async function touchstone(...args: string[]): Promise<[number, string]> {
  const { code, out, err } = await runCli([...args, '--out', join(folder, 'runs')]);
  return [code, out + err];
}

test("the README's events are in the scenario's history", async () => {
  const [, out] = await touchstone('run', SCENARIO, '--sim');
  const parseLines = (text: string) =>
    text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
  const history = parseLines(readFileSync(/^history +(.*)/m.exec(out)![1], 'utf8'));
  const shown = parseLines(findBlock('jsonl abridged'));
  expect(shown.map(({ i }) => history.find((event) => event.i === i))).toMatchObject(shown);
});

const LOST_MONEY = [1, expect.stringMatching(/^FAIL +money-conservation\//)];

test.each([
  ['on a broker', []],
  ['in the simulator', ['--sim']],
])('run %s', async (_host, flags) => {
  const run = (examples: string) => touchstone('run', SCENARIO, ...javascriptNode(examples), ...flags);
  expect(await run(CORRECT)).toEqual([0, expect.stringMatching(/^PASS +\d checks passed.*1 of 1 fault hit/s)]);
  expect(await run(BUGGY)).toEqual(LOST_MONEY);
});

testWithLanguages('python without nats-py')('conform, with a report for CI', async () => {
  const report = join(folder, 'verdicts.xml');
  async function conform(examples: string) {
    const node = `${PYTHON} ${examples}/mutex-ledger/python/node.py`;
    const flags = ['--sim', '--first', '1', '--seeds', '1', '--jobs', '1', '--no-shrink', '--junit', report];
    const [code] = await touchstone('conform', 'mutex-ledger', '--node', node, ...flags);
    return [code, readFileSync(report, 'utf8')];
  }
  expect(await conform(CORRECT)).toEqual([0, expect.stringMatching(/^(?!.*<failure).*<testcase/s)]);
  expect(await conform(BUGGY)).toEqual([1, expect.stringMatching(/<failure.*hash-chain\/hash/s)]);
});

test('explore, and the failure that it keeps', async () => {
  const kept = join(folder, 'failures');
  const flags = ['--first-seed', '1', '--seeds', '1', '--jobs', '1', '--save-failures', kept];
  const explore = (examples: string) => touchstone('explore', 'mutex-ledger', ...javascriptNode(examples), ...flags);
  expect(await explore(CORRECT)).toEqual([0, expect.stringContaining('pass on 1 of 1 seed')]);
  expect(await explore(BUGGY)).toEqual([1, expect.stringMatching(/^FAIL +money-conservation\/.* to [12] operation/s)]);
  expect(await touchstone('run', kept, ...javascriptNode(BUGGY))).toEqual([
    1,
    expect.stringContaining('money-conservation/'),
  ]);
  const [file] = globSync(join(kept, '**/*.yaml'));
  writeFileSync(file, readFileSync(file, 'utf8').replace(/nearby: \d+/, 'nearby: 2'));
  expect(await touchstone('run', kept, ...javascriptNode(CORRECT))).toEqual([0, expect.anything()]);
});
