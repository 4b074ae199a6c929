import { displayNameOfAccount } from '../../history/account-names.js';
import {
  type AssignmentFile,
  AssignmentInputError,
  type InputSettings,
  type OutputWarning,
} from '../../system-api/assignment.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { createOutputHeader } from '../output-header.js';
import { rejectOverlappingOutputs } from '../overlapping-outputs.js';
import { historyOfUnreadLines, type UnreadLine } from '../unread-lines.js';
import { accountsOfCommand, type BankLayout } from './bank-layout.js';
import type { OutputContext } from './grammar/tokens.js';
import { type InputCommand, isReshardCommand, type TransferSet } from './input-parser.js';
import { type InputRules, planOutputCheck } from './input-plan.js';
import { createOutputConverter } from './output-converter.js';
import { type ClusterOutputLine, parseClusterOutput, splitTables } from './output-parser.js';
import { mergeRepeatedOutcomes } from './repeated-outcomes.js';
import { matchReshardPrints } from './reshard-checks.js';
import type { ReshardParserContext } from './reshard-parser.js';
import { transferTupleKey } from './transfer-tuple.js';
import { findUnmatchedLines } from './unmatched-lines.js';

/** The limit of the history format. */
const MAX_CLIENTS = 50_000;

const UNREAD_REMEDY =
  'No value was compared. To get a verdict, describe such lines in a file and pass it with --patterns';

/**
 * Returns a function that converts an assignment output into a history of transfers and reads. Transfers between two
 * barriers (a read, a node failure, a print, a new set) are concurrent. A disconnected node's balances date from some
 * time before it failed. The `linearizability` checker then decides whether any order explains all of the balances.
 */
export function createClusterOutputReader(system: string, rules: InputRules) {
  const { resetsBetweenSets, canReshard } = rules;
  return (
    input: AssignmentFile,
    outputs: readonly AssignmentFile[],
    warn: OutputWarning = () => {},
    onCompared: (values: number) => void = () => {},
    settings: InputSettings = {},
  ): string[] => {
    const { all, bank, selectPrinted } = planOutputCheck(input, rules, settings, warn);
    const context = createOutputContext(all, bank);
    const resharding: ReshardParserContext = {
      clusters: bank.config.clusters,
      requestsResharding: all.some(({ commands }) => commands.some(isReshardCommand)),
      hasTransfer: (from, to, amount) => context.countTransfers(from, to, amount) > 0,
    };
    const parsed = outputs.map(({ text }) => parseClusterOutput(text, context, canReshard ? resharding : undefined));
    const parts = parsed.map(({ lines }) => lines);
    rejectOverlappingOutputs(
      outputs,
      parts.map((part) => part.flatMap(uniqueFactsOf)),
    );
    const printed = parts.flat();
    const unmatched = new Map<ClusterOutputLine, string>();
    const { sets, printedBySet: split } = selectPrinted((some) => splitBySet(some, printed));
    const printedBySet = mergeRepeatedOutcomes(sets, split, (entry, why) => unmatched.set(entry, why));
    const hasSetHeadings = printed.some(({ kind }) => kind === 'set');
    for (const [entry, why] of findUnmatchedLines(sets, printedBySet, hasSetHeadings, bank)) unmatched.set(entry, why);
    // Line numbers order a commit and a print only within one file.
    for (const entry of outputs.length > 1 ? printed : [])
      if (entry.kind === 'transfer' && (entry.commitLine !== undefined || (entry.wasQueued && entry.result === 'done')))
        unmatched.set(entry, 'shows a transfer that commits late, which cannot be ordered across several files');
    const checked = new Set(split.flat());
    const isLeftOut = (entry?: ClusterOutputLine) =>
      entry?.kind === 'set'
        ? !sets.some(({ name }) => name === entry.name)
        : entry !== undefined && !checked.has(entry);
    const unread = parsed.flatMap(({ lines, unread: everywhere }, i): UnreadLine[] => {
      // An unread line belongs to the set of the entry before it.
      const unread = everywhere.filter(
        ({ line }) => sets.length === all.length || !isLeftOut(lines.findLast((entry) => entry.line < line)),
      );
      const written = unmatched.size === 0 ? [] : outputs[i].text.split('\n');
      const others = lines
        .filter((entry) => unmatched.has(entry))
        .map((entry) => ({ line: entry.line, text: written[entry.line - 1], why: unmatched.get(entry)! }));
      return [...unread, ...others].map((one) => (outputs.length > 1 ? { ...one, file: outputs[i].file } : one));
    });
    if (unread.length > 0) return historyOfUnreadLines(system, unread, printed.length > 0, UNREAD_REMEDY);
    if (printed.length === 0) {
      const why =
        'the output has no transfers or balances: expected lines such as "101→102: 4" or "Node 1: 101=6, 102=14"';
      throw new AssignmentInputError(outputs.map(({ file }) => file).join(', '), 1, why);
    }
    const unchecked = new Set(sets.flatMap(({ commands }) => commands.flatMap(uncheckedPrintsOf)));
    if (unchecked.size > 0) warn(`the output of ${[...unchecked].join(' and ')} is not checked and may be absent`);
    onCompared(printedBySet.flat().reduce((sum, entry) => sum + countValues(entry), 0));
    const printsReads = printed.some(({ kind }) => kind === 'transfer' || kind === 'read');
    // Without headings, a print at the start of a set cannot be told from one at the end of the previous set.
    const reshardPrints = hasSetHeadings
      ? undefined
      : matchReshardPrints(
          sets.flatMap(({ commands }) => commands),
          printed.flatMap((entry) => (entry.kind === 'reshard' ? [entry.print] : [])),
        );
    const { hasLetters } = bank;
    const converter = createOutputConverter(bank, sets, {
      resetsBetweenSets: resetsBetweenSets && !hasLetters,
      hasLetters,
      printsReads,
      warn,
      reshardPrints,
    });
    for (const [i, set] of sets.entries()) converter.convertSet(set, printedBySet[i]!, i);
    converter.finish();
    if (converter.clients().length > MAX_CLIENTS) {
      const why = 'the output has too many queued transfers or stale balances to be checked: use a shorter input';
      throw new AssignmentInputError(outputs.map(({ file }) => file).join(', '), 1, why);
    }
    return [formatHeader(system, sets, converter.clients(), bank), ...converter.lines()];
  };
}

