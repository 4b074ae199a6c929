import { EXIT, outcomeOfExitCode } from '../../../app/exit-code.js';
import { asPathArgument } from '../../../app/options/command-line.js';
import { formatOptions, parseRunRequest } from '../../../app/options/run-request.js';
import { writeMarkdownFile } from '../../../app/reports/output-kinds.js';
import { writeOutputFile } from '../../../app/reports/output-paths.js';
import { createReportCollector } from '../../../app/reports/report-collector.js';
import { UsageError } from '../../../app/usage-error.js';
import type { ConformFlags } from '../../../cli/commands/conform.js';
import { type CliConsole, contextOf } from '../../../cli/console.js';
import { type ReportFlags, textOutputOf } from '../../../cli/output/report-files.js';
import { reportOnDryRun } from '../../../conform/suite-report.js';
import { formatEstimate } from '../../../conform/time-estimate.js';
import { escapeTerminal, escapeXml } from '../../../report/escape.js';
import { renderHtmlDocument } from '../../../report/html/document.js';
import { renderJsonReport } from '../../../report/json.js';
import type { Report } from '../../../report/report.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { VERSION } from '../../../support/package-root.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { type DryRunOutcome, performDryRun } from './dry-run.js';
import { createOperationTable } from './operation-table.js';
import { formatUncompared } from './uncompared-list.js';

export interface DryRunFlags extends ConformFlags {
  dryRun?: boolean;
}

/** Performs `conform --dry-run`, writes its reports, and returns the exit code. */
export async function printDryRun(system: string, flags: DryRunFlags, console: CliConsole): Promise<number> {
  const request = await parseRunRequest(flags);
  const verdictFlags = {
    '--badge': flags.badge,
    '--baseline': request.baseline,
    '--update-baseline': request.updateBaseline,
  };
  const [flag] = Object.entries(verdictFlags).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined) throw new UsageError(`${flag} cannot be combined with --dry-run, which runs no scenario.`);
  const { print, layout } = textOutputOf(flags, console);
  const table = createOperationTable(print, layout);
  const outcome = await performDryRun(system, request, contextOf(console), table.add);
  table.finish();
  print(formatEnding(outcome, layout));
  const again = ['conform', asPathArgument(system), '--dry-run', ...formatOptions(request.flags, ['sim', 'config'])];
  writeReportFiles(outcome, flags, { program: console.program, again });
  const { code, ...dryRun } = outcome;
  const word = code === EXIT.asExpected ? 'not tested' : outcomeOfExitCode(code);
  if (flags.json === true) console.out(renderJsonReport(VERSION, [], { outcome: word, dryRun }));
  return code;
}

function formatEnding(outcome: DryRunOutcome, layout: TextLayout): string {
  const { stopped, suite, uncompared, logs, code } = outcome;
  const sentences = [
    suite &&
      `${code === EXIT.asExpected ? 'The' : 'For now, the'} suite has ${pluralize(suite.scenarios.length, 'scenario')}, which will take about ${formatEstimate(suite.seconds)} if nothing is found.`,
    code !== EXIT.asExpected && logs && `The members' logs are in ${logs}.`,
    `${summarize(outcome)} A dry run gives no verdict.`,
  ];
  const lines = sentences.flatMap((text) => (text ? wrapText('', 0, text, layout) : []));
  const why = stopped === undefined ? [] : `The dry run is incomplete: ${stopped}`.split('\n').map(escapeTerminal);
  const list = uncompared === undefined ? [] : formatUncompared(uncompared, layout);
  return `${[...list, ...why, ...lines].join('\n')}\n`;
}

function summarize({ operations, code }: DryRunOutcome): string {
  const count = operations.filter(({ problem }) => problem !== undefined).length;
  if (count > 0) return `${pluralize(count, 'operation')} did nothing.`;
  if (code !== EXIT.asExpected) return 'Not every update was tried.';
  const isUnseen = operations.some(({ kind, wrote }) => kind === 'update' && wrote.length === 0);
  return isUnseen ? 'No update was refused.' : 'Every update had an effect.';
}

/** By this line, the next command knows that it may replace the file. */
const MARKDOWN_START = '<!-- A dry run of touchstone conform -->';

/** In JUnit and CSV, each scenario is skipped. The pages have the text of the terminal. */
function writeReportFiles(
  outcome: DryRunOutcome,
  { junit, csv, markdown, html }: ReportFlags,
  command: Pick<Report, 'program' | 'again'>,
): void {
  let text = '';
  const table = createOperationTable((part) => (text += part), PLAIN_LAYOUT);
  for (const row of outcome.operations) table.add(row);
  table.finish();
  text += formatEnding(outcome, PLAIN_LAYOUT);
  const title = `A dry run of ${outcome.system}`;
  if (markdown !== undefined)
    writeMarkdownFile('--markdown', markdown, `${MARKDOWN_START}\n\n${text.replace(/^(?=.)/gm, '    ')}`);
  if (html !== undefined) writeOutputFile('--html', html, renderHtmlDocument(title, [`<pre>${escapeXml(text)}</pre>`]));
  const why = outcome.stopped ?? summarize(outcome);
  createReportCollector({ junit, csv }).write({
    unselected: (outcome.suite?.scenarios ?? []).map((name) => ({ name, why: 'a dry run gives no verdict' })),
    overall:
      outcome.code === EXIT.asExpected
        ? undefined
        : reportOnDryRun(outcome.system, why, outcome.code === EXIT.broken, command),
  });
}
