import { skipConfirmations } from '../../../support/run/skip-confirmations.js';
import { expectVerdictCase, testCluster, type VerdictCase } from '../../../support/verdicts/expect-result.js';
import { type Project, withBug, withScenario, withSystem } from '../../../support/verdicts/project.js';
import {
  createPrintingCluster,
  ID_CLUSTER,
  LOCK_CLUSTER,
  withPrintedLines,
} from '../../../support/verdicts/projects.js';

skipConfirmations();

const HEALTH: Project = {
  system: { ...ID_CLUSTER.system, checks: ['./health.mjs'], finalRead: 'status', limits: { patience: '10s' } },
  scenario: { workload: { clients: 2, duration: '3s', think: '100ms', calm: 'all' } },
  rules: {
    'health.mjs':
      'export default { eventually: { healthy: (reads) => assert(reads.every(({ result }) => result.healthy)) } };',
  },
};
const CLOCKS = createPrintingCluster(
  {
    send: String.raw`sent (?<type>\w+) to (?<to>n\d) at (?<clock>\d+)`,
    recv: String.raw`got (?<type>\w+) from (?<from>n\d) now (?<clock>\d+)`,
  },
  { lamportClock: { ticks: [] }, checks: ['lamport-clock'] },
);

const withFault = (fault: object) => withScenario(ID_CLUSTER, { faults: [{ at: '500ms', ...fault }] });
const REPLACEMENT = withFault({ for: '500ms', replace: 'n2' });
const UPGRADE = withSystem(withFault({ upgrade: 'n2' }), {
  members: { ...Object(ID_CLUSTER.system).members, stopSignal: 'SIGTERM' },
});

function replyWithClocks(sent: number, received: number): Project {
  return withPrintedLines(
    CLOCKS,
    ['n1', 'sent PING to n2 at 5'],
    ['n2', 'got PING from n1 now 6'],
    ['n2', `sent PONG to n1 at ${sent}`],
    ['n1', `got PONG from n2 now ${received}`],
  );
}

const CASES: Record<string, VerdictCase> = {
  'a member that returns only errors is open': {
    project: withBug(HEALTH, 'errors'),
    has: ['open', 'serving', 'system.members', 'n2'],
    healthy: HEALTH,
  },
  'a replacement does not excuse a crash of the new member': {
    project: withBug(REPLACEMENT, 'abort-on-join'),
    has: ['open', 'member-exit', 'scenario.faults', 'SIGABRT'],
    healthy: REPLACEMENT,
  },
  'an upgrade does not excuse a crash on the stop signal': {
    project: withBug(UPGRADE, 'abort-on-stop'),
    has: ['violated', 'check', 'scenario.system', 'protocol/died'],
    healthy: UPGRADE,
  },
  'an exception on the stop signal is a note': {
    project: withBug(UPGRADE, 'raise-on-stop'),
    has: ['note', 'reported-events', 'scenario.system', 'FileNotFoundError'],
  },
  'a false assertion that is printed instead of reported is open': {
    project: withPrintedLines(ID_CLUSTER, ['n1', '{"kind": "assert", "name": "sorted", "ok": false}']),
    has: ['open', 'reported-events', 'scenario.system', 'printed a false assertion'],
  },
  'faults that hit nothing do not excuse a silent member': {
    project: withScenario(withBug(ID_CLUSTER, 'silent'), {
      network: { delay: '1ms', loss: 0.001 },
      faults: [
        { at: '0ms', delay: '1ms', optional: true },
        { at: '1000s', reorder: 0.5, optional: true },
      ],
    }),
    has: ['open', 'serving', 'system.members', 'n2'],
  },
  'an action that fails is open': {
    project: withFault({ action: 'backup' }),
    has: ['open', 'action', 'scenario.faults[0]', 'the backup is corrupt'],
    healthy: withFault({ action: 'compact' }),
  },
  'a declared section is checked although its check is not listed': {
    project: withBug(LOCK_CLUSTER, 'no-lock'),
    has: ['violated', 'check', 'system.mutualExclusion', 'mutual-exclusion/'],
    healthy: withScenario(withBug(LOCK_CLUSTER, 'no-lock'), {
      workload: { clients: 1, operations: 10, think: '100ms', route: 'any' },
    }),
  },
  'critical sections that are too short to be ordered are open': {
    project: withBug(LOCK_CLUSTER, 'brief-lock'),
    has: ['open', 'property', 'system.mutualExclusion', 'at the same instant'],
  },
  'the assumption behind a send with an old clock is named': {
    project: replyWithClocks(1, 6),
    has: ['note', 'rule', 'system.checks[0]', 'earlier'],
    healthy: replyWithClocks(7, 8),
  },
};

for (const [name, one] of Object.entries(CASES)) testCluster(name, () => expectVerdictCase(one));
