import { displayNameOfAccount } from '../../../../history/account-names.js';
import type { PrintedDamage } from '../../../../history/printed-damage.js';
import { readSystemSpec } from '../../../../system/spec-file.js';
import {
  type AssignmentFile,
  AssignmentInputError,
  type InputSettings,
  type OutputWarning,
} from '../../course/assignment.js';
import { tokenizeOutput } from '../../reader/logical-lines.js';
import type { OutputContext } from '../../reader/tokens.js';
import { transferTupleKey } from '../../reader/transfer-tuple.js';
import { createOutputHeader } from '../common/output-header.js';
import { rejectOverlappingOutputs } from '../common/overlapping-outputs.js';
import {
  describeIgnoredLines,
  formatUnreadLines,
  historyOfUnreadLines,
  type UnreadLine,
} from '../common/unread-lines.js';
import type { RequestedPrints } from './balance-prints.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import { countRequestedTransfers, type InputCommand, isReshardCommand, type TransferSet } from './input-parser.js';
import { type InputRules, planOutputCheck } from './input-plan.js';
import { createOutputConverter } from './output-converter.js';
import { type ClusterOutputLine, showsBalances } from './output-line.js';
import { parseClusterOutput } from './output-parser.js';
import { splitOutputBySet } from './output-sets.js';
import { mergeRepeatedOutcomes } from './repeated-outcomes.js';
import { matchReshardPrints } from './reshard-checks.js';
import type { ReshardParserContext } from './reshard-parser.js';
import { createSideBalanceFilter } from './side-balances.js';
import { findUnlistedAccount } from './unlisted-accounts.js';

/** The limit of the history format. */
const MAX_CLIENTS = 50_000;

const UNREAD_REMEDY = 'To get a verdict, describe such lines in a file and pass it with --patterns';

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
    onCompared: (values: number, draft?: readonly string[], doubtfulLines?: readonly string[]) => void = () => {},
    settings: InputSettings = {},
  ): string[] => {
    const { all, bank, selectPrinted } = planOutputCheck(input, rules, settings, warn);
    const context = createOutputContext(all, bank);
    const resharding: ReshardParserContext = {
      clusters: bank.config.clusters,
      requestsResharding: all.some(({ commands }) => commands.some(isReshardCommand)),
      hasTransfer: (from, to, amount) => context.countTransfers(from, to, amount) > 0,
    };
    const parts = outputs.map((output) => {
      const sources = tokenizeOutput(output.text, context);
      return { ...output, sources, ...parseClusterOutput(sources, context, canReshard ? resharding : undefined) };
    });
    rejectOverlappingOutputs(
      outputs,
      parts.map(({ lines }) => lines.flatMap(uniqueFactsOf)),
    );
    const printed = parts.flatMap(({ lines }) => lines);
    const ignored = parts.flatMap((part) => part.ignored);
    const hasResults = printed.some((entry) => !['set', 'mention', 'unread'].includes(entry.kind));
    if (!hasResults && !ignored.some(({ risk }) => risk !== undefined)) {
      const why =
        'the output has no transfers or balances: expected lines such as "101→102: 4" or "Node 1: 101=6, 102=14"';
      throw new AssignmentInputError(outputs.map(({ file }) => file).join(', '), 1, why);
    }
    const { hasLetters } = bank;
    const resets = resetsBetweenSets && !hasLetters;
    const split = selectPrinted((some) => splitOutputBySet(some, printed));
    const { sets } = split;
    const { printedBySet, unread, doubts } = reviewOutput(split, context, resets, outputs.length > 1);
    // An output that shows any balance must show one that can be read.
    if (!printed.some(showsBalances))
      for (const entry of ignored.filter(({ risk }) => risk !== undefined))
        unread.set(entry, 'may show balances, but cannot be read');
    const quote = (marked: ReadonlyMap<OutputEntry, string>): UnreadLine[] => {
      const entries = new Map([...marked].map(([entry, why]) => [entry.line, { entry, why }]));
      const written = parts.map(({ text }) => text.split('\n'));
      return [...entries]
        .sort(([a], [b]) => a - b)
        .map(([line, { entry, why }]) => {
          const at =
            parts.length === 1
              ? 0
              : Math.max(
                  0,
                  parts.findIndex((part) => [...part.lines, ...part.ignored].some((own) => own === entry)),
                );
          return { line, why, text: written[at][line - 1] ?? '', ...(parts.length > 1 && { file: parts[at].file }) };
        });
    };
    const { draft, doubtfulLines } = describeIgnoredLines(
      parts,
      context,
      warn,
      new Set([...unread.keys(), ...doubts.keys()].map(({ line }) => line)),
    );
    if (unread.size > 0) {
      onCompared(0, draft, doubtfulLines);
      return historyOfUnreadLines(system, quote(unread), hasResults, UNREAD_REMEDY);
    }
    if (doubts.size > 0) warn(formatUnreadLines(quote(doubts).slice(0, 1)), 'fail');
    const unchecked = new Set(sets.flatMap(({ commands }) => commands.flatMap(uncheckedPrintsOf)));
    if (unchecked.size > 0) warn(`the output of ${[...unchecked].join(' and ')} is not checked and may be absent`);
    onCompared(
      printedBySet.flat().reduce((sum, entry) => sum + countValues(entry), 0),
      draft,
      doubtfulLines,
    );
    const printsReads = printed.some(({ kind }) => kind !== 'table-row');
    const hasSetHeadings = printed.some((entry) => entry.kind === 'set' && entry.name !== undefined);
    // Without headings, a print at the start of a set cannot be told from one at the end of the previous set.
    const reshardPrints = hasSetHeadings
      ? undefined
      : matchReshardPrints(
          sets.flatMap(({ commands }) => commands),
          printed.flatMap((entry) => (entry.kind === 'reshard' ? [entry.print] : [])),
        );
    const converter = createOutputConverter(bank, sets, {
      resetsBetweenSets: resets,
      hasLetters,
      printsReads,
      warn,
      reshardPrints,
    });
    for (const [i, set] of sets.entries()) converter.convertSet(set, printedBySet[i]!, i);
    converter.finish(
      findUnlistedAccount(
        sets,
        printedBySet,
        bank,
        parts.flatMap(({ sources }) => sources),
      ),
    );
    if (converter.clients().length > MAX_CLIENTS) {
      const why = 'the output has too many queued transfers or stale balances to be checked: use a shorter input';
      throw new AssignmentInputError(outputs.map(({ file }) => file).join(', '), 1, why);
    }
    return [formatHeader(system, sets, converter.clients(), converter.damage(), bank), ...converter.lines()];
  };
}

