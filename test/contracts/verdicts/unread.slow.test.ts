import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { check } from '../../../src/api/exports.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { expectVerdictCase, type VerdictCase } from '../../support/verdicts/expect-result.js';
import {
  inProject,
  type Project,
  runProject,
  withBug,
  withScenario,
  withSystem,
} from '../../support/verdicts/project.js';
import { createShop, REGISTER, SET, SHOP, withSteps } from '../../support/verdicts/projects.js';

/** Evidence that a history has, but that no check reads. */

const IDS = withSystem(REGISTER, { operations: { generate: {} }, checks: ['unique-ids'] });
const PATIENT = withScenario(IDS, { limits: { patience: '60s' } });
const NEMESIS = withScenario(IDS, {
  faults: [{ at: '0ms', random: { every: '15s', for: '1ms', of: { pause: 1 } }, optional: true }],
});

function casAfterPut(value: number): Project {
  const operations = [{ put: { value } }, { cas: { from: 1, to: 2 } }, { get: {} }];
  return withSteps(withBug(REGISTER, 'mismatch'), ...operations.map((one) => ({ client: 'c1', at: 'n1', do: one })));
}

const extendIds = (...checks: string[]): Project => ({
  ...withSystem(IDS, { extends: 'unique-ids', operations: undefined, checks: ['./ids.mjs', ...checks] }),
  rules: { 'ids.mjs': 'export default { always: { named: ({ result }) => assert(result.id) } };' },
});

const CASES: Record<string, VerdictCase> = {
  'a cas that fails although its value matched is open': {
    project: casAfterPut(1),
    has: ['open', 'check', 'system.checks[0]', 'must have matched'],
    healthy: casAfterPut(7),
  },
  'a handler that keeps throwing is open': {
    project: withBug(IDS, 'throw'),
    has: ['open', 'serving', 'scenario.workload', 'KeyError'],
  },
  'patience does not excuse requests that never get a reply': {
    project: withBug(PATIENT, 'ignore'),
    has: ['open', 'serving', 'scenario.workload', 'never got a reply'],
    healthy: PATIENT,
  },
  'nor does an idle nemesis': {
    project: withBug(NEMESIS, 'ignore'),
    has: ['open', 'serving', 'scenario.workload', 'never got a reply'],
  },
  'a node that declines every read from some point on is open': {
    project: withBug(REGISTER, 'closed'),
    has: ['open', 'recovery', 'scenario.workload', 'database is closed'],
  },
  'patience does not excuse a system that stops at the last step': {
    project: withSteps(withBug(PATIENT, 'ignore'), ...Array(2).fill({ client: 'c1', at: 'n1', do: 'generate' })),
    has: ['open', 'serving', 'scenario.steps[1]', 'the last request never got a reply'],
  },
  'a second reply is a note': {
    project: withBug(IDS, 'reply-twice'),
    has: ['note', 'load', 'scenario.workload', 'Each was equal to the first reply'],
  },
  'a second reply with another result is open': {
    project: withBug(IDS, 'two-results'),
    has: ['open', 'check', 'scenario.workload', 'two different results'],
  },
  'so is a second reply with another value, if no write was in progress': {
    project: withScenario(withBug(REGISTER, 'two-results'), { workload: { clients: 1, operations: 20 } }),
    has: ['open', 'check', 'scenario.workload', 'two different results'],
  },
  'a second reply to a read of a set may be newer': {
    project: withSteps(
      withBug(SET, 'two-results'),
      ...[{ add: { element: 1 } }, 'read'].map((one) => ({ client: 'c1', at: 'n1', do: one })),
    ),
    has: ['note', 'load', 'scenario.steps', 'after a timeout or another reply'],
  },
  'an exit together with the last reply fails': {
    project: withBug(SET, 'exit-last'),
    has: ['violated', 'check', 'scenario.system', 'protocol/died'],
  },
  'listing "assert" under events does not hide a false one': {
    project: withSystem(withBug(IDS, 'assert'), { events: ['assert'] }),
    has: ['open', 'reported-events', 'scenario.system', 'lists that kind'],
  },
  'a rule does not silently replace the inherited checks': {
    project: extendIds(),
    has: ['open', 'property', 'system.checks[0]', 'Add "default"'],
    healthy: extendIds('protocol'),
  },
  'a rule that counts through a helper is open': {
    project: createShop('return shortage(result)', 'const shortage = ({ left }) => Math.max(0, -left);'),
    has: ['open', 'named-check', 'system.checks[0]', 'cannot fail'],
    healthy: createShop('return verify(result)', 'function verify({ left }) { assert(left < 9); return left; }'),
  },
  'a system file whose node never runs is a note': {
    project: { system: { name: 'own-bank', extends: 'bank' }, scenario: { workload: { operations: 30 } } },
    has: ['note', 'workload', 'scenario.system', 'your node was not tested'],
  },
};

