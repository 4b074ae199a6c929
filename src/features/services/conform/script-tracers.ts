/**
 * The ways to record a trace: a run without faults from whose traffic the steps of an operation are read. A script is the scenario of
 * such a run, for example "book a room, then cancel it". The simulator sees all traffic. In real time, it must pass through proxies.
 */

import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { findProxyBypass } from '../../../../checkers/evidence/members/member-output.js';
import { maskReportText } from '../../../history/output-masking.js';
import { createScenarioDriver, type ScenarioDriver } from '../../../run/drivers/scenario-driver.js';
import { runScenario } from '../../../run/run.js';
import type { ScenarioRunOptions } from '../../../run/run-options.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { truncateText } from '../../../support/text/format-text.js';
import type { MemberTestbedOptions } from '../../clusters/testbed/traffic-evidence.js';
import { allowSnapshots } from '../../simulators/native/snapshot-runs.js';
import { createConnectionLog } from '../../simulators/network/tap.js';
import type { InterruptibleOptions } from '../../simulators/record-interruptibly.js';
import { recordInterruptibly } from '../../simulators/record-interruptibly.js';
import type { TracedRun, TraceSettings } from '../model/traced-run.js';
import type { DerivedSuite, ScriptTracer } from '../suite/suite.js';

/** Returns the reason if the script did not finish. */
export type TraceAttempt = (scenario: Scenario, settings?: TraceSettings) => Promise<TracedRun | string>;

type TraceOptions = Pick<ScenarioRunOptions, 'host' | 'out'> & { signal: AbortSignal };

const MAX_PROBLEM_LENGTH = 700;
/** The steps of the simulator after which a trace is cut. */
const MAX_TRACE_STEPS = 200_000;

/** Gives each script a run of its own. */
export function traceInOwnRuns(
  options: TraceOptions,
  onInterrupted: InterruptibleOptions['onInterrupted'],
): TraceAttempt {
  if (options.host.kind !== 'sim') return (scenario) => traceRealRun(scenario, options);
  return async (scenario) => {
    const recording = await recordInterruptibly(options.signal, scenario, Infinity, {
      capturesTraffic: true,
      skipsSettling: true,
      cutAt: { steps: MAX_TRACE_STEPS },
      snapshots: allowSnapshots(scenario, 'dated'),
      onInterrupted,
    });
    return recording?.stepRows?.length === scenario.steps!.length ? recording : 'it ended early';
  };
}

async function traceRealRun(scenario: Scenario, options: TraceOptions): ReturnType<TraceAttempt> {
  const connections = createConnectionLog();
  const stepsDone = new AbortController();
  const steps = createScenarioDriver(scenario);
  // The run ends after the script's last step. Its final reads are not needed, and a faulty service would make them wait for long.
  const driver: ScenarioDriver = { ...steps, start: (context) => steps.start(context, () => stepsDone.abort()) };
  const signal = AbortSignal.any([options.signal, stepsDone.signal]);
  const watching: MemberTestbedOptions = { tap: connections.tap, keepsTraffic: true };
  const { log, traffic, history, broken, verdict } = await runScenario(
    scenario,
    { ...options, signal, ...watching },
    { driver },
  );
  if (!stepsDone.signal.aborted || log === undefined) return broken ?? verdict.because;
  // The history is kept only as evidence that a member has connected past the proxies.
  if (findProxyBypass(log) === undefined) rmSync(dirname(history!), { recursive: true });
  return { log, traffic, connections: connections.list() };
}

/**
 * Runs up to `jobs` scripts at a time on real members. A script that fails is tried again alone. If it fails again, or a member
 * connects past the proxies, no further script runs. `explain` then adds the reason to the suite.
 */
export function createRealTimeTracer(
  attempt: TraceAttempt,
  jobs: number,
  signal: AbortSignal,
  onNotice: (text: string) => void,
): { trace: ScriptTracer; explain(suite: DerivedSuite): DerivedSuite } {
  const waiting: (() => void)[] = [];
  let running = 0;
  let limit = jobs;
  let problem: string | undefined;
  let hasBypass = false;

  async function traceOne(scenario: Scenario, settings: TraceSettings): Promise<TracedRun | string | undefined> {
    if (problem !== undefined || signal.aborted) return undefined;
    const traced = await attempt(scenario, settings);
    const bypass = typeof traced === 'string' ? undefined : findProxyBypass(traced.log);
    if (bypass === undefined) return traced;
    // There is no second try: the members' connections are only sampled, so it could miss the bypass and seem to succeed.
    problem = bypass;
    hasBypass = true;
    return undefined;
  }

  async function trace(scenario: Scenario, settings: TraceSettings, earlierProblem?: string): ReturnType<ScriptTracer> {
    while (running >= limit) await new Promise<void>((resolve) => waiting.push(resolve));
    const isAlone = limit === 1;
    running++;
    const traced = await traceOne(scenario, settings).finally(() => running--);
    if (typeof traced === 'string') {
      // Members that start at once on a busy machine may run into their own timeouts, so they get another try alone.
      limit = 1;
      if (isAlone) problem ??= earlierProblem ?? traced;
    }
    for (const resume of waiting.splice(0)) resume();
    return typeof traced === 'string' ? trace(scenario, settings, traced) : traced;
  }

  return {
    async trace(scenario, settings = {}) {
      const traced = await (settings.isOptional ? traceOne : trace)(scenario, settings);
      return typeof traced === 'string' ? undefined : traced;
    },
    explain(suite) {
      if (problem === undefined) return suite;
      if (!signal.aborted)
        onNotice(
          `Note: a run that looks for the steps did not finish: ${truncateText(maskReportText(problem).replace(/\s+/g, ' '), MAX_PROBLEM_LENGTH)}`,
        );
      const why =
        'a run through proxies did not finish, as noted above. There, only placeholders and exported variables lead to a member (docs/real-time.md).';
      const hasComparison = suite.comparison === 'alone' || suite.comparison === 'added';
      if (hasBypass || suite.isTraced || hasComparison) return { ...suite, whyUnknown: why };
      // Some systems run only in network namespaces, and never through proxies. Their rules can still pass without the steps.
      return {
        ...suite,
        whyUnknown: undefined,
        omissions: [...suite.omissions, `The traffic: ${why}`],
      };
    },
  };
}