type OutputEntry = { line: number };

/**
 * Assigns the lines to the sets, and leaves one outcome for each transfer. `unread` has the lines that make the verdict
 * unknown, and `doubts` those that may have been misread. Their values complete the sentence "The line ...".
 */
function reviewOutput(
  { sets, printedBySet: split }: { sets: readonly TransferSet[]; printedBySet: ClusterOutputLine[][] },
  context: OutputContext,
  resetsBetweenSets: boolean,
  hasSeveralFiles: boolean,
) {
  const unread = new Map<OutputEntry, string>();
  const doubts = new Map<OutputEntry, string>();
  const merged = mergeRepeatedOutcomes(sets, split, (entry, why) => unread.set(entry, why));
  const withoutSideBalances = createSideBalanceFilter(context, resetsBetweenSets, unread, doubts);
  const printedBySet = merged.map((lines, i) => withoutSideBalances(sets[i], lines));
  // A set without any result suggests that a heading was missed.
  const afterGap = printedBySet.find((lines, i) => lines.some(showsBalances) && printedBySet[i + 1]?.length === 0);
  if (afterGap !== undefined && !afterGap.some(({ kind }) => kind === 'transfer'))
    doubts.set(afterGap.findLast(showsBalances)!, 'may belong to a later set');
  // In a list without nodes, no repeated node shows where the next set begins.
  for (const [i, lines] of printedBySet.entries()) {
    const listed = lines.findLast((entry) => entry.kind === 'read' && entry.isListed);
    const mayRunOn = printedBySet[i + 1]?.some(showsBalances) === false;
    if (listed !== undefined && mayRunOn) doubts.set(listed, 'may belong to a later set');
  }
  for (const entry of printedBySet.flat())
    if (entry.kind === 'unread') (entry.mayPass ? doubts : unread).set(entry, entry.why);
  for (const entry of split.flat()) {
    // Line numbers order a commit and a print only within one file.
    if (
      hasSeveralFiles &&
      entry.kind === 'transfer' &&
      (entry.commitLine !== undefined || (entry.wasQueued && entry.result === 'done'))
    )
      unread.set(entry, 'shows a transfer that commits late, which cannot be ordered across several files');
  }
  return { printedBySet, unread, doubts };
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
  damage: PrintedDamage,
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
  return JSON.stringify(createOutputHeader({ spec, accounts, nodes: [], clients, checks, damage }));
}

/** Collects what the parser of outputs needs to know about the input. */
function createOutputContext(sets: readonly TransferSet[], bank: BankLayout): OutputContext & RequestedPrints {
  const commands = sets.flatMap((set) => set.commands);
  const prints = commands.flatMap((command) => (command.kind === 'print' ? [command.what] : []));
  const printedAccounts = prints.flatMap((what) => /^PrintBalance\((\d+)\)$/.exec(what)?.[1] ?? []);
  const counts = countRequestedTransfers(commands);
  const amounts = new Map<string, number | undefined>();
  for (const transfer of commands.filter((command) => command.kind === 'transfer')) {
    const pair = `${transfer.from} ${transfer.to}`;
    amounts.set(pair, amounts.has(pair) && amounts.get(pair) !== transfer.amount ? undefined : transfer.amount);
  }
  return {
    nodes: bank.nodes.length,
    clusters: bank.config.clusters,
    initialBalance: bank.initialBalance,
    usesLetters: bank.hasLetters,
    accounts: new Set([...commands.flatMap(accountsOfCommand), ...printedAccounts]),
    printedAccounts,
    readAccounts: commands.flatMap((command) => (command.kind === 'read' ? [command.account] : [])),
    requestsPrintDb: prints.includes('PrintDB'),
    requestsLogs: prints.includes('PrintLog') || prints.includes('PrintDatastore'),
    holdersOf(account) {
      const size = bank.nodes.length / bank.config.clusters;
      return Array.from({ length: size }, (_, i) => clusterIndexOf(account, bank) * size + i + 1);
    },
    findAmount: (from, to) => amounts.get(`${from} ${to}`),
    countTransfers: (from, to, amount) => counts.get(transferTupleKey({ from, to, amount })) ?? 0,
  };
}
