import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import {
  type Checker,
  checkByMethods,
  type Findings,
  livenessRules,
  type Method,
  safetyRules,
} from '../base/checker.js';
import { blameSystemFile, unsupportedFindings } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { checkClientHolds } from './client-holds.js';
import { checkLeases } from './leases.js';
import { checkLocks } from './locks.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'the replies to clients that acquire and release a lock',
    applies: ({ header: { spec } }) => spec.mutualExclusion !== undefined && spec.mutualExclusion.enter === undefined,
    check: checkClientHolds,
  },
  {
    evidence: 'the times at which nodes enter and leave under a lease',
    applies: ({ header }) => header.spec.mutualExclusion?.lease !== undefined,
    check: (history) => checkUnlessSwapped(history, checkLeases),
  },
  {
    evidence: 'the causal order in which nodes enter and leave under a lock',
    applies: ({ header }) => header.spec.mutualExclusion !== undefined,
    check: (history) => suggestLease(history, checkUnlessSwapped(history, checkLocks)),
  },
];

/** Checks that critical sections do not overlap: in causal order for a lock, and in recorded time for a lease. capacity.ts has the exceptions. */
export const mutualExclusion: Checker = {
  name: 'mutual-exclusion',
  says: 'two nodes are never in the critical section at once',
  rules: {
    ...safetyRules({
      overlap: 'in causal order, a node enters the critical section only after every earlier holder has left it',
      'physical-overlap': 'in recorded order, no node enters the critical section while another node is inside',
      'request-order': 'requests are granted in (clock, node) order',
      'stale-reply': 'a node enters only after receiving a message newer than its request from every other node',
      'request-enter-leave': 'for each request, a node reports request, enter and leave once each, in that order',
      outside: 'guarded work happens only inside the critical section',
      token: 'fencing tokens grow from holder to holder, and a resource accepts none that is lower than an earlier one',
    }),
    ...livenessRules({
      stuck: 'once the system settles, no live node is still waiting for or inside the critical section',
    }),
  },
  needs: { entered: 'a node that reports entering the critical section' },
  methods: METHODS,
  check: checkByMethods(METHODS, explainMissingEvents),
};

function explainMissingEvents({ header }: History): Findings {
  const why = `the spec of ${header.spec.name} does not say which events enter and leave the critical section`;
  return unsupportedFindings(mutualExclusion, why);
}

type SectionCheck = (history: History, spec: MutualExclusionSpec, ruleNames: readonly string[]) => Findings;

/** Runs a check, and blames the system file instead if the violations come from two exchanged events. */
function checkUnlessSwapped(history: History, checkSections: SectionCheck): Findings {
  const spec = history.header.spec.mutualExclusion!;
  const checkWith = (one: MutualExclusionSpec) => checkSections(history, one, Object.keys(mutualExclusion.rules));
  const findings = checkWith(spec);
  const mistake = findings.violations.length > 0 && findSwappedEvents(history, spec, checkWith);
  return mistake ? blameSystemFile(mutualExclusion, mistake) : findings;
}

/** If every node begins by leaving, the system file may have exchanged the two events. */
function findSwappedEvents(
  history: History,
  spec: MutualExclusionSpec,
  checkWith: (spec: MutualExclusionSpec) => Findings,
) {
  const place = history.header.spec.definedAt?.mutualExclusion;
  const { enter, leave } = spec;
  if (place === undefined || enter === undefined || leave === undefined) return undefined;
  const [enters, leaves] = [enter, leave].map((kind) => rowsOfKind(history, 'node', kind));
  const firstLeaves = new Map([...leaves].reverse().map((row) => [history.process[row], row]));
  const followsLeave = (row: number) => (firstLeaves.get(history.process[row]) ?? row) < row;
  if (enters.length === 0 || !enters.every(followsLeave)) return undefined;
  if (checkWith({ ...spec, enter: leave, leave: enter }).violations.length > 0) return undefined;
  return `${place}: every node reports "${leave}" before "${enter}". If "${leave}" begins a critical section, the history has no violation. In that case, exchange mutualExclusion.enter and mutualExclusion.leave`;
}

/** The rules that a correct lease violates if it is checked as a lock. */
const RULES_OF_LOCKS = ['overlap', 'stuck'];

/** Only the user knows whether the system relies on time, so the violations stand. */
function suggestLease(history: History, findings: Findings): Findings {
  const spec = history.header.spec.mutualExclusion!;
  const { violations } = findings;
  const isOwn = history.header.spec.definedAt?.mutualExclusion !== undefined && spec.order === undefined;
  if (!isOwn || violations.length === 0 || !violations.every(({ rule }) => RULES_OF_LOCKS.includes(rule)))
    return findings;
  if (checkLeases(history, { ...spec, lease: true }).violations.length > 0) return findings;
  const advice = 'If this is a lease or a leadership, which ends by time, add "lease: true" to mutualExclusion.';
  return { ...findings, violations: violations.map((one) => ({ ...one, summary: `${one.summary} ${advice}` })) };
}
