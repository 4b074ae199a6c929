import { decide } from '../../../../checkers/base/obligation.js';
import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { executeRuns, type FinishedRun } from '../../../app/run/execute-runs.js';
import type { RunHooks } from '../../../app/run/performer.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { rerunArguments } from '../../../app/run/run-one.js';
import { createScenarioOverride } from '../../../app/run/scenario-overrides.js';
import type { History } from '../../../history/history.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { Report } from '../../../report/report.js';
import { systemReference } from '../../../run/open-system.js';
import { violateExpectation } from '../../../run/scenario-obligations.js';
import { findUnsupportedFeature } from '../../../run/unsupported-features.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import { hasStallableNodes } from '../../simulators/stalls/plan.js';
import { withoutStalls } from '../../simulators/stalls/section.js';
import { BENCHMARK_OPTIONS } from '../options.js';
import type { BenchmarkFigures } from '../report/figures.js';
import { flattenBenchmarkFigures } from '../report/render.js';
import { computeBenchmarkFigures } from '../report/statistics.js';
import { buildBenchScenario } from './build-scenario.js';
import { type BenchGates, findUnmetGates, parseGateFlags } from './gates.js';
import { createBenchProgress, findBottlenecks, findMachineLag, type LoadSample, sampleLoad } from './monitor.js';

/** A benchmark that has been validated and can be run. */
export interface Benchmark {
  /** The system as the user named it. */
  system: string;
  /** The scenario before the request's overrides. */
  scenario: Scenario;
  gates: BenchGates;
  warmupNs: number;
  /** Returns the scenario that will run, as the text of a file in `folder`. */
  toYaml(folder: string): string;
}

export interface BenchmarkRun extends Pick<FinishedRun, 'report' | 'code' | 'errorText'> {
  history: History | undefined;
  /** Undefined if the nodes got no load. */
  figures: BenchmarkFigures | undefined;
}

/** Builds the scenario and the gates that a request describes. Throws UsageError. */
export function describeBenchmark(system: string, request: RunRequest): Benchmark {
  const scenario = buildBenchScenario(system, request);
  const source = createScenarioOverride(request)(scenario).source as { workload: { rate?: number; warmup?: string } };
  return {
    system,
    scenario,
    gates: parseGateFlags(request, source.workload.rate),
    warmupNs: parseDuration(source.workload.warmup) ?? 0,
    toYaml: (folder) =>
      formatScenarioYaml({ ...source, system: systemReference(scenario.definition, folder) }, [
        'Saved by touchstone bench.',
      ]),
  };
}

/** Runs a benchmark. Returns undefined if it is interrupted before it starts. Throws UsageError. */
export async function runBenchmark(
  { system, scenario, gates, warmupNs }: Benchmark,
  request: RunRequest,
  context: AppContext,
): Promise<BenchmarkRun | undefined> {
  const [plan] = planRuns([scenario], request, context);
  // Stalls would add to the latencies.
  const planned = hasStallableNodes(plan.scenario) ? { ...plan, scenario: withoutStalls(plan.scenario) } : plan;
  const source = [system, ...formatOptions(request.flags, BENCHMARK_OPTIONS)];
  const again = ['bench', ...rerunArguments(planned, request, source).slice(1)];
  const { hooks, figures } = observeBenchmark(gates, warmupNs, again);
  let result: BenchmarkRun | undefined;
  const onRun = (run: FinishedRun): void => {
    // The scenario has no file that an annotation could point to.
    const { file: _, ...report } = { ...run.report, again };
    result = { ...run, report, history: run.loadHistory(), figures: figures() };
  };
  await executeRuns([planned], 1, request, context, { onRun, hooks });
  return result;
}

/** The time between progress lines when standard error is not a terminal. */
const LOG_INTERVAL_MS = 5000;

/** Follows a run to show its progress, and adds the figures, gates and warnings to its report. */
function observeBenchmark(gates: BenchGates, warmupNs: number, again: readonly string[]) {
  const describe = createBenchProgress();
  let figures: BenchmarkFigures | undefined;
  let origin: number | undefined;
  let load: [first: LoadSample, last: LoadSample] | undefined;
  const hooks: RunHooks = {
    logIntervalMs: LOG_INTERVAL_MS,
    describeProgress(progress) {
      if (progress.phase !== 'working') return undefined;
      origin ??= progress.time;
      if (progress.time - origin >= warmupNs) {
        const sample = sampleLoad();
        load = [load?.[0] ?? sample, sample];
      }
      return describe(progress);
    },
    amendReport(report, { log, host, broken }): Report {
      // Nodes that cannot migrate got no load. The verdict says so.
      if (log === undefined || findUnsupportedFeature(log) !== undefined) return { ...report, again };
      figures = computeBenchmarkFigures(log);
      // The figures of an aborted run say nothing about the nodes' speed.
      const unmet = broken === undefined ? findUnmetGates(gates, figures, log) : [];
      // Virtual times do not depend on the machine's load.
      const bottlenecks = host === 'sim' || load === undefined ? [] : findBottlenecks(...load);
      const obligations = [...(report.obligations ?? []), ...unmet.map(violateExpectation)];
      return {
        ...report,
        again,
        obligations,
        asExpected: decide(obligations).verdict === 'pass',
        unmet: [...report.unmet, ...unmet],
        remarks: [...(report.remarks ?? []), ...bottlenecks, ...findMachineLag(log)],
        sections: [
          ...(report.sections ?? []),
          // A benchmark prints its throughput among its figures.
          { name: 'benchmark', columns: flattenBenchmarkFigures(figures), omits: ['throughput'] },
        ],
      };
    },
  };
  return { hooks, figures: () => figures };
}
