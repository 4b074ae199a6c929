import { run as runInLibrary } from '../../../src/api/exports.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';
import { expectObligation, expectVerdictCase, type VerdictCase } from '../../support/verdicts/expect-result.js';
import {
  inProject,
  type Project,
  runProject,
  withBug,
  withScenario,
  withSystem,
} from '../../support/verdicts/project.js';
import {
  BANK,
  createShop,
  DEPOSITS,
  REGISTER,
  SET,
  SET_OPERATIONS,
  SHOP,
  withSteps,
} from '../../support/verdicts/projects.js';
import { applyMatcher } from '../../support/verdicts/stable-verdicts.js';

skipConfirmations();

const PAUSE = { at: '10ms', for: '10ms', pause: 'n1' };
const LATE_CRASH = { at: '60s', for: '10ms', crash: 'n1' };
const OPTIONAL_CRASH = { ...LATE_CRASH, optional: true };
const DIVERGING = withScenario(DEPOSITS, { nodes: { run: { mutant: 'passed-on-to-nobody' } } });
const LISTED_CHECK = withScenario(REGISTER, { checks: ['linearizability'] });
const OVERSELLING = createShop('if (result.sold) assert(result.left >= 0)');
const TRANSFERS: Project = {
  system: { name: 'own-bank', extends: 'bank' },
  scenario: { workload: { operations: 10, clients: 2, amount: [1, 1], mix: { transfer: 1 } } },
};
const NEEDS_READS = { checks: ['default', 'read-your-writes'] };
const MAY_LACK_READS = { checks: ['default', { 'read-your-writes': { optional: true } }] };
const PERIODS = [
  { at: '0ms', for: '1s', readers: 2 },
  { at: '60s', for: '1s', contend: true },
];
const UNUSED_PERIODS = withScenario(SET, { workload: { operations: 40, think: '10ms', periods: PERIODS } });

const withFaults = (project: Project, ...faults: object[]) => withScenario(project, { faults });
const withFewSales = (shop: Project) => withScenario(shop, { workload: { operations: 5 } });
const mixWithCas = (cas: number) =>
  withScenario(REGISTER, { workload: { clients: 2, operations: 40, mix: { put: 4, get: 4, cas } } });

function putThenCas(value: number, expectOfCas?: string): Project {
  const step = (operation: object, expect?: string) => ({ client: 'c1', at: 'n1', do: operation, expect });
  return withSteps(
    REGISTER,
    step({ put: { value } }, 'ok'),
    step({ cas: { from: 1, to: 2 } }, expectOfCas),
    step({ get: {} }),
  );
}

