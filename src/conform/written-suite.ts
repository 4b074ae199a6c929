/** The core's suite: the scenarios that are written in files, one after the other. */

import { type AppContext, withSignal } from '../app/context.js';
import type { RunRequest } from '../app/options/run-request.js';
import { executeRuns } from '../app/run/execute-runs.js';
import { probeLanguageLinks, withNativeFallback } from '../app/run/launcher-fallback.js';
import type { TestedSuite } from './conclude-suite.js';
import { type PlannedSuite, planSuite, readSuiteFiles } from './plan-suite.js';
import { runSuite, type Schedule } from './run-suite.js';
import type { ConformanceTest, FollowUpResult, SuiteStages } from './suite.js';

const NO_FOLLOW_UP: FollowUpResult = {
  interrupted: false,
  hasKeptFile: false,
  nextStep: '',
  describeSmallest: () => undefined,
  format: () => [],
  toJson: () => ({}),
  toResultFields: () => ({}),
};

export function openWrittenSuite(test: ConformanceTest): SuiteStages {
  return {
    run: (request) => runWrittenSuite(test, request),
    search: async (tested) => tested,
    planFollowUp: () => ({ explainsFailure: false, perform: async () => NO_FOLLOW_UP }),
  };
}

function runWrittenSuite(test: ConformanceTest, given: RunRequest): Promise<TestedSuite> {
  const { system, context, quietContext, hooks, deadline } = test;
  const isOnWorkers = hooks.distribute !== undefined;
  return context.interruptible(async (signal) => {
    const { request, suite } = await planForSuitableSimulator(given, context, (request) =>
      planSuite(system, request, quietContext, { ...readSuiteFiles(system, request), isOnWorkers }),
    );
    const schedule: Schedule = {
      isUnordered: false,
      costs: suite.selected.map(() => 1),
      execute: (one) => executeRuns(one.planned, one.jobs, one.request, one.context, one.observer),
      finish: async () => [],
    };
    const options = { request, context: withSignal(quietContext, signal), signal, hooks, deadline };
    return { ...(await runSuite(suite, options, schedule)), request, suite, lacking: [], hasKeptFile: false };
  });
}

/** Plans a suite, and does so again for the next simulator if the first one refuses a program. Returns the request that has held. */
export function planForSuitableSimulator<Planned extends PlannedSuite>(
  given: RunRequest,
  context: AppContext,
  plan: (request: RunRequest) => Planned | Promise<Planned>,
): Promise<{ request: RunRequest; suite: Planned }> {
  return withNativeFallback(given, context, async (request) => {
    const suite = await plan(request);
    if (suite.plan.host === 'sim') probeLanguageLinks(suite.selected[0]!.scenario);
    return { request, suite };
  });
}
