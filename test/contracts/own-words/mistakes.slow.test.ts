/** A mistake in a system file or scenario is refused before anything runs, and what is no mistake works in every command. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { recoverScenario } from '../../../src/app/recorded-scenario.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'own-words-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/own-words/testdata'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

function touchstone(command: string, file: string, ...flags: string[]) {
  return runCli([command, join(folder, file), ...flags, '--out', join(folder, 'runs')]);
}

function simulate(name: string, scenario?: object) {
  if (scenario !== undefined) writeFileSync(join(folder, name, 'other.yaml'), JSON.stringify(scenario));
  return touchstone('run', `${name}/${scenario === undefined ? 'scenario' : 'other'}.yaml`, '--sim');
}

test('refuses a message or event in emits that the system file does not declare', async () => {
  const { code, err } = await simulate('emits-typo');
  expect(code).toBe(2);
  expect(err).toMatch(/no message type "entyr".*did you mean entry/s);
  expect(err).toMatch(/no local event "lock-hled".*did you mean lock-held/s);
});

test('refuses a mistyped reference inside a map', async () => {
  const { code, err } = await simulate('nested-reference');
  expect(code).toBe(2);
  expect(err).toContain('did you mean first?');
});

test.each([
  [{ query: { job: [{ of: { from: 'nothing.id' } }] } }, 2],
  [{ query: { job: { from: 'frist.state' } } }, 2],
  [{ query: { job: { from: 'example.org' } } }, 0],
  [{ query: { job: { from: 'ann' } } }, 0],
])('tells a reference from data in %j', async (args, expected) => {
  const steps = [
    { do: { submit: {} }, as: 'first' },
    { do: { status: args }, expect: { state: 'no such job' } },
  ];
  expect(await simulate('nested-reference', { system: './jobs.yaml', nodes: 1, steps })).toMatchObject({
    code: expected,
  });
});

test('accepts underscores in the kinds of events', async () => {
  const { code, out } = await simulate('underscore-in-event');
  expect(out).toMatch(/pass +protocol .* 2 events/);
  // One node cannot compete for the lock.
  expect(out).toContain('mutual-exclusion was not exercised');
  expect(code).toBe(3);
});

test('explores a TypeScript system file', async () => {
  const flags = ['--seeds', '1', '--first-seed', '1', '--jobs', '1', '--no-shrink'];
  const { out, err } = await touchstone('explore', 'typescript-system-file/system.ts', ...flags);
  expect(err).not.toContain('system.ts:');
  expect(out).toMatch(/1 seed/);
});

test('conform leaves out the inherited scenarios whose faults the system does not tolerate', async () => {
  const only = ['--only', 'reference-crashes', '--only', 'reference-no-faults'];
  const flags = ['--sim', '--seeds', '1', '--jobs', '1', ...only];
  const { code, out } = await touchstone('conform', 'conform-ignores-tolerates/system.yaml', ...flags);
  expect(out.replace(/\s+/g, ' ')).toMatch(/Not tested.*with a fault that the system does not tolerate/s);
  expect(code).toBe(0);
});

test('refuses a check that cannot apply, and names the operations that lack a meaning', async () => {
  const { code, err } = await simulate('advice-for-own-names');
  expect(code).toBe(2);
  expect(err).toMatch(/read-your-writes cannot check this system.*Add "means" to pay or statement/s);
  expect(err).toContain('money-conservation cannot check this system');
});

test('refuses such a check in a scenario too, unless it is optional', async () => {
  const steps = [{ do: { submit: {} }, expect: 'ok' }];
  const run = (check: unknown) =>
    simulate('nested-reference', { system: './jobs.yaml', nodes: 1, steps, checks: [check] });
  expect(await run('mutual-exclusion')).toMatchObject({ code: 2, err: expect.stringContaining('"mutualExclusion"') });
  expect((await run({ 'mutual-exclusion': { optional: true } })).code).not.toBe(2);
});

test('reads the scenario of a stored history, although it would be refused today', async () => {
  const steps = [{ do: { submit: {} }, expect: 'ok' }];
  const { out } = await simulate('nested-reference', { system: './jobs.yaml', nodes: 1, steps });
  const file = /history +(\S+history\.jsonl)/.exec(out)![1]!;
  const header = JSON.parse(readFileSync(file, 'utf8').split('\n')[0]!);
  Object.assign(header.scenario, { checks: ['read-your-writes'], emits: [{ event: 'undeclared', count: 0 }] });
  const system = openSystemFile(join(folder, 'nested-reference/jobs.yaml'));
  expect(recoverScenario({ header }, file, system)).toEqual({ scenario: expect.anything() });
});
