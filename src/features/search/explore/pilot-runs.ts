import { listFindingIds } from '../../../../checkers/base/finding-id.js';
import {
  checkRecording,
  type Recording,
  type RecordingOptions,
  recordInSimulation,
} from '../../../run/simulate-in-memory.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { beginActivity, withActivity } from '../../../support/activity.js';
import { withHostedNodes } from '../../simulators/lockstep/hosted/hosting.js';
import { allowSnapshots } from '../../simulators/native/snapshot-runs.js';
import type { InterruptibleOptions } from '../../simulators/record-interruptibly.js';
import { recordInterruptibly } from '../../simulators/record-interruptibly.js';
import { listedStallsOf } from '../../simulators/stalls/section.js';
import { deriveScenario } from '../generate/setups.js';

/** What a pilot run has shown. */
export interface PilotObservation extends Recording {
  /** The delay of each timer that a node set, in ms. */
  timers: number[];
}

/** Simulates the pilot runs of one search, and remembers them. */
export interface PilotRuns {
  /**
   * Runs a scenario without its checks, unless it has run before. With `maxSteps`, the run ends with its workload, or else is
   * cut after that many steps. Real time cannot be the limit, because a seed must generate the same scenario on every machine.
   * Throws NotSimulableError.
   */
  observe(scenario: Scenario, maxSteps?: number): PilotObservation;
  /** Like `observe`, but never hosted. Returns undefined once the signal of these runs is aborted. */
  observeInterruptibly(scenario: Scenario, maxSteps?: number): Promise<PilotObservation | undefined>;
  /** Checks the runs that had `maxSteps`. Returns the first with each set of findings, as a scenario that runs to its end. */
  listViolations(pilot: Scenario): PilotViolation[];
}

export interface PilotViolation {
  scenario: Scenario;
  rules: string[];
}

export const PILOT_LABEL = 'pilot runs';

export function createPilotRuns(
  signal?: AbortSignal,
  onInterrupted?: InterruptibleOptions['onInterrupted'],
): PilotRuns {
  const runs = new Map<string, { scenario: Scenario; isPartial: boolean; observation: PilotObservation }>();
  const keyOf = (scenario: Scenario, maxSteps?: number) =>
    JSON.stringify([scenario.source, scenario.seed, listedStallsOf(scenario), maxSteps]);
  const describeNextRun = () => `run ${runs.size + 1}, which measures the system before the first seed`;
  return {
    observe(scenario, maxSteps) {
      const key = keyOf(scenario, maxSteps);
      if (!runs.has(key)) {
        const observation = withActivity(PILOT_LABEL, describeNextRun(), () =>
          withHostedNodes(() => record(scenario, maxSteps)),
        );
        runs.set(key, { scenario, isPartial: maxSteps !== undefined, observation });
      }
      return runs.get(key)!.observation;
    },
    async observeInterruptibly(scenario, maxSteps) {
      const key = keyOf(scenario, maxSteps);
      if (!runs.has(key)) {
        const { options, timers } = planRecording(scenario, maxSteps);
        const end = beginActivity({ label: PILOT_LABEL, text: describeNextRun() });
        const run = await recordInterruptibly(signal, scenario, Infinity, { ...options, onInterrupted }).finally(end);
        if (run !== undefined)
          runs.set(key, { scenario, isPartial: maxSteps !== undefined, observation: { ...run, timers } });
      }
      return runs.get(key)?.observation;
    },
    listViolations(pilot) {
      const violations: PilotViolation[] = [];
      for (const { scenario, isPartial, observation } of runs.values()) {
        if (!isPartial || observation.hung) continue;
        // These runs wait too briefly to show that a system makes no progress.
        const checks = checkRecording(scenario, observation).checks.filter(({ checker }) => checker !== 'progress');
        const rules = listFindingIds(checks);
        const isRepeat = violations.some((earlier) => String(earlier.rules) === String(rules));
        if (rules.length > 0 && !isRepeat) violations.push({ scenario: withPatienceOfPilot(scenario, pilot), rules });
      }
      return violations;
    },
  };
}

function record(scenario: Scenario, maxSteps: number | undefined): PilotObservation {
  const { options, timers } = planRecording(scenario, maxSteps);
  return { ...recordInSimulation(scenario, Infinity, options), timers };
}

/** A run with these options fills `timers`. */
function planRecording(scenario: Scenario, maxSteps: number | undefined) {
  const timers: number[] = [];
  const options: RecordingOptions = {
    ...(maxSteps !== undefined && { skipsSettling: true, cutAt: { steps: maxSteps } }),
    capturesTraffic: scenario.faults.length === 0,
    snapshots: allowSnapshots(scenario, 'dated'),
    onTimer: (ns) => timers.push(ns / 1e6),
  };
  return { options, timers };
}

/** Keeps the short timeouts of a measuring run from being held against the system. */
function withPatienceOfPilot(scenario: Scenario, pilot: Scenario): Scenario {
  type Fields = { checks?: unknown; limits?: { patience?: string } };
  const own = scenario.source as Fields;
  const { checks, limits } = pilot.source as Fields;
  return deriveScenario(pilot, scenario.nodes.length, {
    checks,
    ...own,
    seed: scenario.seed,
    limits: { patience: limits?.patience, ...own.limits },
    ...(listedStallsOf(scenario)?.length === 0 && { stalls: 'off' }),
  });
}