/** Counts the balances, outcomes, log entries and moves on a line. */
function countValues(entry: ClusterOutputLine): number {
  if (entry.kind === 'read') return 1;
  if (entry.kind === 'transfer') return entry.result === 'unclear' ? 0 : 1;
  if (entry.kind === 'replicas') return entry.balances.filter(([, balance]) => balance !== undefined).length;
  if (entry.kind === 'table-row') return entry.balances?.length ?? 0;
  if (entry.kind === 'log') return entry.entries.length;
  return entry.kind === 'reshard' ? entry.print.moves.length : 0;
}

/** Returns the command's name if its output is not checked: its format varies, and it says little about transfers. */
function uncheckedPrintsOf(command: InputCommand): string[] {
  return command.kind === 'print' ? (/^(?:PrintView|PrintStatus|Performance)/.exec(command.what) ?? []) : [];
}

/** Describes what a line shows, if that must not appear in two files of the same output. */
function uniqueFactsOf(entry: ClusterOutputLine): string[] {
  if (entry.kind === 'transfer') return [`transfer ${entry.from} → ${entry.to}: ${entry.amount}`];
  return entry.kind === 'table-row' ? [`the balances of node ${entry.node}`] : [];
}

function formatHeader(
  system: string,
  sets: readonly TransferSet[],
  clients: string[],
  { hasLetters, initialBalance }: BankLayout,
): string {
  const used = new Set(sets.flatMap(({ commands }) => commands.flatMap(accountsOfCommand)));
  const checks = [
    { name: 'linearizability', options: { model: 'bank' }, named: true },
    { name: 'protocol', options: {}, named: false },
  ];
  // An output has no local events, so the system's guarantees cannot be checked and are left out.
  const spec = { ...readSystemSpec(system), promises: [] };
  const accounts = Object.fromEntries(
    [...used].map((account) => [displayNameOfAccount({ accountLetters: hasLetters }, account), initialBalance]),
  );
  return JSON.stringify(createOutputHeader({ spec, accounts, nodes: [], clients, checks }));
}

/**
 * Assigns lines to sets by their headings and transfers. An output of tables alone has one per set, or only the last
 * set's.
 */
function splitBySet(sets: readonly TransferSet[], printed: readonly ClusterOutputLine[]): ClusterOutputLine[][] {
  const printedBySet = sets.map((): ClusterOutputLine[] => []);
  if (!printed.some(({ kind }) => kind === 'set' || kind === 'transfer')) {
    const tables = splitTables(printed);
    if (tables.length === sets.length) return tables;
    printedBySet[sets.length - 1] = [...printed];
    return printedBySet;
  }
  const requested = sets.map(
    ({ commands }) => new Set(commands.filter((command) => command.kind === 'transfer').map(transferTupleKey)),
  );
  const belongsTo = (entry: ClusterOutputLine, set: number) =>
    entry.kind !== 'transfer' || requested[set].has(transferTupleKey(entry));
  let current = 0;
  for (const entry of printed) {
    const next = entry.kind === 'set' ? sets.findIndex(({ name }) => name === entry.name) : current;
    const later = belongsTo(entry, current) ? -1 : sets.findIndex((_, i) => i > current && belongsTo(entry, i));
    current = Math.max(current, next, later);
    if (entry.kind !== 'set') printedBySet[current]!.push(entry);
  }
  return printedBySet;
}

/** Collects what the parser of outputs needs to know about the input. */
function createOutputContext(sets: readonly TransferSet[], bank: BankLayout): OutputContext {
  const commands = sets.flatMap((set) => set.commands);
  const prints = commands.flatMap((command) => (command.kind === 'print' ? [command.what] : []));
  const printedAccounts = prints.flatMap((what) => /^PrintBalance\((\d+)\)$/.exec(what)?.[1] ?? []);
  const counts = new Map<string, number>();
  for (const key of commands.filter((command) => command.kind === 'transfer').map(transferTupleKey))
    counts.set(key, (counts.get(key) ?? 0) + 1);
  return {
    nodes: bank.nodes.length,
    clusters: bank.config.clusters,
    initialBalance: bank.initialBalance,
    usesLetters: bank.hasLetters,
    accounts: new Set([...commands.flatMap(accountsOfCommand), ...printedAccounts]),
    printedAccounts,
    requestsPrintDb: prints.includes('PrintDB'),
    requestsLogs: prints.includes('PrintLog') || prints.includes('PrintDatastore'),
    countTransfers: (from, to, amount) => counts.get(transferTupleKey({ from, to, amount })) ?? 0,
  };
}
