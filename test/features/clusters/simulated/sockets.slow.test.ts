import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findNeededFaults } from '../../../../src/features/search/shrink/needed-faults.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const missing = probeNativeLink();
const testNatively = testUnlessMissing(missing);
const folder = mkdtempSync(join(tmpdir(), 'simulated-sockets-'));
const server = join(folder, 'habits');
const scenario = join(folder, 'scenario.yaml');

beforeAll(() => {
  const source = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/habits.c');
  if (missing === undefined) execFileSync('cc', ['-o', server, source]);
});
afterEach(() => {
  delete process.env.TOUCHSTONE_STEP_LIMIT;
  delete process.env.TOUCHSTONE_MEMORY_LIMIT;
});
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function writeSystem(habit: string, members: object = {}): string {
  const system = join(mkdtempSync(join(folder, 'project-')), 'system.yaml');
  const command = `exec ${server} {host} {port.client} ${habit}`;
  const adapter = join(PACKAGE_ROOT, 'examples/libraries/adapter.mjs');
  const definition = { name: 'store', extends: 'g-set', adapter, tolerates: { crashes: false } };
  writeFileSync(system, JSON.stringify({ ...definition, members: { ports: ['client'], command, ...members } }));
  return system;
}

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', join(folder, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

function run(habit: string, fields: object = {}, members: object = {}): Promise<string> {
  const system = writeSystem(habit, members);
  const timing = 'steps' in fields ? {} : { workload: { clients: 8, think: '10ms', duration: '300ms' } };
  writeFileSync(scenario, JSON.stringify({ system, ...timing, ...fields }));
  return touchstone('run', scenario, '--sim');
}

const ADD = { client: 'c1', at: 'n0', do: { add: { element: 1 } } };
const restart = (fault: object) => ({
  tolerates: { crashes: true },
  steps: [{ ...ADD, do: 'read' }, { fault: { for: '100ms', ...fault } }, { wait: '62s' }, { ...ADD, client: 'c2' }],
});
const SPLIT = { faults: [{ at: '0s', split: 'all' }] };

const CASES: [name: string, habit: string, scenario: object, expected: RegExp][] = [
  ['a restart needs SO_REUSEADDR', 'no-reuse', restart({ crash: 'n0' }), /^FAIL.*bind: Address already in use/],
  ['SO_REUSEADDR permits a restart', 'plain', restart({ crash: 'n0' }), /^PASS/],
  ['TIME_WAIT ends after a minute', 'no-reuse', restart({ crash: 'n0', for: '61s' }), /^PASS/],
  ['a power loss ends TIME_WAIT', 'no-reuse', restart({ 'power-loss': 'n0' }), /^PASS/],
  ['a server that keeps up needs no large backlog', 'small-buffers', {}, /^PASS.* 0 fail, 0 info/],
  ['nothing is split without a fault', 'unframed', {}, /^PASS/],
  ['a report names a split', 'unframed', SPLIT, /^FAIL.*split of n0.*split: only the first \d+ of \d+ bytes arrive/],
  ['a split is harmless with framing', 'plain', SPLIT, /^PASS.* 1 of 1 fault hit/],
  ['a server may poll its sockets without waiting', 'busy-polling', { steps: [{ wait: '1s' }, ADD] }, /^PASS/],
];

for (const [name, habit, fields, expected] of CASES)
  testNatively(name, async () => expect(await run(habit, fields)).toMatch(expected));

const search = (system: string, seeds: number) =>
  touchstone('explore', system, '--sim', '--first-seed', '1', '--seeds', `${seeds}`, '--jobs', '1');

testNatively('a search finds a missing frame, and shrinks it to one request', async () => {
  expect(await search(writeSystem('unframed'), 4)).toMatch(
    /to 1 operation and 1 fault.*fails only with split writes.*--without-faults split /,
  );
});

testNatively('split writes are not tried for a failure that the search has found to be rare', async () => {
  await run('unframed', SPLIT);
  const limits = { maxEventsPerRun: Infinity, isOutOfTime: () => false, createCheckBudget: () => undefined };
  const find = (isRare: boolean) =>
    findNeededFaults(openScenario(scenario), 'protocol/died', limits, { hostKinds: ['split'], isRare });
  expect(await find(false)).toMatchObject([{ kind: 'split' }]);
  expect(await find(true)).toEqual([]);
});

for (const [habit, calls] of [
  ['log-loop', 'write'],
  ['file-loop', 'write, (newfstatat|stat)'],
])
  testNatively(`a loop without waiting is refused: ${habit}`, async () => {
    // This also limits the start of the adapter.
    process.env.TOUCHSTONE_STEP_LIMIT = '2';
    const command = `if true; then exec ${server} {host} {port.client} ${habit}; fi`;
    const refusal = `"sh \\(member n0\\)".*habits made 40000 system calls in a row without waiting, and keeps calling ${calls}\\.`;
    expect(await run(habit, {}, { command })).toMatch(new RegExp(refusal));
  });

for (const [habit, expected] of [
  ['leak', /member n0.*64 MiB of memory, which ran out/],
  ['share-memory', /^PASS/],
] as const)
  testNatively(`a machine's memory is limited: ${habit}`, async () => {
    process.env.TOUCHSTONE_MEMORY_LIMIT = '64';
    expect(await run(habit)).toMatch(expected);
  });

for (const [variable, value, unit] of [
  ['TOUCHSTONE_MEMORY_LIMIT', '8G', 'MiB'],
  ['TOUCHSTONE_STEP_LIMIT', '30s', 'seconds'],
] as const)
  testNatively(`a ${variable} that is not a number is refused`, async () => {
    process.env[variable] = value;
    expect(await run('plain')).toContain(`${variable} is "${value}", but must be a positive number of ${unit}`);
  });
