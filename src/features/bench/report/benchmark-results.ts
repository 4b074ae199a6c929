import { dirname } from 'node:path';
import { EXIT } from '../../../app/exit-code.js';
import { parseRunRequest } from '../../../app/options/run-request.js';
import { writeOutputFile } from '../../../app/reports/output-paths.js';
import { UsageError } from '../../../app/usage-error.js';
import { type CliConsole, contextOf } from '../../../cli/console.js';
import { openReports, type ReportFlags } from '../../../cli/output/report-files.js';
import type { History } from '../../../history/history.js';
import { traitsOf } from '../../../history/traits.js';
import { escapeTerminal, escapeXml } from '../../../report/escape.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { computeNodeCounters } from '../../courses/counters/node-counters.js';
import { formatNodeCounters } from '../../courses/counters/table.js';
import { describeBenchmark, runBenchmark } from '../run/run-benchmark.js';
import { renderBenchmarkCharts } from './benchmark-charts.js';
import { renderCountersSection } from './counters-section.js';
import type { BenchmarkFigures } from './figures.js';
import { formatBenchmarkFigures } from './render.js';

export interface BenchCommandFlags extends ReportFlags {
  printScenario?: boolean;
  saveScenario?: string;
}

/** The HTML report of a longer history has no timeline, which would embed every event. */
const MAX_TIMELINE_EVENTS = 500_000;

/** Runs a benchmark, prints its results, writes its reports and returns the exit code. */
export async function printBenchmark(system: string, flags: BenchCommandFlags, console: CliConsole): Promise<number> {
  const request = await parseRunRequest(flags);
  const benchmark = describeBenchmark(system, request);
  if (flags.printScenario === true && flags.json === true)
    throw new UsageError('--print-scenario cannot be combined with --json, because both write to standard output.');
  if (flags.saveScenario !== undefined)
    writeOutputFile('--save-scenario', flags.saveScenario, benchmark.toYaml(dirname(flags.saveScenario)));
  if (flags.printScenario === true) {
    console.out(benchmark.toYaml('.'));
    return EXIT.asExpected;
  }

  const reports = openReports(flags, console);
  const run = await runBenchmark(benchmark, request, contextOf(console));
  if (run === undefined) return EXIT.interrupted;
  const { report, history, figures, errorText, code } = run;
  const results = figures === undefined ? undefined : renderResults(figures, history!, reports.layout.width);
  if (errorText !== undefined) console.err(errorText);
  else reports.print((results?.terminal ?? '') + renderTerminalReport(report, history, reports.layout));
  reports.add(report, (history?.length ?? 0) > MAX_TIMELINE_EVENTS ? undefined : history, code);
  return reports.finish({ markdown: results?.markdown, json: results?.json, html: { summary: results?.html } });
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