const CASES: Record<string, VerdictCase> = {
  'a declined read that no check reads is open': {
    project: withSystem(withBug(REGISTER, 'n1 get 20'), {
      operations: { put: { args: { value: 'unique' } }, get: { errors: { 20: { ok: false } } } },
    }),
    has: ['open', 'check', 'system.operations', '{"ok":false} after a write'],
  },
  'a final read that fails at every node is open': {
    project: withSystem(withBug(SET, 'no-stock'), {
      operations: { ...SET_OPERATIONS, stock: { weight: 0, readOnly: true } },
      finalRead: ['read', 'stock'],
    }),
    has: ['open', 'final-state', 'system.finalRead', 'failed at every node'],
  },
  'a "not found" that no check reads is open': {
    project: withBug(REGISTER, 'n1 get 20'),
    has: ['open', 'check', 'system.operations', 'errors: {20: {value: null}}'],
  },
  'a replica that fails its final read is open': {
    project: withScenario(withBug(SET, 'n2 read 20'), {
      nodes: { count: 2 },
      checks: [{ set: { optional: true } }],
      workload: undefined,
      steps: ['n1', 'n2'].map((at) => ({ client: 'c1', at, do: { add: { element: 1 } } })),
    }),
    has: ['open', 'final-state', 'system.finalRead', 'failed at n2'],
  },
  'a kept failure whose check is gone is open': {
    project: withScenario(SET, { kept: { rule: 'unique-ids/duplicate', nearby: 1 } }),
    has: ['open', 'check', 'scenario.kept', 'no longer checked'],
  },
  'console.assert fails a rule': {
    project: createShop('console.assert(result.left >= 0)'),
    has: ['violated', 'named-check', 'system.checks[0]'],
  },
  'a rule that returns a complaint is broken': {
    project: createShop("assert(result.sold); if (result.left < 0) return { error: 'oversold' }"),
    has: ['open', 'named-check', 'system.checks[0]', 'oversold'],
    healthy: createShop('assert(result.sold); return args.item'),
  },
  'a loss that never occurs is a note': {
    project: withScenario(SET, { network: { loss: 0.1 } }),
    has: ['note', 'workload', 'scenario.network', 'loss never occurred'],
  },
  'a crash that never fires does not excuse diverging replicas': {
    project: withFaults(DIVERGING, LATE_CRASH),
    has: ['violated', 'check', 'scenario.system', 'replica-agreement/missing-writes'],
    healthy: withFaults(DEPOSITS, OPTIONAL_CRASH),
  },
  'a fault after the workload is open': {
    project: withFaults(SET, LATE_CRASH),
    has: ['open', 'fault', 'scenario.faults[0]', 'optional'],
    healthy: withFaults(SET, PAUSE),
  },
  'an optional fault that never fires is a note': {
    project: withFaults(SET, OPTIONAL_CRASH),
    has: ['note', 'fault', 'scenario.faults[0]', 'never fired'],
  },
  'an optional fault does not waive another': {
    project: withFaults(SET, OPTIONAL_CRASH, LATE_CRASH),
    has: ['open', 'fault', 'scenario.faults[1]'],
  },
  'an optional fault still fires': {
    project: withFaults(SET, { ...OPTIONAL_CRASH, at: '50ms' }),
    has: ['violated', 'check', 'system.checks[0]', 'set/'],
  },
  "a scenario's checks do not drop protocol": {
    project: withBug(LISTED_CHECK, 'exit'),
    has: ['violated', 'check', 'scenario.system', 'protocol/died'],
    healthy: LISTED_CHECK,
  },
  "a scenario's checks do not drop the system file's rules": {
    project: withScenario(OVERSELLING, { checks: ['protocol'] }),
    has: ['violated', 'named-check', 'system.checks[0]', 'sales/'],
    healthy: withScenario(SHOP, { checks: ['protocol'] }),
  },
  'a check of the system file without work is a note, if the scenario has its own mix': {
    project: withSystem(TRANSFERS, NEEDS_READS),
    has: ['note', 'check', 'system.checks[1]', 'read-your-writes'],
  },
  'a check of the scenario without work is open': {
    project: withScenario(TRANSFERS, NEEDS_READS),
    has: ['open', 'named-check', 'scenario.checks[1]', 'read-your-writes'],
    healthy: TRANSFERS,
  },
  'an optional check of the system file is a note': {
    project: withSystem(TRANSFERS, MAY_LACK_READS),
    has: ['note', 'check', 'system.checks[1]', 'read-your-writes'],
  },
  'an optional check of the scenario is a note': {
    project: withScenario(TRANSFERS, MAY_LACK_READS),
    has: ['note', 'named-check', 'scenario.checks[1]', 'read-your-writes'],
  },
  'an optional check still fails': {
    project: withScenario(SET, { nodes: { count: 2 }, checks: [{ set: { optional: true } }] }),
    has: ['violated', 'named-check', 'scenario.checks[0]', 'set/'],
  },
  '--black-box does not assume a check that cannot apply': {
    project: { ...withScenario(BANK, { checks: ['default', 'mutual-exclusion'] }), flags: ['--black-box'] },
    has: ['open', 'named-check', 'scenario.checks[1]', 'mutual-exclusion'],
    healthy: { ...BANK, flags: ['--black-box'] },
  },
  'a rule that a wrong constant keeps from its assertion is open': {
    project: createShop("if (args.item === 'Hat') assert(result.left >= 0)"),
    has: ['open', 'rule', 'system.checks[0]', 'assertion'],
    healthy: SHOP,
  },
  'a rule that sees only refusals is open': {
    project: withBug(OVERSELLING, 'refuse'),
    has: ['open', 'rule', 'system.checks[0]', 'assertion'],
    healthy: withFewSales(OVERSELLING),
  },
  'a field that a rule reads and no result has is named': {
    project: createShop('assert(result.sold && !(result.remaining < 0))'),
    has: ['note', 'rule', 'system.checks[0]', 'result.remaining'],
  },
  'a rule that returns an error is open': {
    project: createShop("if (result.left < 0) return new Error('oversold')"),
    has: ['open', 'named-check', 'system.checks[0]', 'oversold'],
    healthy: withFewSales(createShop('if (result.left < 0) assert.fail()')),
  },
  'a rule beside the default export is checked': {
    project: createShop(
      'assert(result.sold)',
      "export const eventually = { 'in stock': ([{ result }]) => assert(result.left >= 0) };",
    ),
    has: ['violated', 'named-check', 'system.checks[0]', 'sales/in-stock'],
  },
  'final reads that differ are open if no rule reads them': {
    project: withScenario(SHOP, { nodes: { count: 2 } }),
    has: ['open', 'final-reads', 'system.finalRead'],
  },
  'an operation that never succeeds is open': {
    project: withBug(mixWithCas(1), 'no-cas'),
    has: ['open', 'effect', 'scenario.workload', '"cas"'],
    healthy: mixWithCas(1),
  },
  'an operation that is never drawn is named': {
    project: withBug(mixWithCas(0.00001), 'no-cas'),
    has: ['note', 'workload', 'scenario.workload', '"cas"'],
    healthy: mixWithCas(1),
  },
  "one step's expect does not excuse another step": {
    project: withBug(putThenCas(1), 'no-cas'),
    has: ['open', 'effect', 'scenario.steps[1]', '"cas"'],
    healthy: putThenCas(1),
  },
  'a declined operation does not meet "expect: ok"': {
    project: putThenCas(5, 'ok'),
    has: ['violated', 'expectation', 'scenario.steps[1]', 'returned refused'],
    healthy: putThenCas(1, 'ok'),
  },
  'a false assertion of a misspelled kind is open': {
    project: withBug(REGISTER, 'asert'),
    has: ['open', 'reported-events', 'scenario.system', 'asert'],
    healthy: REGISTER,
  },
  'readers without a read are named': {
    project: UNUSED_PERIODS,
    has: ['note', 'workload', 'scenario.workload', 'readers'],
  },
  'a period that never begins is named': {
    project: UNUSED_PERIODS,
    has: ['note', 'workload', 'scenario.workload', 'period 2'],
  },
};

