import type { ObligationKind } from '../../../checkers/base/obligation.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';
import { testCluster } from '../../support/verdicts/expect-result.js';
import { inProject, type Project, withBug, withScenario, withSystem } from '../../support/verdicts/project.js';
import { BANK, createShop, ID_CLUSTER, REGISTER, SET, SHOP, withSteps } from '../../support/verdicts/projects.js';

skipConfirmations();

const ADD = { client: 'c1', at: 'n1', do: { add: { element: 1 } } };
const GIVING_UP = withScenario(withBug(REGISTER, 'give-up'), { workload: { operations: 100, think: '100ms' } });
const RESIGNING_LEADER = {
  config: { bug: 'resign', patienceMs: 100 },
  events: { lead: {}, resign: {} },
  roles: { leader: { gained: 'lead', lost: 'resign' } },
};
const UNREAD = withBug(SET, 'no-read');

/** For each kind, a project that leaves an obligation of that kind open. */
const LEFT_OPEN: Record<ObligationKind, Project> = {
  search: withBug(SET, 'no-add'),
  'final-reads': withScenario(SHOP, { nodes: { count: 2 } }),
  'named-check': withScenario(BANK, { checks: ['default', 'mutual-exclusion'] }),
  answers: withBug(SET, 'no-add'),
  effect: withBug(REGISTER, 'no-put'),
  property: createShop('return false'),
  check: withSystem(SET, { checks: ['set', 'invariants'] }),
  load: GIVING_UP,
  recovery: withScenario(GIVING_UP, { faults: [{ at: '200ms', for: '10ms', pause: 'n1' }] }),
  'final-state': UNREAD,
  safety: withSystem(REGISTER, { checks: ['protocol'] }),
  completion: withSteps(SET, ADD, { until: { message: 'gossip' } }),
  serving: withBug(ID_CLUSTER, 'errors'),
  snapshot: { scenario: { system: 'snapshot-bank', workload: { operations: 30 }, checks: ['money-conservation'] } },
  'member-exit': withScenario(withBug(ID_CLUSTER, 'abort-on-join'), {
    faults: [{ at: '1s', for: '1s', replace: 'n2' }],
  }),
  election: withScenario(withSystem(REGISTER, RESIGNING_LEADER), { workload: { think: '500ms' } }),
  'reported-events': withBug(REGISTER, 'asert'),
  action: withScenario(ID_CLUSTER, { faults: [{ at: '1s', action: 'backup' }] }),
  fault: withScenario(SET, { faults: [{ at: '60s', pause: 'n1' }] }),
  'fault-effect': withScenario(SET, { faults: [{ at: '0ms', 'slow-sync': 'n1' }] }),
  rule: createShop('if (!args.item) assert(result.left === 0)'),
  workload: withScenario(REGISTER, { workload: { mix: { put: 1, get: 1, cas: 0.00001 } } }),
  expectation: withScenario(UNREAD, { expect: { fail: ['protocol/died'] } }),
};

const NEVER_REQUIRED = ['workload', 'election'];

for (const [kind, project] of Object.entries(LEFT_OPEN)) {
  const required = !NEVER_REQUIRED.includes(kind);
  const testProject = project.system?.members ? testCluster : test;
  testProject(`an open obligation of the kind ${kind} ${required ? 'prevents a pass' : 'is a note'}`, async () => {
    const { code, obligations } = await inProject(project, ({ run, explore }) =>
      kind === 'search' ? explore(1, 2) : run(),
    );
    expect(obligations.filter(({ state }) => state !== 'met')).toContainEqual(
      expect.objectContaining({ kind, state: 'open', required }),
    );
    expect(code).toBe(required ? 3 : 0);
  });
}
