import { dirname } from 'node:path';
import { type BenchGates, findUnmetGates, parseGateFlags } from '../../cli/bench/gates.js';
import { type CliConsole, layoutFor } from '../../cli/console.js';
import { parseRequirementFlags } from '../../cli/flags/requirement-flags.js';
import { ensureReportFilesWritable, writeReports } from '../../cli/output/report-files.js';
import { formatScenarioYaml } from '../../explore/shrink/yaml-writer.js';
import { computeNodeCounters } from '../../history/counters/node-counters.js';
import { formatNodeCounters } from '../../history/counters/table.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { parseDuration } from '../../node-api/duration.js';
import type { BenchmarkFigures } from '../../report/benchmark/figures.js';
import { flattenBenchmarkFigures, formatBenchmarkFigures } from '../../report/benchmark/render.js';
import { computeBenchmarkFigures } from '../../report/benchmark/statistics.js';
import { escapeTerminal, escapeXml } from '../../report/escape.js';
import { renderBenchmarkCharts } from '../../report/html/benchmark-charts.js';
import { renderCountersSection } from '../../report/html/counters-section.js';
import type { Report } from '../../report/report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { systemReference } from '../../run/open-system.js';
import { findUnsupportedFeature } from '../../run/unsupported-features.js';
import { EXIT } from '../exit-code.js';
import { createHtmlWriter } from '../reports/html-file.js';
import { createOutputDirectory, writeOutputFile } from '../reports/output-paths.js';
import { executeRuns, type FinishedRun } from '../run/execute-runs.js';
import { chooseHost, externalNodesOf } from '../run/host-choice.js';
import { ensureProgramsRunnable } from '../run/node-programs.js';
import { type RunHooks, rerunArguments } from '../run/run-one.js';
import { UsageError } from '../usage-error.js';
import { type BenchFlags, formatBenchFlags } from './bench-flags.js';
import { buildBenchScenario } from './build-scenario.js';
import { createBenchProgress, findBottlenecks, findStalls, type LoadSample, sampleLoad } from './monitor.js';

/** Builds and runs a benchmark, writes its reports and returns the exit code. */
export async function runBenchmark(system: string, flags: BenchFlags, console: CliConsole): Promise<number> {
  const scenario = buildBenchScenario(system, flags);
  const source = scenario.source as { workload: { rate?: number; warmup?: string } };
  const gates = parseGateFlags(flags, source.workload.rate);
  const yamlFor = (folder: string) =>
    formatScenarioYaml({ ...source, system: systemReference(scenario.definition, folder) }, []);
  if (flags.printScenario === true && flags.json === true)
    throw new UsageError('--print-scenario cannot be combined with --json, because both write to standard output.');
  if (flags.saveScenario !== undefined)
    writeOutputFile('--save-scenario', flags.saveScenario, yamlFor(dirname(flags.saveScenario)));
  if (flags.printScenario === true) {
    console.out(yamlFor('.'));
    return EXIT.asExpected;
  }

  const hostChoice = chooseHost(scenario, flags, console.env);
  ensureProgramsRunnable([scenario], externalNodesOf(hostChoice));
  ensureReportFilesWritable(flags);
  const htmlWriter = createHtmlWriter(flags, 1);
  await parseRequirementFlags(flags);
  createOutputDirectory(flags.out);

  const again = [
    'bench',
    ...rerunArguments(scenario, hostChoice, [system, ...formatBenchFlags(flags)], flags).slice(1),
  ];
  const observer = observeBenchmark(gates, parseDuration(source.workload.warmup) ?? 0, again);
  const stream = flags.json === true ? 'err' : 'out';
  const layout = layoutFor(console, stream);
  let code: number = EXIT.interrupted;
  const onRun = (run: FinishedRun): void => {
    // The scenario has no file that an annotation could point to.
    const { file: _, ...report } = { ...run.report, again };
    const [history, figures] = [run.loadHistory(), observer.figures()];
    const results = figures === undefined ? undefined : renderResults(figures, history!, layout.width);
    if (run.errorText !== undefined) console.err(run.errorText);
    else console[stream]((results?.terminal ?? '') + renderTerminalReport(report, history, layout));
    writeReports([report], flags, console, results?.markdown, results?.json);
    htmlWriter.add(report, (history?.length ?? 0) > MAX_TIMELINE_EVENTS ? undefined : history);
    htmlWriter.write({ summary: results?.html });
    code = run.code;
  };
  await executeRuns([{ scenario, hostChoice }], 1, flags, console, { onRun, hooks: observer.hooks });
  return code;
}

/** The HTML report of a longer history has no timeline, which would embed every event. */
const MAX_TIMELINE_EVENTS = 500_000;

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
      const unmet = broken === undefined ? findUnmetGates(gates, figures) : [];
      // Virtual times do not depend on the machine's load.
      const bottlenecks = host === 'sim' || load === undefined ? [] : findBottlenecks(...load);
      return {
        ...report,
        again,
        asExpected: report.asExpected && unmet.length === 0,
        unmet: [...report.unmet, ...unmet],
        remarks: [...(report.remarks ?? []), ...bottlenecks, ...findStalls(log)],
        metrics: flattenBenchmarkFigures(figures),
      };
    },
  };
  return { hooks, figures: () => figures };
}

/** Renders what a benchmark adds to each format of the report. */
function renderResults(figures: BenchmarkFigures, history: History, width: number) {
  const counters = computeNodeCounters(history);
  const table = [
    'Counters per node, including the warm-up:',
    ...formatNodeCounters(counters, width, !traitsOf(history.header.spec).prescribesProtocol).map(escapeTerminal),
  ];
  const lines = formatBenchmarkFigures(figures);
  return {
    terminal: `${[...lines, '', ...table].join('\n')}\n\n`,
    // Unlike a fence, an indented code block cannot be closed by text from a node.
    markdown: `${lines.map((line) => `    ${line}`.trimEnd()).join('\n')}\n`,
    html: [
      `<section><h2>Benchmark</h2><pre>${lines.map(escapeXml).join('\n')}</pre></section>`,
      renderBenchmarkCharts(figures.series, figures.faults, figures),
      renderCountersSection(counters),
    ].join('\n'),
    json: { benchmark: { ...figures, counters } },
  };
}
