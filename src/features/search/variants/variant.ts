import { findingIdOf, listFindingIds, selectsFinding } from '../../../../checkers/base/finding-id.js';
import type { Verdict, Violation } from '../../../../checkers/base/verdict.js';
import { faultImpactOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import type { History } from '../../../history/history.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import type { CheckOverrides } from '../../../run/check-run.js';
import { digestRun } from '../../../run/divergence.js';
import { checkInSimulation, EventLimitError } from '../../../run/simulate-in-memory.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withHostedNodes } from '../../simulators/lockstep/hosted/hosting.js';
import { simulateFromSnapshots } from '../../simulators/native/snapshot-runs.js';
import { type WeighedSchedule, weighSchedule } from '../kept/weigh-schedule.js';

/** A changed copy of a scenario to simulate: a candidate of the shrinker, or a nearby schedule of a kept failure. */
export interface Variant {
  scenario: Scenario;
  maxEvents: number;
  skipsSettling?: boolean;
  /** The real time for which the checkers may search. */
  checkMs?: number;
  /** Set for a nearby schedule. */
  overrides?: CheckOverrides;
  /** Asks for the evidence, if this rule is violated. */
  rule?: string;
  needsDigest?: boolean;
  /** Allows undated snapshots. The caller must then confirm a failure, and cannot rely on a pass. */
  allowsWrongDate?: boolean;
}

/** The result of a variant, as plain data. */
export interface VariantResult {
  /** `too-long` means more than `maxEvents` events. */
  end: 'complete' | 'broken' | 'too-long' | 'not-simulable';
  events: number;
  restarts: number;
  asExpected: boolean;
  /** Set for a nearby schedule. */
  weighed?: WeighedSchedule;
  /** Finding IDs. */
  violated: string[];
  hasCheckTimedOut?: boolean;
  digest?: string;
  evidence?: { violation: Violation; history: Uint8Array };
}

/** Returns the first violation of `rule`, given as checker/rule or as a finding ID. */
export function findRuleViolation(checks: readonly Verdict[], rule: string): Violation | undefined {
  const [checker] = rule.split('/');
  return checks
    .find((verdict) => verdict.checker === checker)
    ?.violations.find((violation) => selectsFinding(rule, findingIdOf(checker, violation)));
}

/** Simulates and checks a variant in this process. */
export function simulateVariant(variant: Variant): VariantResult {
  const { scenario, maxEvents, skipsSettling, checkMs = Infinity, overrides, rule } = variant;
  let deadline: number | undefined;
  let hasCheckTimedOut = false;
  function isOver(): boolean {
    // A search asks first when it has begun, so the simulation before it does not count.
    deadline ??= performance.now() + checkMs;
    hasCheckTimedOut = performance.now() > deadline;
    return hasCheckTimedOut;
  }
  const shortcuts = { skipsSettling, budget: checkMs === Infinity ? undefined : { isOver } };
  try {
    const { result: run } = simulateFromSnapshots(
      scenario,
      (snapshots) =>
        withHostedNodes(() => checkInSimulation(scenario, maxEvents, overrides, { ...shortcuts, snapshots })),
      { choice: variant.allowsWrongDate ? 'all' : 'dated' },
    );
    const violation = rule === undefined ? undefined : findRuleViolation(run.checks, rule);
    const incarnations = run.log!.processes.filter(({ role }) => role === 'node').length;
    return {
      // A run without settling is always aborted.
      end: run.broken === undefined || skipsSettling ? 'complete' : 'broken',
      events: run.log!.length,
      restarts: Math.max(0, incarnations - scenario.nodes.length),
      asExpected: run.asExpected,
      ...(overrides && { weighed: weighSchedule(run) }),
      violated: listFindingIds(run.checks),
      hasCheckTimedOut,
      ...(variant.needsDigest && { digest: digestRun(run.serialize()) }),
      ...(violation && { evidence: { violation, history: run.serialize() } }),
    };
  } catch (error) {
    // A variant can lead a user's node to code that cannot be simulated, which the original run never reached.
    if (!(error instanceof EventLimitError || error instanceof NotSimulableError)) throw error;
    const end = error instanceof EventLimitError ? 'too-long' : 'not-simulable';
    return { end, events: maxEvents, restarts: 0, asExpected: false, violated: [] };
  }
}

export function listFaultsHit(history: History): number[] {
  return faultImpactOf(history).faults.flatMap(({ fault, touched }) => (touched > 0 ? fault : []));
}
