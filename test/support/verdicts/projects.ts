import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { type Project, type ProjectDocument, withScenario, withSystem } from './project.js';

/** Small projects around the programs in testdata. They have no bug unless a test selects one. */

const TESTDATA = join(PACKAGE_ROOT, 'test/support/verdicts/testdata');

function createNodeProject(system: ProjectDocument): Project {
  const node = { command: ['node', join(TESTDATA, 'node.mjs')], transport: 'stdio' };
  return {
    system: { name: 'store', node, config: { bug: 'none' }, tolerates: { crashes: true }, ...system },
    scenario: { nodes: { count: 1 }, workload: { clients: 3, operations: 41, think: '10ms' } },
  };
}

export const REGISTER = createNodeProject({
  operations: { put: { args: { value: 'unique' } }, get: {}, cas: { weight: 0, args: { from: 1, to: 2 } } },
  checks: [{ linearizability: { model: 'register' } }],
});

export const SET_OPERATIONS = { add: { args: { element: 'unique' } }, read: { weight: 0 } };
export const SET = createNodeProject({ operations: SET_OPERATIONS, finalRead: 'read', checks: ['set'] });

/** Returns a shop that oversells its five hats, with a rule that runs `statement` for each successful `buy`. */
export function createShop(statement: string, otherExports = ''): Project {
  const rule = `({ type, outcome, args, result }) => { if (type !== 'buy' || outcome !== 'ok') return; ${statement}; }`;
  return {
    ...createNodeProject({
      operations: { buy: { args: { item: { oneOf: ['hat'] } } }, stock: { weight: 0, readOnly: true } },
      finalRead: 'stock',
      checks: ['./sales.mjs'],
    }),
    rules: { 'sales.mjs': `export default { always: { 'each sale is valid': ${rule} } };\n${otherExports}` },
  };
}

export const SHOP = createShop('assert(Number.isInteger(result.left))');

export const BANK: Project = { scenario: { system: 'bank', workload: { operations: 30 } } };

export const DEPOSITS: Project = {
  scenario: {
    system: 'branch-bank',
    steps: [7, 9, 4].map((amount, i) => ({ client: `c${i + 1}`, at: `n${i + 1}`, do: { deposit: { amount } } })),
  },
};

const MEMBERS = {
  count: 2,
  ports: ['tcp'],
  command: `python3 -S "${TESTDATA}/server.py" {host} {port.tcp} {name} {config.bug} {if joining:joining}`,
  upgrade: { bug: 'upgraded' },
};

export const ID_CLUSTER: Project = {
  system: {
    name: 'ids',
    adapter: join(TESTDATA, 'adapter.mjs'),
    config: { bug: 'none' },
    operations: {
      generate: {},
      status: { readOnly: true, weight: 0 },
      print: { weight: 0, args: { line: { const: 'x' } } },
    },
    tolerates: { crashes: true },
    members: MEMBERS,
    checks: ['unique-ids'],
  },
  scenario: { workload: { clients: 2, duration: '3s', think: '100ms' } },
};

export function createPrintingCluster(prints: object, system: ProjectDocument): Project {
  return withSystem(ID_CLUSTER, { members: { ...MEMBERS, prints }, ...system });
}

export const LOCK_CLUSTER = createPrintingCluster(
  { locked: 'lock taken', unlocked: 'releasing the lock' },
  { mutualExclusion: { enter: 'locked', leave: 'unlocked' } },
);

export function withSteps(project: Project, ...steps: object[]): Project {
  return withScenario(project, { workload: undefined, steps });
}

/** Makes members print these lines, a second apart. */
export function withPrintedLines(project: Project, ...lines: [member: string, line: string][]): Project {
  return withSteps(
    project,
    ...lines.flatMap(([at, line]) => [{ client: 'c1', at, do: { print: { line } } }, { wait: '1s' }]),
  );
}
