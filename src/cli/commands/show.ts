import type { CheckSelection } from '../../app/check-selection.js';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { parseEventRange, parseIntegerFlag } from '../../app/options/numbers.js';
import { readNodeLogs, readTraffic } from '../../app/reports/node-logs.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { listServers } from '../../history/member-lists.js';
import { rememberHistorySecrets } from '../../history/output-masking.js';
import { escapeTerminal } from '../../report/escape.js';
import { CLIENTS_LANE } from '../../report/exchange-text.js';
import { explainAmong } from '../../report/explanation/explain.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import {
  type EventFilter,
  filterEvents,
  formatEventList,
  formatViolationDetails,
} from '../../report/terminal/event-list.js';
import { formatHistoryOverview } from '../../report/terminal/history-overview.js';
import type { TextLayout } from '../../report/terminal/layout.js';
import { formatRunListing } from '../../report/terminal/run-listing.js';
import { countViolations, numberViolations } from '../../report/violations.js';
import { pluralize } from '../../support/text/pluralize.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import { type CliConsole, layoutFor } from '../console.js';
import {
  addLogFlags,
  CHECK_OPTIONS,
  type CheckFlags,
  formatCheckFlags,
  parseCheckFlags,
  printImportWarnings,
  readLogWithFlags,
  validateCheckFlags,
} from '../flags/check-flags.js';

export interface ShowFlags extends CheckFlags {
  events?: string;
  node?: string;
  txn?: string;
  violation?: string;
  traffic?: boolean;
  logs?: boolean;
  verbose?: boolean;
}

/** `touchstone show`. */
export const addShowCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('show')
    .description("print a history's summary, a selection of its events, a violation, its traffic, logs or counters")
    .argument('<history>', "a run's history.jsonl, a handwritten history, or another tool's log")
    .option('--events <A..B>', 'print the events with these indexes; a single index prints 10 events on each side')
    .option('--node <name>', 'print the events of this node or client, including deliveries to it')
    .option('--txn <id>', 'print the events of this transaction: its operation, messages and replies')
    .option('--violation <K>', 'print violation number K with its steps and what led to it')
    .option('--traffic', 'print the requests and replies that the machines of a simulated run sent each other')
    .option('--logs', 'print the logs of all nodes and members, merged in the order of time')
    .option(
      '--verbose',
      'with --traffic or --logs, print handshakes and idle polls too, and cut no line; with --violation, print all steps',
    );
  setExtensibleAction(command, console, finish, show);
  addLogFlags(command.option(...CHECK_OPTIONS.checker).option(...CHECK_OPTIONS.system)).addHelpText('after', HELP);
};

async function show([file]: readonly string[], options: ShowFlags, console: CliConsole): Promise<number> {
  const number = options.violation === undefined ? undefined : parseIntegerFlag('--violation', options.violation, 1);
  if (number !== undefined && (options.events ?? options.node ?? options.txn) !== undefined)
    throw new UsageError('--violation cannot be combined with --events, --node or --txn.');
  ensureListingStandsAlone(options, options.txn ?? options.violation);
  const events = options.events === undefined ? undefined : parseEventRange('--events', options.events);
  return printAboutHistory(file, options, console, (history, checkSelection) => {
    if (options.traffic || options.logs) return showListing(history, file, options, events, console);
    if (number !== undefined) {
      const layout = { ...showLayout(console), isVerbose: options.verbose };
      return showViolation(history, file, number, checkSelection, layout);
    }
    return events === undefined && options.node === undefined && options.txn === undefined
      ? showOverview(history, file, checkSelection, options, console)
      : showEvents(history, { ...(events && { events }), ...eventFilterOf(options) }, console);
  });
}

/** Throws UsageError if a listing is combined with `other`, or if nothing that is shown has a verbose form. */
export function ensureListingStandsAlone({ traffic, logs, verbose, violation }: ShowFlags, other: unknown): void {
  if ((traffic || logs) && other !== undefined)
    throw new UsageError('--traffic and --logs cannot be combined with --txn, --violation or --counters.');
  if (verbose && !traffic && !logs && violation === undefined)
    throw new UsageError('--verbose requires --traffic, --logs or --violation.');
}

/** Reads the history, prints the lines that `format` makes of it, and returns the exit code. */
export async function printAboutHistory(
  file: string,
  options: ShowFlags,
  console: CliConsole,
  format: (history: History, checkSelection: CheckSelection) => Iterable<string>,
): Promise<number> {
  validateCheckFlags(options);
  const checkSelection = await parseCheckFlags(options);
  const history = readLogWithFlags(file, options);
  printImportWarnings(history, file, console, options);
  rememberHistorySecrets(history);
  for (const line of format(history, checkSelection)) console.out(`${line}\n`);
  if (history.ending === 'torn') console.err('This history is truncated: it ends before its seal.\n');
  return 0;
}

