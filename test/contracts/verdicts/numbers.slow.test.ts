/** Numbers that a double would round keep their digits, from a node's reply to the verdict. */

import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { inProject, type Project, type ProjectDocument, runProject } from '../../support/verdicts/project.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/numbers');
const nodeOf = (runtime: string, file: string) => ({ command: [runtime, join(TESTDATA, file)], transport: 'stdio' });
const ORDERS = { name: 'orders', node: nodeOf('python3', 'orders.py') };
const WORKLOAD = { host: 'sim', workload: { clients: 3, operations: 40 } };

function createLedger(balance: number, amounts: number[]): Project {
  const system: ProjectDocument = {
    name: 'ledger',
    node: nodeOf('node', 'ledger.mjs'),
    config: { position: false },
    accounts: { a1: balance, a2: balance, a3: balance, a4: balance },
    session: 'token',
    operations: {
      pay: { means: 'transfer', args: { amount: { oneOf: amounts } } },
      sheet: { means: 'balances' },
      peek: { means: 'balance' },
    },
    finalRead: 'sheet',
    checks: ['snapshot-consistency', 'serializability', 'money-conservation'],
  };
  return { system, scenario: WORKLOAD };
}

const STORE: Project = {
  system: {
    name: 'profiles',
    node: nodeOf('python3', 'stamped-store.py'),
    config: { first: '1700000000000000000' },
    session: 'context',
    operations: {
      save: { means: 'write', rename: { key: 'user', value: 'text' } },
      load: { means: 'read', rename: { key: 'user', value: 'text' } },
    },
    checks: ['read-your-writes', 'monotonic-reads', 'causal-order'],
  },
  scenario: {
    ...WORKLOAD,
    workload: { clients: 4, operations: 100 },
    faults: [{ at: '0ms', for: '1s', delay: '50ms', only: { from: 'n1', to: 'n3' } }],
  },
};

const NEW_IDS = `export const always = {
  'each order has a new ID': ({ result }, earlier) =>
    assert(!earlier.some((one) => one.result?.id === result.id), JSON.stringify(result)),
};`;

test.each<[string, Project, string[]]>([
  ['a ledger with decimal amounts', createLedger(20, [0.1, 0.2, 0.7]), []],
  ['a ledger with decimal initial balances', createLedger(1.1, [0.1, 0.2, 0.7]), []],
  ['a ledger whose total exceeds 2^53', createLedger(2 ** 52 + 1, [3, 6, 20]), []],
  ['a store with a 64-bit session token', STORE, []],
  [
    'a rule that 64-bit IDs differ',
    {
      system: { ...ORDERS, operations: { order: {} }, checks: ['./rules.mjs'] },
      scenario: WORKLOAD,
      rules: { 'rules.mjs': NEW_IDS },
    },
    [],
  ],
  [
    'replicas whose 64-bit checksums differ',
    {
      system: {
        ...ORDERS,
        operations: { order: {}, digest: { readOnly: true, weight: 0 } },
        finalRead: 'digest',
        checks: ['replica-agreement'],
      },
      scenario: WORKLOAD,
    },
    ['replica-agreement/final-reads'],
  ],
])('%s gets its verdict, also from the stored history', (_, project, violated) =>
  inProject(project, async ({ run, check }) => {
    const result = await run();
    const expected = { code: violated.length === 0 ? 0 : 1, violated };
    expect(result).toMatchObject(expected);
    expect(await check(result.history)).toMatchObject(expected);
  }),
);

test('decimal initial balances are refused for a system that is no ledger', async () => {
  const system = { ...ORDERS, operations: { order: {} }, accounts: { a1: 0.5 } };
  await expect(runProject({ system, scenario: WORKLOAD })).rejects.toThrow('may have decimal balances');
});
