import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { obligate } from '../../../../checkers/base/obligation.js';
import { concludeRun } from '../../../../checkers/verdict/obligations/conclude.js';
import { whyNoNamespaces } from '../../../../src/features/clusters/members/requirements.js';
import type { Exploration } from '../../../../src/features/search/explore/exploration.js';
import { tallyRun } from '../../../../src/features/search/explore/tally.js';
import { formatExploreWarnings } from '../../../../src/features/search/session/explore-report.js';
import { readHistoryFile } from '../../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const fixture = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/raft');
const system = join(fixture, 'system.yaml');
const folder = mkdtempSync(join(tmpdir(), 'operator-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
skipConfirmations();

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli(args);
  return (out + err).replace(/\s+/g, ' ');
}

function writeScenario(fields: object, duration = '2s'): string {
  const file = join(folder, 'scenario.yaml');
  writeFileSync(file, JSON.stringify({ system, workload: { clients: 3, think: '100ms', duration }, ...fields }));
  return file;
}

const run = (args: string[], fields: object, duration?: string) =>
  touchstone(...args, writeScenario(fields, duration), '--out', folder);

const historyOf = (output: string) => /history (\S+\.jsonl)/.exec(output)![1]!;

let copies = 0;
/** Returns a copy of the system whose adapter has these further properties. */
function withAdapter(properties: string): string {
  const copy = join(folder, `system-${++copies}`);
  cpSync(fixture, copy, { recursive: true });
  const adapter = join(copy, 'adapter.mjs');
  writeFileSync(adapter, readFileSync(adapter, 'utf8').replace(/};\n$/, `${properties}};\n`));
  return join(copy, 'system.yaml');
}

const EVERYTHING = [
  { at: '300ms', action: 'transfer', on: 'follower' },
  { at: '1s', for: '200ms', replace: 'leader' },
  { at: '3s', for: '200ms', wipe: 'follower' },
  { at: '4s', upgrade: 'all' },
];

