/** `conform` on systems that have no scenario file. */

import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RequirementResult } from '../../../src/report/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

useSharedWorkers();
const folder = mkdtempSync(join(tmpdir(), 'touchstone-edges-'));
afterAll(() => rmSync(folder, { recursive: true }));
cpSync(join(PACKAGE_ROOT, 'test/product/edges/testdata'), folder, { recursive: true });
const SYSTEM = join(folder, 'system.yaml');
const FLAGS = ['--sim', '--jobs', '1', '--seeds', '1', '--no-shrink', '--out', join(folder, 'runs')];

/** Returns the exit code, and the requirements that did not pass. */
async function conform(system: string, ...flags: string[]) {
  const { code, out, err } = await runCli(['conform', system, ...FLAGS, '--json', ...flags]);
  if (out === '') throw new Error(err);
  const requirements: RequirementResult[] = JSON.parse(out).conformance.requirements;
  return {
    code,
    failed: requirements.filter(({ status }) => ['broken', 'suspected'].includes(status)).map(({ name }) => name),
  };
}

/** All bugs have the same command, so a test reuses the processes of the one before it. */
const withBug = (bug: string) => ['--config', `bug=${bug}`];

test('a correct node passes every edge case, also if its folder is named', async () => {
  // With `--first`, no search follows.
  expect(await conform(folder, '--first', '99')).toEqual({ code: 0, failed: [] });
});

test.each([
  ['overflows', 'reference-edge-long-run', 'no-exit'],
  ['strict', 'reference-edge-unknown-fields', 'unknown-fields'],
  ['int32', 'reference-edge-large-numbers', 'large-integers'],
  ['folds-case', 'reference-edge-odd-ids', 'any-tx'],
  ['forgets-refs', 'reference-edge-repeated-requests', 'retry'],
  ['rejects-retries', 'reference-edge-repeated-requests', 'one-answer'],
  ['sorts-names', 'reference-edge-size-11', 'any-size'],
  ['trusting', 'should-edge-invalid', 'no-exit'],
])('the bug %s fails %s', async (bug, scenario, requirement) => {
  const { code, failed } = await conform(SYSTEM, ...withBug(bug), '--only', scenario);
  expect(code).toBe(1);
  expect(failed).toContain(requirement);
});

test('lost replies leave no check undecided in a system that does not tolerate loss', async () => {
  const onlySet = join(folder, 'only-set.yaml');
  writeFileSync(onlySet, readFileSync(SYSTEM, 'utf8').replace(', ./once.mjs', ''));
  expect(await conform(onlySet, '--only', 'reference-edge-lost-replies')).toEqual({ code: 0, failed: [] });
});

test('the report of an exit names the invalid request', async () => {
  const args = ['run', 'should-edge-invalid', '--system', SYSTEM, '--sim', '--out', join(folder, 'runs')];
  const { out } = await runCli([...args, ...withBug('trusting')]);
  expect(out.replace(/\s+/g, ' ')).toMatch(
    /The invalid request \{[^}]*"type":"note"[^}]*\} to n1 got no reply.*error 12/,
  );
});

describe.each(['wrong-code', 'ignores'])('a node with the habit %s', (bug) => {
  test('only gets a warning', async () => {
    const result = await conform(SYSTEM, ...withBug(bug), '--only', 'should-edge-invalid');
    expect(result).toEqual({ code: 0, failed: ['malformed-request'] });
  });

  test('fails if the specification requires the error', async () => {
    const strict = join(folder, 'strict.yaml');
    writeFileSync(strict, `${readFileSync(SYSTEM, 'utf8')}specification: ./SPEC.md\n`);
    writeFileSync(
      join(folder, 'SPEC.md'),
      '<span id="ten" class="must" data-edges="unknown-type">Others get error 10.</span>',
    );
    expect(await conform(strict, ...withBug(bug), '--only', 'ten')).toEqual({ code: 1, failed: ['ten'] });
  });
});

test('a rule sees the code of its own error, and none after a timeout', async () => {
  const [scenario, rules] = ['codes.yaml', 'codes.mjs'].map((name) => join(folder, name));
  const steps = '[{note: {element: 1}, extra: {x: 1}}, {note: {element: 2}}, {note: {element: 3}}]';
  const faults = '[{when: {message: note_ok, nth: 1}, loss: 1}]';
  writeFileSync(scenario, `system: ./system.yaml\nsteps: ${steps}\nfaults: ${faults}\ntolerates: {loss: true}\n`);
  const rule =
    '({ args }, earlier) => { if (args.entry === 3) assert.fail(JSON.stringify(earlier.map((one) => one.code))); }';
  writeFileSync(rules, `import assert from 'node:assert';\nexport const always = { codes: ${rule} };`);
  const { out } = await runCli([
    'run',
    scenario,
    '--sim',
    ...withBug('strict'),
    '--checker',
    rules,
    '--out',
    join(folder, 'runs'),
  ]);
  expect(out).toContain('[12,null]');
});

test('a short scenario need not exercise every check, but the suite must', async () => {
  const own = join(folder, 'short');
  cpSync(join(PACKAGE_ROOT, 'test/product/edges/testdata'), own, { recursive: true });
  appendFileSync(join(own, 'system.yaml'), 'nodeCounts: [1]\n');
  mkdirSync(join(own, 'scenarios'));
  const scenario = join(own, 'scenarios', 'one.yaml');
  writeFileSync(scenario, 'system: ../system.yaml\nsteps: [{note: {element: 1}}]\n');
  const idle =
    "export const always = { 'nothing is deleted': ({ type }) => { if (type === 'delete') throw new Error(); } };";
  writeFileSync(join(own, 'once.mjs'), idle);
  expect((await runCli(['run', scenario, '--sim', '--out', join(own, 'runs')])).code).toBe(0);
  const suite = await runCli(['conform', own, ...FLAGS, '--first', '99']);
  expect(suite).toMatchObject({ code: 3, out: expect.stringContaining('nothing is deleted') });
});

describe('a ledger without evidence, which reads one account at a time', () => {
  const ledger = join(folder, 'forwarding-ledger.yaml');

  test('passes if it refuses invalid transfers', async () => {
    expect(await conform(ledger, '--only', 'reference-edge-invalid-moves')).toEqual({ code: 0, failed: [] });
  });

  test('fails if it books a negative amount', async () => {
    const node = ['--node', `node ${join(folder, 'forwarding-ledger.mjs')} any-sign`];
    expect((await conform(ledger, ...node, '--only', 'reference-edge-invalid-moves')).code).toBe(1);
  });
});

describe('the example ledger', () => {
  const ledger = join(folder, 'ledger.yaml');
  const example = join(PACKAGE_ROOT, 'examples', 'ledger');
  writeFileSync(
    ledger,
    readFileSync(join(example, 'system.yaml'), 'utf8').replace('ledger.mjs', join(example, 'ledger.mjs')),
  );

  test('passes', async () => expect((await conform(ledger, '--first', '99')).code).toBe(0));

  test.each(['sheet-in-two-parts', 'small-payments-unlocked'])('fails with %s', async (bug) => {
    expect((await conform(ledger, '--fail-fast', '--config', `bug=${bug}`)).code).toBe(1);
  });
});
