import { displayNameOfAccount } from '../../../../history/account-names.js';
import type { OutputContext } from '../../reader/tokens.js';
import { type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import { accountsOfCommand } from './bank-layout.js';
import { type InputCommand, isBalancePrintCommand, type TransferSet } from './input-parser.js';
import { type ClusterOutputLine, showsBalances, type TransferOutputLine } from './output-line.js';
import { createPossibleBalances } from './possible-balances.js';

/** A row with more accounts than this is treated as a PrintDB, even without a title. */
const MAX_CHOSEN_ACCOUNTS = 20;

type BalanceLine = Extract<ClusterOutputLine, { kind: 'read' | 'replicas' | 'table-row' }>;
type Shown = { node?: number; account?: string; value: number };

/**
 * Returns a function that removes a set's side balances: those on debug lines, and those printed while transfers were
 * running. The input does not ask for them and their moment is not known, so they cannot prove a violation. But one that
 * a replay of the transfers does not give may be a second value for a result, and is added to `unread`.
 */
export function createSideBalanceFilter(
  { initialBalance, nodes, usesLetters, accounts, holdersOf }: OutputContext,
  resetsBetweenSets: boolean,
  unread: Map<{ line: number }, string>,
  doubts: Map<{ line: number }, string>,
) {
  const addDoubt = (entry: ClusterOutputLine) => void doubts.set(entry, 'cannot be read with certainty');
  /** Every balance that each account has had, and the last of them. */
  const past = new Map<string, Set<number>>();
  const current = new Map<string, number>();
  const amounts = new Map<string, Set<number>>();
  const possible = createPossibleBalances(initialBalance);
  const mayLag = new Set<number | 'leader'>();
  /** The accounts of transfers that may have found no majority. */
  const undecided = new Set<string>();
  const balanceOf = (account: string) => current.get(account) ?? initialBalance;
  const pastOf = (account: string) => past.getOrInsertComputed(account, () => new Set([initialBalance]));

  /** Whether the account had the balance, or would have had it with one transfer earlier or later. */
  function isNearPast(account: string, value: number): boolean {
    return [...(amounts.get(account) ?? [])].some(
      (amount) => pastOf(account).has(value + amount) || pastOf(account).has(value - amount),
    );
  }

  /** Whether a number is the amount of one of the account's transfers, or its net change. */
  function isChange(account: string, value: number): boolean {
    const net = Math.abs(balanceOf(account) - initialBalance);
    return [0, net, ...(amounts.get(account) ?? [])].includes(Math.abs(value));
  }

  function apply({ from, to, amount }: TransferTuple): void {
    pastOf(from).add(current.set(from, balanceOf(from) - amount).get(from)!);
    pastOf(to).add(current.set(to, balanceOf(to) + amount).get(to)!);
  }

  return ({ commands, live }: TransferSet, printed: readonly ClusterOutputLine[]): ClusterOutputLine[] => {
    if (resetsBetweenSets) for (const state of [past, current, amounts, mayLag, undecided]) state.clear();
    const down = new Set(commands.flatMap((command) => (command.kind === 'fail' ? command.node : [])));
    for (let node = 1; node <= nodes; node++) if (live?.includes(node) === false) down.add(node);
    for (const node of down) mayLag.add(node);
    for (const command of commands) {
      if (command.kind !== 'transfer') continue;
      possible.addTransfer(command);
      for (const account of [command.from, command.to])
        amounts.getOrInsertComputed(account, () => new Set()).add(command.amount);
    }
    const sequential = listSequentialReads(commands, balanceOf);
    const decided = new Set(
      printed
        .filter(isOutcome)
        .filter(({ result }) => result !== 'queued')
        .map(transferTupleKey),
    );
    const open = commands
      .filter((command) => command.kind === 'transfer')
      .filter((one) => !decided.has(transferTupleKey(one)));
    for (const transfer of open) if (balanceOf(transfer.from) >= transfer.amount) apply(transfer);
    const { side, unrequestedReads } = findSideLines(commands, printed, initialBalance, addDoubt);
    const kept = new Set(
      printed
        .filter((entry) => !side.has(entry))
        .flatMap(listBalances)
        .map(({ account, value }) => `${account} ${value}`),
    );
    const lastOutcome = printed.findLastIndex(isOutcome);
    /** The balances that are not the current ones. They may belong to the next outcome, or to any moment. */
    const others: (Shown & { entry: ClusterOutputLine; isPast: boolean })[] = [];
    let early: typeof others = [];
    for (const [i, entry] of printed.entries()) {
      if (isOutcome(entry)) {
        if (
          entry.isGuess &&
          entry.result !== 'queued' &&
          (entry.result === 'done') !== balanceOf(entry.from) >= entry.amount
        )
          addDoubt(entry);
        if (entry.result === 'done') apply(entry);
        for (const one of early) if (one.value !== balanceOf(one.account!)) others.push(one);
        early = [];
      } else if (entry.kind === 'mention' || side.has(entry))
        for (const shown of entry.kind === 'mention' ? [entry] : listBalances(entry)) {
          if (shown.account !== undefined && shown.value === balanceOf(shown.account)) continue;
          const isTimed = entry.kind === 'mention' ? entry.when === 'now' && i > lastOutcome : true;
          const isPast =
            !isTimed ||
            mayLag.has(shown.node!) ||
            mayLag.has('leader') ||
            (open.length > 0 && (entry.kind !== 'replicas' || !entry.isTitled));
          (i < lastOutcome ? early : others).push({ ...shown, entry, isPast });
        }
    }
    // These may come from a node that is behind, so only a balance that no node ever had proves a violation.
    for (const read of unrequestedReads) {
      const { account, balance, isListed } = read;
      if (balance !== balanceOf(account) && (!isListed || possible.has(account, balance))) addDoubt(read);
    }
    const anyPast = new Set([initialBalance, ...[...past.values()].flatMap((values) => [...values])]);
    const conflicts = others.filter(({ account, value, isPast, entry }) => {
      if (kept.size > 0 && !claimsBalance(entry, account !== undefined && (usesLetters || accounts.has(account))))
        return false;
      if (account === undefined) return !anyPast.has(value);
      if (entry.kind === 'mention' && entry.mayBeChange && isChange(account, value)) return false;
      if (isPast && entry.kind === 'mention' && kept.size > 0 && isNearPast(account, value)) return false;
      return !kept.has(`${account} ${value}`) && !(isPast && pastOf(account).has(value));
    });
    for (const { entry } of conflicts) unread.set(entry, 'may show a balance that the transfers do not give');
    const results = printed.filter((entry) => entry.kind !== 'mention' && !side.has(entry));
    const isRequested = commands.some(isBalancePrintCommand);
    const lacksMajority = (account: string) =>
      2 * holdersOf(account).filter((node) => down.has(node)).length >= holdersOf(account).length;
    for (const { from, to } of open) if (lacksMajority(from) || lacksMajority(to)) undecided.add(from).add(to);
    const changed = [...new Set(commands.flatMap(accountsOfCommand))].filter(
      (account) => balanceOf(account) !== initialBalance && !undecided.has(account),
    );
    for (const entry of results.filter(showsBalances)) {
      const shown = listBalances(entry);
      // A guess that the replay confirms is not the cause of a failure.
      const isConfirmed = () =>
        entry.kind === 'read'
          ? sequential.has(`${entry.account} ${entry.balance}`)
          : !isRequested && shown.every(({ account, value }) => account !== undefined && value === balanceOf(account));
      if (entry.isGuess && !isConfirmed()) addDoubt(entry);
      if (
        entry.kind !== 'table-row' ||
        entry.balances === undefined ||
        (!entry.isGuess &&
          !entry.isHeadingOnly &&
          (isRequested || entry.isPrintDb || shown.length > MAX_CHOSEN_ACCOUNTS))
      )
        continue;
      const listed = new Set(shown.map(({ account }) => account));
      const omitted = changed.find((account) => !listed.has(account) && holdersOf(account).includes(entry.node));
      if (omitted !== undefined && !down.has(entry.node))
        doubts.set(
          entry,
          `has no balance of account ${displayNameOfAccount({ accountLetters: usesLetters }, omitted)}`,
        );
    }
    const staysDown = (node = 0) =>
      down.has(node) && commands.findLast((command) => 'node' in command && command.node === node)?.kind !== 'recover';
    return results.filter((entry) => entry.kind !== 'unread' || !staysDown(entry.unlessDown));
  };
}

/** Returns the account and balance of each read if the commands run one after the other. */
function listSequentialReads(commands: readonly InputCommand[], initial: (account: string) => number): Set<string> {
  const balances = new Map<string, number>();
  const balanceOf = (account: string) => balances.get(account) ?? initial(account);
  const reads = new Set<string>();
  for (const command of commands) {
    if (command.kind === 'read') reads.add(`${command.account} ${balanceOf(command.account)}`);
    if (command.kind !== 'transfer' || balanceOf(command.from) < command.amount) continue;
    balances.set(command.from, balanceOf(command.from) - command.amount);
    balances.set(command.to, balanceOf(command.to) + command.amount);
  }
  return reads;
}

/** Whether a line calls its number a balance. Beside real prints, other numbers are ports, counts and the like. */
function claimsBalance(entry: ClusterOutputLine, hasKnownAccount: boolean): boolean {
  if (entry.kind === 'read' && entry.isListed) return true;
  if (entry.kind === 'mention' && entry.isPair) return true;
  if (entry.kind === 'mention' || entry.kind === 'read') return entry.isLabeled && hasKnownAccount;
  return hasKnownAccount || (showsBalances(entry) && !entry.isGuess && (entry.isTitled === true || !entry.isPartial));
}

function isOutcome(entry: ClusterOutputLine): entry is TransferOutputLine {
  return entry.kind === 'transfer' && entry.result !== 'unclear';
}

function listBalances(entry: ClusterOutputLine): Shown[] {
  if (entry.kind === 'read') return [{ account: entry.account, value: entry.balance }];
  if (entry.kind === 'table-row')
    return (entry.balances ?? []).map(([account, value]) => ({ node: entry.node, account, value }));
  if (entry.kind !== 'replicas') return [];
  return entry.balances.flatMap(([node, value]) =>
    value === undefined ? [] : { node, account: entry.account, value },
  );
}

/**
 * `side` has the lines of balances that answer no command of the input, and no command that was typed between them.
 * `unrequestedReads` are the balances without a node that end a set in place of a print.
 */
function findSideLines(
  commands: readonly InputCommand[],
  printed: readonly ClusterOutputLine[],
  initialBalance: number,
  addDoubt: (entry: ClusterOutputLine) => void,
) {
  /** For each transfer, the batches of consecutive transfers that request it, last first. */
  const batches = new Map<string, number[]>();
  const reads = new Map<string, number>();
  let batch = 0;
  for (const command of commands.toReversed()) {
    if (command.kind === 'transfer') batches.getOrInsertComputed(transferTupleKey(command), () => []).push(batch);
    else batch++;
    if (command.kind === 'read') reads.set(command.account, (reads.get(command.account) ?? 0) + 1);
  }
  const requestsPrints = commands.some(isBalancePrintCommand);
  const isWeak = (entry: BalanceLine) =>
    entry.kind === 'read' || (!entry.isTitled && ((entry.isGuess && !requestsPrints) || entry.isPartial));
  const lastPrint = printed.findLastIndex((entry) => showsBalances(entry) && !isWeak(entry));
  const firstTitled = printed.findIndex((entry) => showsBalances(entry) && entry.isTitled);
  const hasLabeledReads = printed.some((entry) => entry.kind === 'read' && entry.isLabeled);
  const hasOutcomes = printed.some(isOutcome);
  const side = new Set<ClusterOutputLine>();
  const answers = new Map<string, ClusterOutputLine>();
  /** The prints since the last outcome, and the batch of that outcome. */
  let pending: BalanceLine[] = [];
  let previous: number | undefined;
  for (const [i, entry] of printed.entries()) {
    if (entry.kind === 'read' && (entry.isLabeled || !hasLabeledReads) && (reads.get(entry.account) ?? 0) > 0) {
      reads.set(entry.account, reads.get(entry.account)! - 1);
      answers.set(entry.account, entry);
    } else if (showsBalances(entry)) {
      // Of more reads than the input has, the wrong one may have been taken for the answer.
      if (
        entry.kind === 'read' &&
        entry.isLabeled &&
        listBalances(answers.get(entry.account) ?? entry)[0].value !== entry.balance
      )
        addDoubt(entry);
      if ((isWeak(entry) && lastPrint >= 0) || (i < firstTitled && !hasOutcomes && !requestsPrints)) side.add(entry);
      else pending.push(entry);
    }
    const own = isOutcome(entry) ? batches.get(transferTupleKey(entry))?.pop() : undefined;
    if (own === undefined || (entry as TransferOutputLine).wasQueued) continue;
    const isInitial = pending.flatMap(listBalances).every(({ value }) => value === initialBalance);
    const isBeforeAll = commands[0].kind === 'transfer' && (isInitial || lastPrint > i);
    for (const print of pending)
      if (
        previous === undefined ? isBeforeAll : own === previous || isWeak(print) || !(print.isTitled || requestsPrints)
      )
        side.add(print);
    [previous, pending] = [own, []];
  }
  // Without outcomes, nothing shows whether a balance was printed before the last transfer.
  const last = new Map<string, number>();
  for (const entry of pending) {
    const shown = listBalances(entry).map(({ node, account, value }) => [`${node} ${account}`, value] as const);
    const hasChanged = shown.some(([key, value]) => (last.get(key) ?? value) !== value);
    if (entry.kind !== 'read' && hasChanged && !hasOutcomes && !requestsPrints) addDoubt(entry);
    for (const [key, value] of shown) last.set(key, value);
  }

  return { side, unrequestedReads: pending.filter((entry) => entry.kind === 'read') };
}