testNatively(
  'a correct server passes all four, its term may restart with its folder, and the run replays',
  async () => {
    const output = await run(['run', '--sim'], { faults: EVERYTHING }, '4500ms');
    expect(output).toMatch(/^PASS.*4 of 4 faults hit/);
    expect(output).toMatch(/exited during its replacement \(event \d+, code 1: removed from the cluster/);
    const history = readFileSync(historyOf(output), 'utf8');
    expect(history).toContain('"why":"code 1: removed from the cluster"');
    expect(history.match(/clean shutdown/g)).toHaveLength(3);
    expect(await touchstone('replay', historyOf(output), '--system', system, '--out', folder)).toMatch(
      /lines matched PASS/,
    );
    expect(listSearchWarnings(historyOf(output), 100)).toEqual([
      expect.stringMatching(/^on 1 of 100 seeds: a member exited with code 1 during/),
    ]);
  },
);

/** Returns the warnings of a search in which only the run in this file had any. */
function listSearchWarnings(file: string, runs: number): string[] {
  const log = readHistoryFile(file);
  const ordinary = obligate('load', 'all is well', 'workload').note('an ordinary warning');
  const verdict = concludeRun([], [], log, { amend: (listed) => [...listed, ordinary] });
  const tally = tallyRun({ seed: 1, checks: [], verdict, unmet: [], asExpected: true, log });
  return formatExploreWarnings({ tally: { ...tally, runs } } as Exploration);
}

testUnlessMissing(whyNoNamespaces({}))('it also passes them in real time', async () => {
  // On a busy machine, so few requests succeed that no cas might, which would leave the run undecided.
  const workload = { clients: 3, think: '100ms', duration: '8s', mix: { read: 1, write: 1 } };
  expect(await run(['run'], { faults: EVERYTHING, workload })).toMatch(/^PASS.*4 of 4 faults hit/);
});

const BUGS: [bug: string, faults: object[], expected: RegExp][] = [
  [
    'even-quorum',
    [
      { at: '200ms', for: '2s', replace: 'follower' },
      { at: '300ms', for: '2s', partition: { isolate: 'leader' } },
    ],
    /^FAIL .*"leave" for n\d succeeds/,
  ],
  ['stale-match', [{ at: '500ms', for: '100ms', wipe: 'follower' }], /^FAIL progress\/unrecovered.*newly installed/],
  ['old-format', [{ at: '1500ms', upgrade: 'follower' }], /^FAIL invariants\/agree.*upgrade of n\d/],
];

for (const [bug, faults, expected] of BUGS)
  testNatively(`the bug ${bug} is found and explained`, async () => {
    expect(await run(['run', '--sim'], { config: { bug }, faults })).toMatch(expected);
  });

testNatively(
  'a leave that a partition cuts off is repeated, and a failed action leaves the run undecided',
  async () => {
    const faults = [
      { at: '200ms', for: '1s', partition: [['n0'], ['n1'], ['n2']] },
      { at: '210ms', for: '100ms', replace: 'n1' },
      { at: '300ms', action: 'refuse' },
    ];
    const changed = withAdapter('actions: { refuse() { throw new Error("not now"); } },');
    const output = await run(['run', '--sim'], { system: changed, faults });
    expect(output).toMatch(/^UNKNOWN.*the action refuse never succeeded/);
    const steps = readFileSync(historyOf(output), 'utf8').match(/"why":"in \\"leave|"step":"(leave|wipe|join)"/g)!;
    expect(steps.join(' ')).toMatch(/^"why".*"leave" "step":"leave" "step":"wipe" .*"join"/);
  },
);

for (const [properties, fault, expected] of [
  ['', { action: 'transfr' }, /fault 1 \(action\) is not possible: .*no action "transfr".*"transfer"/],
  ['action: { a() {} }, actions: undefined,', { action: 'a' }, /has no actions\. Add "actions: /],
  ['join: undefined,', { replace: 'n1' }, /has no function "join", but a replacement needs both/],
  [
    'actions: { a: (cluster) => cluster.first.host },',
    { action: 'a' },
    /mistake: "a" has never worked.*adapter\.mjs:\d+/,
  ],
] as const)
  testNatively(`the adapter {${properties}} cannot perform ${JSON.stringify(fault)}`, async () => {
    const fields = { system: withAdapter(properties), faults: [{ at: '0ms', ...fault }] };
    expect(await run(['run', '--sim'], fields, '200ms')).toMatch(expected);
  });

/** Runs an upgrade of n1, after which `launcher` starts its command. */
function runUpgrade(launcher: string, ...flags: string[]): Promise<string> {
  const copy = withAdapter('');
  const document = load(readFileSync(copy, 'utf8')) as { config: object; members: { command: string } };
  const members = { ...document.members, upgrade: { env: launcher } };
  members.command = `{config.env} ${members.command}`;
  writeFileSync(copy, JSON.stringify({ ...document, config: { ...document.config, env: 'env' }, members }));
  return run(['run', '--sim', ...flags], { system: copy, faults: [{ at: '0ms', upgrade: 'n1' }] }, '200ms');
}

testNatively('an upgrade to a program that does not exist breaks the run, and accuses no one', async () => {
  expect(await runUpgrade('no-such-program')).toMatch(/^BROKEN.*the upgrade of n1 exited with code 127/);
});

testNatively('the report lists the executable of an upgrade', async () => {
  expect(await runUpgrade('bash -c \'"$@" & wait\' -', '--verbose')).toMatch(/members ran: [^:]*\/bash/);
});

test.each([
  [
    { tolerates: { wipe: false }, faults: [{ at: '1s', wipe: 'n1' }] },
    /wipe is not possible.*tolerates: \{wipe: true}/,
  ],
  [{ system: 'paxos-bank', faults: [{ at: '1s', upgrade: 'n1' }] }, /only a system with members has an operator/],
  [
    { system: join(PACKAGE_ROOT, 'examples/databases/etcd/system.yaml'), faults: [{ at: '1s', upgrade: 'n1' }] },
    /members\.upgrade needs a value for config\.upgradeTo/,
  ],
])('the scenario %j is refused', async (fields, expected) => {
  expect(await run(['run', '--sim'], fields)).toMatch(expected);
});

testNatively('a search refuses an action that is not a function', async () => {
  const output = await touchstone('explore', withAdapter('actions: { compact: true }, prepar() {},'), '--sim');
  expect(output).toContain(`Note: Touchstone does not call the adapter's "prepar"`);
  expect(output).toContain('action "compact" is not a function. Correct that, or add --without-faults action');
});
