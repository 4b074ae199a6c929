import type { CheckSelection } from '../../app/check-selection.js';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { readLog } from '../../history/import/formats.js';
import { firstProblemOf } from '../../report/conformance.js';
import { escapeTerminal } from '../../report/escape.js';
import {
  type EventFilter,
  filterEvents,
  formatEventList,
  formatViolationDetails,
} from '../../report/terminal/event-list.js';
import { formatHistoryOverview } from '../../report/terminal/history-overview.js';
import type { TextLayout } from '../../report/terminal/layout.js';
import { countViolations, numberViolations } from '../../report/violations.js';
import { pluralize } from '../../support/pluralize.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import {
  type CheckFlags,
  formatCheckFlags,
  importOptionsFromFlags,
  parseCheckFlags,
  validateCheckFlags,
} from '../flags/check-flags.js';
import { parseEventRange, parseIntegerFlag } from '../flags/numbers.js';

interface ShowFlags extends CheckFlags {
  events?: string;
  node?: string;
  txn?: string;
  violation?: string;
}

/** `touchstone show`: tells what happened, a line an event. */
export const addShowCommand: AddCommand = (program, console, finish) => {
  program
    .command('show')
    .description('tells the story of a history: around an event, of a node, of a transaction, of a violation')
    .argument('<history>', 'history.jsonl of a run, one written by hand, or a log of another tool')
    .option('--events <A..B>', 'these events; one number shows what is near it')
    .option('--node <name>', 'what a node or a client did and what reached it')
    .option('--txn <id>', 'a transaction: its operation, its messages and their answers')
    .option('--violation <K>', 'the K-th violation: the argument step by step, and what happened around it')
    .option('--checker <name...>', 'the violations that these checkers find, as check --checker has them')
    .option('--level <level>', 'the violations of this isolation level, as check --level finds them')
    .option('--model <model>', 'as for check')
    .option('--format <format>', 'what kind of log it is, as for check')
    .option('--total <amount>', 'as for check')
    .option('--negative-balances', 'as for check')
    .option('--preloaded', 'as for check')
    .option('--no-preloaded', 'as for check')
    .addHelpText('after', HELP)
    .action(async (file: string, options: ShowFlags) => {
      const number =
        options.violation === undefined ? undefined : parseIntegerFlag('--violation', options.violation, 1);
      if (number !== undefined && (options.events ?? options.node ?? options.txn) !== undefined)
        throw new UsageError('--violation tells a story of its own: it goes without --events, --node and --txn.');
      const events = options.events === undefined ? undefined : parseEventRange('--events', options.events);
      validateCheckFlags(options);
      const checkSelection = await parseCheckFlags(options);
      const history = readLog(file, options.format, importOptionsFromFlags(options));
      const lines =
        number !== undefined
          ? showViolation(history, number, checkSelection, console)
          : events === undefined && options.node === undefined && options.txn === undefined
            ? showOverview(history, file, checkSelection, options, console)
            : showEvents(history, { ...(events && { events }), ...eventFilterOf(options) }, console);
      for (const line of lines) console.out(`${line}\n`);
      if (history.ending === 'torn') console.err('This history is torn: it stops before its seal.\n');
      finish(0);
    });
};

const HELP = `
Examples:
  touchstone show runs/contention-42/history.jsonl                  # what is in it, and which violations
  touchstone show runs/contention-42/history.jsonl --violation 1
  touchstone show runs/contention-42/history.jsonl --events 120..140 --node n2
  touchstone show runs/contention-42/history.jsonl --txn c1-4
`;

function eventFilterOf({ node, txn }: ShowFlags): EventFilter {
  return { ...(node !== undefined && { node }), ...(txn !== undefined && { txn }) };
}

function showViolation(
  history: History,
  number: number,
  checkSelection: CheckSelection,
  console: CliConsole,
): Iterable<string> {
  const checks = runSelectedChecks(history, checkSelection);
  const all = numberViolations(checks);
  const chosen = all[number - 1];
  const total = checks.reduce((sum, check) => sum + countViolations(check), 0);
  if (chosen === undefined) {
    throw new UsageError(
      all.length === 0
        ? 'this history has no violations, so there is none to show.'
        : `--violation ${number}: this history has ${pluralize(total, 'violation')}${total > all.length ? `, of which ${all.length} are listed` : ''}; give a number from 1 to ${all.length}.`,
    );
  }
  return formatViolationDetails(history, { ...chosen, of: total }, showLayout(console));
}

function showEvents(history: History, filter: EventFilter, console: CliConsole): Iterable<string> {
  const { node, txn, events } = filter;
  if (node !== undefined && !history.participants.includes(node))
    throw unknownNameError('node or client', node, history.participants);
  if (events !== undefined && events[0] >= history.length)
    throw new UsageError(
      history.length === 0
        ? 'this history has no events.'
        : `--events begins at ${events[0]}, but the last event is ${history.length - 1}.`,
    );
  const rows = filterEvents(history, filter);
  if (rows.length === 0) {
    const ofTransaction = txn === undefined ? '' : ` of a transaction "${escapeTerminal(txn)}" (ids look like c1-4)`;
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
    report.asExpected ? undefined : firstProblemOf(report),
  );
}

/** A pipe leads to somebody who searches: events are cut later there. */
function showLayout(console: CliConsole): TextLayout {
  const layout = layoutFor(console, 'out');
  return layout.isTerminal ? layout : { ...layout, width: 200 };
}