test.each(Object.entries(CASES))('%s', (_, one) => expectVerdictCase(one));

test('two checks that read different operations both pass', async () => {
  const operations = { ...SET_OPERATIONS, generate: { readOnly: true } };
  const { code, obligations } = await runProject(withSystem(SET, { operations, checks: ['set', 'unique-ids'] }));
  expect({ code, unmet: obligations.filter(({ state }) => state !== 'met') }).toEqual({ code: 0, unmet: [] });
});

test('a fault that fires on no seed leaves explore and conform undecided, although another fires', () =>
  inProject(withFaults(SET, PAUSE, LATE_CRASH), async ({ explore, conform }) => {
    expectObligation(await explore(1, 2), ['open', 'fault', 'scenario.faults[1]']);
    expectObligation(await conform(2), ['open', 'fault', 'scenario.faults[1]']);
  }));

test('a fault that fires on only some seeds passes explore and conform', () => {
  // The workload takes about as long as the fault waits.
  const workload = { clients: 1, operations: 20, think: { exponential: '100ms' } };
  return inProject(
    withScenario(SET, { workload, faults: [{ ...PAUSE, at: '2s' }] }),
    async ({ run, explore, conform }) => {
      const codes = new Set<number>();
      for (let seed = 1; seed <= 8; seed++) codes.add((await run('--seed', `${seed}`)).code);
      expect(codes).toEqual(new Set([0, 3]));
      for (const { code, junit } of [await explore(1, 8), await conform(8)]) {
        expect(code).toBe(0);
        expect(junit).not.toContain('<failure');
      }
    },
  );
});

describe('the matcher', () => {
  const match = (project: Project) =>
    inProject(project, async ({ paths: { scenario, out } }) => {
      const result = await runInLibrary(scenario, { sim: true, out });
      return { ...applyMatcher(result), asExpected: result.asExpected, text: result.explain({ verbose: true }) };
    });

  test('fails, also when negated, if an expected violation is absent', async () => {
    const project = withScenario(BANK, { expect: { fail: ['linearizability/no-order'] } });
    expect(await match(project)).toMatchObject({ asExpected: false, code: 3 });
  });

  test('is not satisfied by an expected violation', async () => {
    const fail = ['exactly-once/everywhere', 'replica-agreement/missing-writes'];
    expect(await match(withScenario(DIVERGING, { expect: { fail } }))).toMatchObject({ asExpected: true, code: 1 });
  });

  test('shows an open obligation, and the note of a pass', async () => {
    const text = expect.stringMatching(/never\s+fired/);
    expect(await match(withFaults(SET, LATE_CRASH))).toMatchObject({ code: 3, text });
    expect(await match(withFaults(SET, OPTIONAL_CRASH))).toMatchObject({ code: 0, text, warnings: [text] });
  });
});
