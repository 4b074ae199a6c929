import { pluralize } from '../../../../support/text/pluralize.js';
import { DEFAULT_RESHARD_WINDOW } from '../../../../system/resharding.js';
import type { TransferTuple } from '../../reader/transfer-tuple.js';
import type { NodeAvailability } from './availability.js';
import { accountExists } from './balance-recorder.js';
import type { BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import { type InputCommand, isReshardCommand } from './input-parser.js';
import { assessPlan } from './plan-quality.js';
import type { PossibleOwners } from './possible-owners.js';
import type { PrintedMove, PrintedReshard } from './reshard-parser.js';

/** The numbers of most recent transfers that programs plan from. */
const WINDOW_SIZES = [100, 1000, 10_000, DEFAULT_RESHARD_WINDOW];

/**
 * Pairs resharding commands with what was printed for them. ExecuteReshard may print no triplets. Returns undefined if
 * the pairing is not clear, because a plan must not be checked against the wrong transfers.
 */
export function matchReshardPrints(
  commands: readonly InputCommand[],
  prints: readonly PrintedReshard[],
): Map<InputCommand, PrintedReshard> | undefined {
  const all = commands.filter(isReshardCommand);
  const isEchoed = prints.every(({ command }) => command !== undefined);
  const plans = prints.filter(({ command }) => command !== 'execute');
  const planCommands = all.filter(({ kind }) => kind === 'print');
  const [requests, responses] =
    all.length === prints.length ? [all, prints] : [planCommands, isEchoed ? plans : prints];
  const fits = (request: InputCommand, i: number) =>
    responses[i].command !== (request.kind === 'print' ? 'execute' : 'print');
  if (requests.length !== responses.length || !requests.every(fits)) return undefined;
  return new Map(requests.map((request, i) => [request, responses[i]]));
}

/** Says why a print cannot be taken for a whole plan. `count` is its number of moves, if it must list them all. */
function findReadProblem(
  { malformedLine, ellipsisLine, errorLine, statedCount }: PrintedReshard,
  count: number | undefined,
  isExecuted: boolean,
): string | undefined {
  if (malformedLine !== undefined) return `line ${malformedLine} is not a triplet such as "(2007, c1, c2)"`;
  if (count === undefined) return undefined;
  // A migration may fail, and ExecuteReshard may count only the moves that succeeded.
  if (errorLine !== undefined && (!isExecuted || count === 0)) return `line ${errorLine} reports an error`;
  if (statedCount !== undefined && (isExecuted ? statedCount > count : statedCount !== count))
    return `it announces ${pluralize(statedCount, 'move')}, but ${pluralize(count, 'triplet')} could be parsed`;
  if (ellipsisLine !== undefined && statedCount !== count) return `line ${ellipsisLine} shortens the list of moves`;
  return undefined;
}

/** Checks the triplets of an output, and records in `owners` what they may have changed. */
export function createReshardChecker(
  bank: BankLayout,
  owners: PossibleOwners,
  availability: NodeAvailability,
  { reportError, reportUnreadable, accountName }: OutputHistoryBuilder,
  warn: (text: string) => void,
) {
  /** The transfers of all sets so far, and those that were not shown to fail. */
  const transfers = { requested: [] as TransferTuple[], unfailed: [] as TransferTuple[] };
  const setStart = { requested: 0, unfailed: 0 };
  /** The placements after the executed moves and after all printed moves, of this set and of all sets. */
  const [executedInSet, executed, printedInSet, printed] = [0, 1, 2, 3].map(() => new Map<string, number>());
  /** Whether the output has shown a plan for the transfers so far. */
  let hasPlan = false;

  function findInvalidMove({ account, from, to }: PrintedMove): string | undefined {
    const { clusters } = bank.config;
    if (!accountExists(account, bank)) return `there is no account ${accountName(account)}`;
    if (Math.max(from, to) >= clusters)
      return `there is no cluster c${Math.max(from, to) + 1}: the bank has ${pluralize(clusters, 'cluster')}`;
    const possible = owners.now(account);
    if (!possible.includes(from))
      return `account ${accountName(account)} is in ${possible.map((cluster) => `c${cluster + 1}`).join(' or ')}`;
    return from === to ? 'the source and the target are the same cluster' : undefined;
  }

  /** Reports the invalid triplets. Returns the others, without repetitions. */
  function selectValidMoves({ moves }: PrintedReshard, mayHoldTwoLists: boolean) {
    let isFlawed = false;
    const valid = new Map<string, PrintedMove>();
    for (const move of moves) {
      const earlier = valid.get(move.account);
      if (mayHoldTwoLists && earlier?.from === move.from && earlier.to === move.to) continue;
      const why =
        earlier === undefined
          ? findInvalidMove(move)
          : `line ${earlier.line} already moves account ${accountName(move.account)}`;
      if (why === undefined) valid.set(move.account, move);
      else {
        reportError(
          `the output shows the move (${move.account}, c${move.from + 1}, c${move.to + 1}), but ${why}`,
          move.line,
        );
        isFlawed = true;
      }
    }
    return { moves: [...valid.values()], isFlawed };
  }

  function windows(): TransferTuple[][] {
    const lists = (['requested', 'unfailed'] as const).flatMap((key) => [
      transfers[key].slice(setStart[key]),
      transfers[key],
    ]);
    const recent = lists.flatMap((list) => WINDOW_SIZES.filter((n) => n < list.length).map((n) => list.slice(-n)));
    return [...lists.slice(lists[0].length === 0 ? 1 : 0), ...recent];
  }

  function checkQuality(request: string, moves: readonly PrintedMove[], line: number, isExecuted: boolean): void {
    if (owners.isForgotten())
      return reportUnreadable(`cannot check the moves for ${request}, because earlier moves are not known`);
    const placements = printed.size === 0 ? [printed] : [executedInSet, executed, printedInSet, printed];
    const { errors, summary } = assessPlan(moves, bank, { windows: windows(), placements });
    for (const error of errors) reportError(error, line);
    const failed = moves.filter(({ hasFailed }) => hasFailed).length;
    const outcome =
      isExecuted && failed > 0 ? `; the output shows ${pluralize(failed, 'move')} of this plan as failed` : '';
    if (errors.length === 0) warn(`checked ${request}: ${isExecuted ? 'a plan of ' : ''}${summary}${outcome}`);
  }

  function recordMoves(moves: readonly PrintedMove[], isExecuted: boolean, mayHaveFailed: boolean): void {
    for (const { account, from, to, hasFailed } of moves) {
      const isDone = isExecuted && !hasFailed;
      const isCertain = isDone && !mayHaveFailed && availability.hasMajority(from) && availability.hasMajority(to);
      owners.set(account, isCertain ? [to] : [from, to]);
      for (const placement of [printedInSet, printed, ...(isDone ? [executedInSet, executed] : [])])
        placement.set(account, to);
    }
  }

  /** `mayHoldTwoLists`: the print may include that of a following ExecuteReshard. */
  function checkPrint(request: string, print: PrintedReshard, isExecuted: boolean, mayHoldTwoLists: boolean): void {
    const { moves, isFlawed } = selectValidMoves(print, mayHoldTwoLists);
    // ExecuteReshard need not repeat a plan that has been printed. Any other move makes it a new plan.
    const repeatsPlan = isExecuted && hasPlan && moves.every(({ account, to }) => printed.get(account) === to);
    const why = findReadProblem(print, isFlawed || repeatsPlan ? undefined : moves.length, isExecuted);
    if (why !== undefined) {
      reportUnreadable(`cannot read the output for ${request}: ${why}`);
      owners.forget();
    } else if (!isFlawed && !repeatsPlan) checkQuality(request, moves, print.line, isExecuted);
    else if (!isFlawed) warn(`checked ${request}: no move contradicts the owners of the accounts`);
    const { mentionsFailure, errorLine, statedCount = moves.length } = print;
    // A failure that the output attributes to certain moves says nothing about the others.
    const isUnexplained = mentionsFailure === true && !moves.some(({ hasFailed }) => hasFailed);
    recordMoves(moves, isExecuted, isUnexplained || errorLine !== undefined || statedCount < moves.length);
    hasPlan = true;
  }

  return {
    startSet(): void {
      owners.startSet();
      executedInSet.clear();
      printedInSet.clear();
      setStart.requested = transfers.requested.length;
      setStart.unfailed = transfers.unfailed.length;
      hasPlan = false;
    },
    addTransfer(transfer: TransferTuple, hasFailed: boolean): void {
      hasPlan = false;
      if (!accountExists(transfer.from, bank) || !accountExists(transfer.to, bank)) return;
      transfers.requested.push(transfer);
      if (!hasFailed) transfers.unfailed.push(transfer);
    },
    /** Checks a command's print. `matches` is the result of `matchReshardPrints`, and `next` the following command. */
    checkCommand(
      command: InputCommand,
      next: InputCommand | undefined,
      matches: ReadonlyMap<InputCommand, PrintedReshard> | undefined,
    ): void {
      const isExecuted = command.kind === 'reshard';
      const request = `${isExecuted ? 'ExecuteReshard' : 'PrintReshard'} on line ${command.line} of the input`;
      const print = matches?.get(command);
      if (print !== undefined) checkPrint(request, print, isExecuted, next?.kind === 'reshard' && !matches!.has(next));
      else if (!isExecuted || !hasPlan) {
        reportUnreadable(
          `cannot identify the output for ${request}: expected one list of triplets such as "(2007, c1, c2)", or "no moves", per command`,
        );
        owners.forget();
      }
    },
    /** Checks triplets that the user asked for at the program's prompt, after the set. */
    checkUnrequested: (print: PrintedReshard) =>
      checkPrint(`the triplets from line ${print.line} on`, print, print.command === 'execute', false),
  };
}
