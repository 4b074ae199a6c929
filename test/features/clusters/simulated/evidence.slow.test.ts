import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

/** Whatever a member or its adapter shows must reach the verdict. */

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'member-evidence-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(parent, 'node_modules'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

interface Case {
  mode?: string;
  system: object;
  scenario: object;
  /** A statement that the adapter executes after each request, on line 6. */
  statement?: string;
  isRealTime?: true;
  isSearch?: true;
}

async function run({ mode = 'plain', system, scenario, statement = '', isRealTime, isSearch }: Case): Promise<string> {
  const folder = mkdtempSync(join(parent, 'project-'));
  writeFileSync(
    join(folder, 'adapter.mjs'),
    `import assert from 'node:assert';
    import { appendFileSync } from 'node:fs';
    import base from '${TESTDATA}/adapter.mjs';
    export default { ...base, open: async (member, { members }) => [await base.open(member), await base.open(members[0])], close() {},
      async invoke([own, first], request) { const reply = await base.invoke(/^(read|balance)$/.test(request.type) ? first : own, request);
        ${statement};
        return reply; } };`,
  );
  const command = `python3 -S ${TESTDATA}/faulty.py {name} {host} {port.client} {first:{host}} '${mode}'`;
  const members = { count: 2, ports: ['client'], startOrder: ['n1'], command, ...(isRealTime && { count: 1 }) };
  writeFileSync(
    join(folder, 'system.yaml'),
    JSON.stringify({ name: 'faulty', adapter: 'adapter.mjs', members, ...system }),
  );
  writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify({ system: './system.yaml', ...scenario }));
  const host = isRealTime ? [] : ['--sim'];
  const verb = isSearch ? ['explore', '--seeds', '1', '--jobs', '1', '--no-shrink'] : ['run'];
  const { out, err } = await runCli([...verb, join(folder, 'scenario.yaml'), ...host, '--out', join(folder, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

const stepAt = (at: string, operation: unknown) => ({ client: at.replace('n', 'c'), at, do: operation });
const WORK_TOGETHER = { together: [stepAt('n1', 'work'), stepAt('n2', 'work')] };
const LOCK = {
  system: {
    operations: { work: {} },
    events: ['locked', 'unlocked'],
    mutualExclusion: { enter: 'locked', leave: 'unlocked', key: 'lock' },
    checks: ['mutual-exclusion'],
  },
  scenario: { steps: [WORK_TOGETHER] },
};
const BANK = { extends: 'bank', accounts: { a1: 20, a2: 20 }, config: { consistency: 'eventual' } };
const TRANSFER = { steps: [stepAt('n1', { transfer: { from: 'a1', to: 'a2', amount: 3 } })] };
const LOG = {
  system: { operations: { append: {}, journal: { weight: 0 } }, checks: ['invariants'] },
  scenario: { steps: Array(14).fill(stepAt('n1', 'append')), limits: { patience: '2s', quiet: '1500ms' } },
};
const JOURNAL = { ...LOG, system: { ...LOG.system, finalRead: 'journal' } };
const ONE_REQUEST = { ...LOG, scenario: { steps: [stepAt('n1', 'append')] } };
const KEYS = {
  operations: { get: { args: { key: { oneOf: ['a1', 'a2'] } } }, append: {} },
  checks: ['invariants'],
};
const getKeys = Array.from({ length: 8 }, (_, i) => stepAt('n1', { get: { key: `a${2 - (i % 2)}` } }));
const THREAD_DIED = /^UNKNOWN n\d printed an exception at faulty\.py:\d+: KeyError: 'append'.* unknown progress/;

const CASES: [name: string, Case, expected: RegExp][] = [
  ['two members hold one lock', LOCK, /^FAIL mutual-exclusion\/physical-overlap.*reports locked/],
  [
    'each member holds its own lock',
    { ...LOCK, mode: 'own locks', scenario: { steps: [WORK_TOGETHER, WORK_TOGETHER] } },
    /^PASS/,
  ],
  [
    "a bank's journals never agree",
    {
      mode: 'forks',
      system: { ...BANK, operations: { journal: { weight: 0 } }, finalRead: ['read', 'journal'] },
      scenario: TRANSFER,
    },
    /^FAIL replica-agreement.*\["n1"\]\} at n1, but \{"entries":\["n2"\]\} at n2/,
  ],
  [
    'final reads that no check knows never agree',
    { ...JOURNAL, mode: 'forks' },
    /^UNKNOWN the final reads never agreed.*"n1".*"n2"/,
  ],
  ['final reads that no check knows agree', JOURNAL, /^PASS/],
  [
    'an account stays locked',
    { mode: 'locks a2', system: { ...BANK, operations: { read: { weight: 0 } } }, scenario: TRANSFER },
    /^UNKNOWN account "a2" stayed unavailable without a fault.*"locked"(?!.*[Rr]un again)/,
  ],
  [
    'a key stays locked in a run without final reads',
    { mode: 'locks a2', system: KEYS, scenario: { steps: [stepAt('n1', 'append'), ...getKeys] } },
    /^PASS.* key "a2" stayed unavailable without a fault.*"locked"/,
  ],
  [
    'a follower stops',
    { ...LOG, mode: 'converges stops' },
    /^FAIL invariants\/converges: n2 did not catch up: its "commit" stayed at 2, but n1 had 14/,
  ],
  ['a slow follower catches up', { ...LOG, mode: 'converges slow' }, /^PASS/],
  ['a follower stops without converges', { ...LOG, mode: 'stops' }, /^PASS.{0,60} n2 may have stopped following/],
  ['a member polls for its child process before it serves', { ...ONE_REQUEST, mode: 'polls' }, /^PASS/],
  [
    'a failing search quotes an exception',
    { ...LOCK, mode: 'loses a thread', isSearch: true },
    /^FAIL mutual-exclusion.* Note: n1 and n2 printed an exception at faulty\.py:\d+: KeyError: 'a3'/,
  ],
  ['a thread dies of an exception', { ...ONE_REQUEST, mode: 'raises' }, THREAD_DIED],
  [
    "an adapter's assertion fails",
    { ...ONE_REQUEST, statement: "assert(reply.free >= 0, 'oversold')" },
    /^FAIL invariants\/assert: an assertion failed in the adapter \(adapter.mjs:6\): oversold/,
  ],
  [
    "an adapter's expect fails in real time",
    { ...ONE_REQUEST, statement: "(await import('expect')).expect(reply).toEqual({ free: 1 })", isRealTime: true },
    /^FAIL invariants\/assert: an assertion failed in the adapter \(adapter.mjs:6\): expect\(received\).toEqual/,
  ],
  [
    'an adapter reports an invariant',
    {
      ...ONE_REQUEST,
      statement: `appendFileSync(process.env.TOUCHSTONE_EVENTS, '{"kind":"assert","name":"never oversold","ok":false}\\n')`,
    },
    /^FAIL invariants\/assert: the assertion "never oversold" failed at adapter/,
  ],
];

for (const [name, given, expected] of CASES) testNatively(name, async () => expect(await run(given)).toMatch(expected));