const HELP = `
Examples:
  touchstone show runs/contention-42/history.jsonl                  # summary and numbered violations
  touchstone show runs/contention-42/history.jsonl --violation 1
  touchstone show runs/contention-42/history.jsonl --events 120..140 --node n2
  touchstone show runs/contention-42/history.jsonl --txn c1-4
  touchstone show runs/shop-7/history.jsonl --traffic --logs --node db1 --events 120..140
  touchstone show runs/contention-42/history.jsonl --counters --json

Violations have the same numbers as in the report of "run" or "check". The first violation of each rule comes first, and
further violations of the same rules follow.
`;

function eventFilterOf({ node, txn }: ShowFlags): EventFilter {
  return { ...(node !== undefined && { node }), ...(txn !== undefined && { txn }) };
}

function showViolation(
  history: History,
  file: string,
  number: number,
  checkSelection: CheckSelection,
  layout: TextLayout,
): Iterable<string> {
  const checks = runSelectedChecks(history, checkSelection);
  const all = numberViolations(checks);
  const chosen = all[number - 1];
  const total = checks.reduce((sum, check) => sum + countViolations(check), 0);
  if (chosen === undefined) {
    throw new UsageError(
      all.length === 0
        ? 'this history has no violations to show.'
        : `--violation ${number} is out of range: this history has ${pluralize(total, 'violation')}${total > all.length ? ` (${all.length} listed)` : ''}. Use a number from 1 to ${all.length}.`,
    );
  }
  const { steps } = explainAmong(history, checks, chosen, readNodeLogs(file, history), readTraffic(file, history));
  return formatViolationDetails(history, { ...chosen, of: total }, steps, layout);
}

function showListing(
  history: History,
  file: string,
  options: ShowFlags,
  events: EventFilter['events'],
  console: CliConsole,
): Iterable<string> {
  const { node, verbose } = options;
  const names = [...listServers(history.header), ...(options.traffic ? [CLIENTS_LANE] : history.header.clients)];
  if (node !== undefined && !names.includes(node)) throw unknownValueError('node or member', node, names);
  ensureEventsExist(history, events);
  const logs = options.logs ? readNodeLogs(file, history) : [];
  const traffic = options.traffic ? readTraffic(file, history) : undefined;
  const place = `beside ${escapeTerminal(file)}`;
  if (options.traffic && traffic === undefined)
    throw new UsageError(
      `there is no traffic ${place}. A run of members saves it if it fails or has --html. In real time, it also needs proxies (docs/real-time.md).`,
    );
  if (!options.traffic && logs.length === 0)
    throw new UsageError(`there are no logs ${place}. They are in the run's folder, if a program printed anything.`);
  const listing = { logs, traffic, ...eventFilterOf(options), ...(events && { events }) };
  return formatRunListing(history, listing, { ...showLayout(console), isVerbose: verbose });
}

function ensureEventsExist(history: History, events: EventFilter['events']): void {
  if (events !== undefined && events[0] >= history.length)
    throw new UsageError(
      history.length === 0
        ? 'this history has no events.'
        : `--events begins at ${events[0]}, but the last event is ${history.length - 1}.`,
    );
}

function showEvents(history: History, filter: EventFilter, console: CliConsole): Iterable<string> {
  const { node, txn, events } = filter;
  if (node !== undefined && !history.participants.includes(node))
    throw unknownValueError('node or client', node, history.participants);
  ensureEventsExist(history, events);
  const rows = filterEvents(history, filter);
  if (rows.length === 0) {
    const ofTransaction = txn === undefined ? '' : ` for transaction "${escapeTerminal(txn)}" (IDs look like c1-4)`;
    const range = events === undefined ? '' : ` from ${events[0]} to ${events[1]}`;
    throw new UsageError(
      `this history has no events${node === undefined ? '' : ` at ${node}`}${ofTransaction}${range}.`,
    );
  }
  return formatEventList(history, rows, showLayout(console));
}

function showOverview(
  history: History,
  file: string,
  checkSelection: CheckSelection,
  options: ShowFlags,
  console: CliConsole,
): Iterable<string> {
  const args = [...console.program, 'show', file, ...formatCheckFlags(options)];
  const checks = runSelectedChecks(history, checkSelection);
  const report = buildHistoryReport(history, file, checks, checkSelection, console.program);
  return formatHistoryOverview(
    history,
    checks,
    args,
    showLayout(console),
    report.asExpected ? undefined : deriveReportOutcome(report).summary,
  );
}

/** Piped output is usually searched, so its lines are cut at a larger width. */
export function showLayout(console: CliConsole): TextLayout {
  const layout = layoutFor(console, 'out');
  return layout.isTerminal ? layout : { ...layout, width: 200 };
}
