import type { OutputWarning } from '../../course/assignment.js';
import { formatTransferTuple, type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import { createDamageFinder } from '../common/damage-finder.js';
import { createNodeAvailability } from './availability.js';
import { accountExists, createBalanceRecorder } from './balance-recorder.js';
import type { BankLayout } from './bank-layout.js';
import { createOutputHistoryBuilder } from './history-builder.js';
import { type InputCommand, isBalancePrintCommand, isReshardCommand, type TransferSet } from './input-parser.js';
import { checkPrintedLogs, checkPrintedSet } from './output-checks.js';
import { type ClusterOutputLine, showsBalances } from './output-line.js';
import { createPossibleOwners } from './possible-owners.js';
import { createPrintConverter } from './print-converter.js';
import { createReplicaProgress } from './replica-progress.js';
import { createReshardChecker, matchReshardPrints } from './reshard-checks.js';
import type { PrintedReshard } from './reshard-parser.js';
import { createTransferRecorder, type InputTransfer } from './transfer-recorder.js';
import type { UnlistedAccount } from './unlisted-accounts.js';

interface ConverterOptions {
  resetsBetweenSets: boolean;
  /** Whether the input names its accounts by letters. */
  hasLetters: boolean;
  /** False if the output has only balance tables. */
  printsReads: boolean;
  /** The prints of the resharding commands of all sets. If undefined, they are matched within each set. */
  reshardPrints: ReadonlyMap<InputCommand, PrintedReshard> | undefined;
  warn: OutputWarning;
}

/** Converts an output into a history, one set at a time. */
export function createOutputConverter(
  bank: BankLayout,
  sets: readonly TransferSet[],
  { resetsBetweenSets, hasLetters, printsReads, reshardPrints, warn }: ConverterOptions,
) {
  const history = createOutputHistoryBuilder(hasLetters, warn);
  const { tick, addOperation, reportUnreadable, reportDoubt, accountName } = history;
  const availability = createNodeAvailability(bank);
  const owners = createPossibleOwners(bank);
  const progress = createReplicaProgress(history, bank.initialBalance);
  const damage = createDamageFinder(() => bank.initialBalance, accountName);
  const balances = createBalanceRecorder(bank, sets, availability, owners, progress, damage, history);
  const resharding = createReshardChecker(bank, owners, availability, history, warn);
  const transfers = createTransferRecorder(
    bank,
    availability,
    owners,
    balances,
    progress,
    damage,
    history,
    resharding.addTransfer,
  );
  const printConverter = createPrintConverter(bank, availability, balances, transfers, resharding, history);
  /** The keys of the transfers in the sets so far. */
  const requested = new Set<string>();

  function convertRead(
    { account, mode, line }: Extract<InputCommand, { kind: 'read' }>,
    remaining: ClusterOutputLine[],
  ): void {
    const entry = takeFirst(remaining, (entry) => entry.kind === 'read' && entry.account === account);
    if (entry !== undefined) transfers.completeLateCommits(entry.line);
    if (entry?.kind === 'read')
      (mode === 'eventual' ? balances.recordEventualRead : balances.recordRead)(
        entry.account,
        entry.balance,
        entry.line,
      );
    else if (printsReads && accountExists(account, bank) && owners.now(account).every(availability.hasMajority)) {
      const request = `the read of account ${accountName(account)} on line ${line} of the input`;
      reportUnreadable(
        `found no output for ${request}: expected a line such as "Balance(${accountName(account)}) = 10"`,
      );
    }
  }

  /** Runs the checks that need everything since the last reset. */
  function finishRun(requiresOutcomes: boolean): void {
    const transfer = transfers.firstUnclear();
    if (transfer !== undefined && requiresOutcomes) {
      const example = `"${transfer.from}→${transfer.to}: ${transfer.amount} ok"`;
      reportUnreadable(
        `the output does not show whether ${formatTransferTuple(transfer, accountName)} was applied: expected a status mark or word, as in ${example}`,
      );
    }
    transfers.abandonLateCommits();
    transfers.checkProgress();
    progress.finish();
  }

  let appliedEarlier: readonly TransferTuple[] = [];

  return {
    convertSet(
      { live, contacts, commands }: TransferSet,
      printed: readonly ClusterOutputLine[],
      setIndex: number,
    ): void {
      for (const command of commands) if (command.kind === 'transfer') requested.add(transferTupleKey(command));
      checkPrintedSet(printed, requested, bank, availability, history);
      const remaining = printed.filter((entry) => entry.kind !== 'log');
      const logs = printed.filter((entry) => entry.kind === 'log');
      const prints = printed.flatMap((entry) => (entry.kind === 'reshard' ? [entry.print] : []));
      const matches = reshardPrints ?? matchReshardPrints(commands, prints);
      const lastRecovery = commands.findLastIndex(({ kind }) => kind === 'recover');
      if (!resetsBetweenSets) appliedEarlier = appliedEarlier.concat(transfers.applied());
      transfers.startSet(contacts);
      resharding.startSet();
      if (resetsBetweenSets && setIndex > 0) {
        // An output of tables alone may have only the last set's.
        finishRun(printsReads);
        addOperation('reader', [tick(), tick()], { do: 'flush' }, {});
        balances.reset();
      }
      availability.startSet(live, tick(), resetsBetweenSets);
      transfers.resumeBlocked();
      printConverter.startSet();
      const lastPrint = commands.findLastIndex(isBalancePrintCommand);
      const outcomes = printed.filter((entry) => entry.kind === 'transfer' && entry.result !== 'unclear');
      // Prints that precede every transfer may come from another file, so their position says nothing.
      const hasMenuPrints = printed.findIndex(isBalancePrint) > printed.findIndex(({ kind }) => kind === 'transfer');
      for (let i = 0; i < commands.length; i++) {
        const command = commands[i]!;
        if (command.kind === 'transfer') {
          let end = i + 1;
          while (commands[end]?.kind === 'transfer') end++;
          const batch = commands.slice(i, end) as InputTransfer[];
          if (hasMenuPrints && i > lastPrint && i > 0)
            printConverter.convertUnrequested(takePrintsBefore(batch, remaining), false);
          i += batch.length - 1;
          const isRecovered = lastRecovery > i;
          transfers.recordBatch(batch, remaining, isRecovered || (!resetsBetweenSets && setIndex < sets.length - 1));
          continue;
        }
        if (command.kind === 'read') {
          convertRead(command, remaining);
          continue;
        }
        transfers.settle();
        if (command.kind === 'reshard' || isReshardCommand(command))
          resharding.checkCommand(command, commands[i + 1], matches);
        else if (command.kind !== 'print') {
          availability[command.kind](command.node, tick());
          transfers.resumeBlocked();
        } else if (command.what === 'PrintLog' || command.what === 'PrintDatastore')
          checkPrintedLogs(
            { ...command, what: command.what },
            logs,
            { applied: transfers.applied(), appliedEarlier },
            availability,
            owners,
            balances,
            history,
          );
        else printConverter.convertPrint(command.what, command.line, remaining, commands.slice(i));
      }
      // Treat any remaining lines as printed at the end of the set.
      const arePrintsUnrequested = (reshardPrints?.size ?? 0) === 0 && !commands.some(isReshardCommand);
      const early = remaining.find(showsBalances);
      if (
        early !== undefined &&
        printed.indexOf(early) < printed.indexOf(outcomes.at(-1)!) &&
        early.line < outcomes.at(-1)!.line
      )
        reportDoubt(`the balances on line ${early.line} may have been printed before the last transfer of their set`);
      printConverter.convertUnrequested(remaining, arePrintsUnrequested);
    },
    /** Runs the checks that need the whole output. */
    finish(unlisted: UnlistedAccount | undefined): void {
      if (unlisted !== undefined)
        reportUnreadable(
          `found no balance of account ${accountName(unlisted.account)} in set ${unlisted.set}, although the output lists most other accounts of its transfers`,
        );
      balances.finish();
      finishRun(true);
    },
    clients: history.clients,
    lines: history.lines,
    damage: damage.finish,
  };
}

function isBalancePrint({ kind }: ClusterOutputLine): boolean {
  return kind === 'print-balance' || kind === 'replicas' || kind === 'table-row';
}

/** Removes and returns the prints of balances that come before any line of the batch. */
function takePrintsBefore(batch: readonly InputTransfer[], remaining: ClusterOutputLine[]): ClusterOutputLine[] {
  const keys = new Set(batch.map(transferTupleKey));
  const end = remaining.findIndex((entry) => entry.kind === 'transfer' && keys.has(transferTupleKey(entry)));
  const prints = remaining
    .slice(0, Math.max(0, end))
    .filter((entry) => isBalancePrint(entry) && entry.line < remaining[end].line);
  for (const print of prints) remaining.splice(remaining.indexOf(print), 1);
  return prints;
}

function takeFirst(
  remaining: ClusterOutputLine[],
  matches: (entry: ClusterOutputLine) => boolean,
): ClusterOutputLine | undefined {
  const found = remaining.findIndex(matches);
  return found < 0 ? undefined : remaining.splice(found, 1)[0];
}
