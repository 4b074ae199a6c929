import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { findProxyBypass } from '../../../checkers/core/member-output.js';
import { createScenarioDriver, type ScenarioDriver } from '../../engine/run/drivers/scenario-driver.js';
import { runScenario, type ScenarioRunOptions } from '../../engine/run/run.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import type { TracedRun } from '../../engine/service/observe/trace-steps.js';
import type { DerivedSuite, ScriptTracer } from '../../engine/service/suite/suite.js';
import { maskReportText } from '../../history/output-masking.js';
import { listFixedLoopbackPorts } from '../../runtime/members/cluster-layout.js';
import type { NetworkTap } from '../../runtime/network/streams/tap.js';
import { truncateText } from '../../support/format-text.js';

const MAX_PROBLEM_LENGTH = 700;

/** Returns how many runs of a service overlap in real time by default. They mostly wait, but each has its own servers. */
export function countRealTimeJobs({ members }: Scenario): number {
  return members?.parallel && listFixedLoopbackPorts(members).length === 0
    ? Math.min(8, 2 * availableParallelism())
    : 1;
}

/** Runs scripts on real members to see their traffic, up to `jobs` at a time. */
export function createRealTimeTracer(
  options: Pick<ScenarioRunOptions, 'host' | 'out'> & { signal: AbortSignal },
  jobs: number,
  onStart: (scenario: Scenario) => void,
  onNotice: (text: string) => void,
): { trace: ScriptTracer; explain(suite: DerivedSuite): DerivedSuite } {
  const waiting: (() => void)[] = [];
  let [running, limit] = [0, jobs];
  let problem: string | undefined;
  let hasBypass = false;

  /** Returns the reason if the run did not finish. */
  async function traceOne(scenario: Scenario): Promise<TracedRun | string | undefined> {
    if (problem !== undefined || options.signal.aborted) return undefined;
    onStart(scenario);
    const connections = new Map<string, [string, string]>();
    const tap: NetworkTap = ({ content, from, to }) =>
      content.kind === 'connect' && connections.set(`${from} ${to}`, [from, to]);
    const over = new AbortController();
    const steps = createScenarioDriver(scenario);
    // The final reads of a faulty service would use up the patience.
    const driver: ScenarioDriver = { ...steps, start: (context) => steps.start(context, () => over.abort()) };
    const signal = AbortSignal.any([options.signal, over.signal]);
    const { log, traffic, history, broken, verdict } = await runScenario(
      scenario,
      { ...options, signal, tap, keepsTraffic: true },
      { driver },
    );
    if (!over.signal.aborted || log === undefined) return broken ?? verdict.because;
    const bypass = findProxyBypass(log);
    if (bypass !== undefined) {
      // Connections are only sampled, so another try could miss the bypass.
      [problem, hasBypass] = [bypass, true];
      return undefined;
    }
    rmSync(dirname(history!), { recursive: true });
    return { log, traffic, connections: [...connections.values()] };
  }

  async function trace(scenario: Scenario, earlierProblem?: string): ReturnType<ScriptTracer> {
    while (running >= limit) await new Promise<void>((resolve) => waiting.push(resolve));
    const isAlone = limit === 1;
    running++;
    const traced = await traceOne(scenario).finally(() => running--);
    if (typeof traced === 'string') {
      // Members that start at once on a busy machine may run into their own timeouts, so they get another try alone.
      limit = 1;
      if (isAlone) problem ??= earlierProblem ?? traced;
    }
    for (const resume of waiting.splice(0)) resume();
    return typeof traced === 'string' ? trace(scenario, traced) : traced;
  }

  return {
    async trace(scenario, { isOptional } = { isOptional: false }) {
      const traced = await (isOptional ? traceOne(scenario) : trace(scenario));
      return typeof traced === 'string' ? undefined : traced;
    },
    explain(suite) {
      if (problem === undefined) return suite;
      if (!options.signal.aborted)
        onNotice(
          `Note: a run that looks for the steps did not finish: ${truncateText(maskReportText(problem).replace(/\s+/g, ' '), MAX_PROBLEM_LENGTH)}`,
        );
      const why =
        'a run through proxies did not finish, as noted above. There, only placeholders and exported variables lead to a member (docs/real-time.md).';
      // Rules can still check a system that runs only in namespaces.
      if (hasBypass || suite.isTraced || suite.comparison === 'alone' || suite.comparison === 'added')
        return { ...suite, whyUnknown: why, hasUnknownSteps: true };
      return {
        ...suite,
        whyUnknown: undefined,
        hasUnknownSteps: false,
        omissions: [...suite.omissions, `The traffic: ${why}`],
      };
    },
  };
}