test.each(Object.entries(CASES))('%s', (_, verdictCase) => expectVerdictCase(verdictCase));

const KEY = { key: { const: 1 } };
const ASSERTING = 'export function inRange({ result }) { assert(result.left < 9); }';

test.each<[string, Project]>([
  [
    'a kept failure that gives another check nothing to examine',
    withScenario(withSteps(withBug(IDS, 'true-assert'), { client: 'c1', at: 'n1', do: 'generate' }), {
      kept: { rule: 'invariants/assert', nearby: 1 },
    }),
  ],
  ['IDs of 64 bits', withBug(IDS, 'long-ids')],
  [
    'an operation for IDs with an argument "message"',
    withSystem(IDS, { operations: { generate: { args: { message: 1 } } } }),
  ],
  ['an exported helper that a rule uses', createShop('inRange({ result })', ASSERTING)],
  [
    'a set with keys that lags',
    withSystem(withBug(SET, 'lag'), {
      operations: { add: { args: { ...KEY, element: 'unique' } }, read: { weight: 0, args: { key: { int: [1, 1] } } } },
    }),
  ],
])('%s passes', async (_, project) => expect(await runProject(project)).toMatchObject({ code: 0 }));

test('a rule that is exported as a plain function leaves the run undecided', () =>
  inProject(createShop('assert(result.sold)', ASSERTING), async ({ paths: { scenario } }) =>
    expect(await runCli(['run', scenario, '--sim'])).toMatchObject({
      code: 3,
      out: expect.stringContaining('"inRange"'),
    }),
  ));

test('a request that waits for a delayed message is not accused after the fault has ended', async () => {
  const system = join(PACKAGE_ROOT, 'examples/lock-service/lock.yaml');
  const workload = { clients: 3, duration: '40s', think: '400ms' };
  const { obligations } = await runProject({
    scenario: { system, workload, faults: [{ at: '1s', for: '1s', delay: '15s' }] },
  });
  expect(obligations).toContainEqual(expect.objectContaining({ what: 'the check progress passes', state: 'met' }));
});

test('a restarted node may count msg_id from 1 again', async () => {
  const workload = { clients: 3, operations: 60, think: '50ms', calm: 'all' };
  const { obligations } = await runProject({
    scenario: {
      system: 'branch-bank',
      seed: 207,
      nodes: { count: 3 },
      workload,
      faults: [{ at: '100ms', crash: 'n3' }],
    },
  });
  expect(obligations).toContainEqual(expect.objectContaining({ what: 'the check protocol passes', state: 'met' }));
});

const call = (f: string, argument: unknown, result = argument, type = ':ok') =>
  `{:process 0 :type :invoke :f :${f} :value ${argument}}\n{:process 0 :f :${f} :value ${result} :type ${type}}\n`;
const fail = (f: string, error: string) => call(f, 'nil', 'nil', `:fail :error :${error}`);
const QUEUE = call('enqueue', 1) + call('dequeue', 'nil', 1);
const WRITTEN = call('write', 1) + call('read', 'nil', 1);

test.each([
  [QUEUE + call('enqueue', 2) + fail('dequeue', 'empty'), 'unknown'],
  [QUEUE + fail('dequeue', 'empty') + call('enqueue', 2), 'pass'],
  [QUEUE + call('enqueue', 2) + fail('dequeue', 'timeout'), 'pass'],
  [QUEUE + call('enqueue', 2) + fail('dequeue', 'empty') + call('drain', 'nil', '[2]'), 'pass'],
  [WRITTEN + fail('read', 'not-found'), 'unknown'],
  [WRITTEN + fail('read', 'empty-reply'), 'pass'],
  [fail('read', 'not-found') + WRITTEN, 'pass'],
  [call('add', 1) + call('read', 'nil', '#{1}') + call('strong-read', 'nil', '#{}'), 'unknown'],
])('a log with a failed or skipped read (%#)', (log, verdict) =>
  inProject(SHOP, async ({ paths: { scenario } }) => {
    const path = join(dirname(scenario), 'log.edn');
    writeFileSync(path, log);
    expect(check(path).verdict).toBe(verdict);
  }),
);

test('a generated run leaves a misspelled field to the other runs of its search', async () => {
  const shop = createShop('assert(result.sold); assert(!(result.lefr < 0))');
  const { code, obligations } = await runProject(withScenario(shop, { generated: true }));
  expect(code).toBe(0);
  expect(obligations).toContainEqual(
    expect.objectContaining({ state: 'open', what: 'sales/each-sale-is-valid reaches an assertion' }),
  );
});
