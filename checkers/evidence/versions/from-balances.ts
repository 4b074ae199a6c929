import type { History } from '../../../src/history/history.js';
import {
  absExact,
  addExact,
  areSmallIntegers,
  type CommonUnit,
  type ExactNumber,
  findCommonUnit,
  isExactNumber,
  isFiniteExact,
  isNegative,
  negateExact,
  subtractExact,
  sumExact,
  toExactNumber,
} from '../../../src/support/exact-numbers.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { parseTransferTerms } from '../bank/transfer-requests.js';
import { clientOperationsOf, ENDED_FAIL } from '../calls/operations.js';
import type { ResultDecoder, SessionReadState } from './steps.js';
import { packWriteId } from './write-set.js';

type Fields = Record<string, unknown>;

/** All writes to an account that may have taken effect, in invocation order. */
interface AccountWrites {
  /** The account's stream, or -1 if all its balances are unclear. */
  stream: number;
  /** The event at which a second session first writes to the account. Later balances are unclear. */
  sharedFrom: number;
  session: number;
  /** The invocation event of each write, ascending. */
  rows: number[];
  changes: ExactNumber[];
  /** Prefix sums of `changes`, starting with 0. */
  sums: ExactNumber[];
}

/**
 * Decodes results that contain only a balance. If a single session has written to an account, and exactly one subset of its
 * writes gives the balance, that subset is the state. In all other cases the state is unclear.
 */
export function createBalanceDecoder(history: History, streams: string[]): ResultDecoder {
  const { accounts } = history.header;
  const { args: argsOf, result: resultOf, invoke, end } = clientOperationsOf(history);
  const written = indexWritesByAccount(history, streams);
  const solve = createSubsetSolver();

  return (writer) => {
    const { operation, session, outcome } = writer;
    const args = argsOf(operation);
    const result = resultOf(operation);
    const { balance } = result;
    const isWrite = outcome === 'applied';
    const changes = changesIn(history, args);
    const isKnown = ({ stream, sharedFrom }: AccountWrites) => stream >= 0 && end[operation] < sharedFrom;
    const knownStreams = changes.flatMap(({ account }) => written.get(account) ?? []).filter(isKnown);
    const writes = isWrite
      ? knownStreams.map(({ stream, rows }) => ({
          stream,
          seq: firstAbove(rows, invoke[operation]),
          writer,
          index: -1,
        }))
      : [];
    if (!isExactNumber(balance)) {
      // A refusal without a balance is provably stale if the session's own writes leave enough money.
      const [{ account, change } = { account: '', change: 0 }] = changes;
      const [own] = knownStreams;
      const isOwn = outcome === 'refused' && changes.length === 1 && own?.session === session && account in accounts;
      const lacksOwnWrites =
        isOwn && !isNegative(sumExact([accounts[account], own.sums[firstAbove(own.rows, end[operation])], change]));
      return { state: lacksOwnWrites || outcome === 'read' ? 'unclear' : 'silent', writes, lacksOwnWrites };
    }
    const account = accountOf(history, args, result, isWrite ? changes[0]?.account : undefined);
    const all = written.get(account) ?? written.get('');
    if (accounts[account] === undefined || (all !== undefined && !isKnown(all))) return { state: 'unclear', writes };
    if (all === undefined) return { state: { streams: [], upTo: [] }, writes };
    // A write's result includes the write itself. Remove it to get the state that it was applied to.
    const own = isWrite ? changes.find((change) => change.account === account)?.change : undefined;
    const possible = firstAbove(all.rows, end[operation]) - (own === undefined ? 0 : 1);
    const shortfall = subtractExact(sumExact([accounts[account], all.sums[possible], own ?? 0]), balance);
    const missing = solve(all.changes, possible, shortfall);
    const lacksOwnWrites = !isWrite && session === all.session && shortfall !== 0;
    return {
      state: missing === undefined ? 'unclear' : stateWithout(missing, all.stream, possible),
      writes,
      lacksOwnWrites,
      matchesOwnWrites: !isWrite && session === all.session && shortfall === 0 && possible > 0,
    };
  };
}

function stateWithout(missing: readonly number[], stream: number, possible: number): SessionReadState {
  const [upTo = possible] = missing;
  const extra: number[] = [];
  for (let k = upTo; k < possible; k++) if (!missing.includes(k)) extra.push(packWriteId(stream, k + 1));
  return { streams: [stream], upTo: [upTo], extra: extra.length > 0 ? extra : undefined };
}

/**
 * Groups writes by account ('' if unnamed). Assigns a stream to each account whose changes are fully
 * known while it has a single writer.
 */
function indexWritesByAccount(history: History, streams: string[]): Map<string, AccountWrites> {
  const operations = clientOperationsOf(history);
  const byAccount = new Map<string, AccountWrites>();
  // The events of an imported history need not be in the order of time.
  const isTimed = history.header.host !== 'import';
  const unclear = new Set<AccountWrites>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.ending[i] === ENDED_FAIL || operations.result(i).result === 'refused') continue;
    const session = operations.session[i];
    const row = operations.invoke[i];
    for (const { account, change } of changesIn(history, operations.args(i))) {
      const all = byAccount.getOrInsertComputed(account, () => ({
        stream: -1,
        sharedFrom: Infinity,
        session,
        rows: [],
        changes: [],
        sums: [0],
      }));
      if (isTimed && all.session !== session) all.sharedFrom = Math.min(all.sharedFrom, row);
      if (row >= all.sharedFrom) continue;
      const isClear = change !== 0 && all.rows.at(-1) !== row && operations.isRepeated[i] === 0;
      if (all.session !== session || !isClear) unclear.add(all);
      all.rows.push(row);
      all.changes.push(change);
      all.sums.push(addExact(all.sums.at(-1)!, change));
    }
  }
  // A write that names no account may have gone to any of them, so no account gets a stream.
  for (const [account, all] of byAccount.has('') ? [] : byAccount)
    if (!unclear.has(all)) all.stream = streams.push(account) - 1;
  return byAccount;
}

/** Returns the accounts that an operation changes and the signed amounts. 0 means that the amount is unknown. */
function changesIn(history: History, args: Fields): { account: string; change: ExactNumber }[] {
  const terms = parseTransferTerms(history, args);
  if (terms === undefined || args.change === 0) return [];
  const { account, to, amount, change } = terms;
  // The terms have the nearest doubles.
  const size = absExact(toExactNumber(args.amount ?? args.change));
  const toExact = (term = 0): ExactNumber => {
    if (term === 0 || Math.abs(term) !== Number(size)) return term || 0;
    return term < 0 ? negateExact(size) : size;
  };
  const changes = [{ account, change: toExact(change) }];
  return to === '' ? changes : [...changes, { account: to, change: toExact(amount) }];
}

/**
 * Returns an operation's account from its result, arguments or changes. Falls back to the only account, or else to ''.
 */
function accountOf(history: History, args: Fields, result: Fields, changed: string | undefined): string {
  if (typeof result.account === 'string') return result.account;
  if (typeof args.account === 'string') return args.account;
  const names = Object.keys(history.header.accounts);
  return changed ?? (names.length === 1 ? names[0] : '');
}

/** The budget for all subset searches on one history. */
const MAX_SEARCH_STEPS = 2_000_000;
/** A single search considers at most this many changes. */
const MAX_CHANGES = 4096;

/**
 * Returns a solver that finds the subset of the first `count` changes that adds up to `shortfall`, as ascending
 * indices. It returns undefined if there is no such subset, more than one, or too many to try. This is the subset-sum
 * problem; the search prunes a branch when the remaining changes cannot make up the difference.
 */
function createSubsetSolver() {
  let budget = MAX_SEARCH_STEPS;
  const inUnits = new Map<readonly ExactNumber[], ReturnType<typeof countInUnits>>();
  return (amounts: readonly ExactNumber[], count: number, shortfall: ExactNumber): number[] | undefined => {
    budget -= count;
    if (budget < 0 || count > MAX_CHANGES || !isFiniteExact(shortfall)) return undefined;
    const { unit, changes } = inUnits.getOrInsertComputed(amounts, () => countInUnits(amounts.slice(0, MAX_CHANGES)));
    const target = unit.count(shortfall);
    if (changes === undefined || unit.times(target) !== shortfall) return undefined;
    // Bounds on the sum of any subset of the changes from index k on.
    const min = new Float64Array(count + 1);
    const max = new Float64Array(count + 1);
    for (let k = count - 1; k >= 0; k--) {
      min[k] = min[k + 1] + Math.min(changes[k], 0);
      max[k] = max[k + 1] + Math.max(changes[k], 0);
    }
    const chosen: number[] = [];
    const found: number[][] = [];
    function search(k: number, rest: number): void {
      if (--budget < 0 || found.length > 1 || rest < min[k] || rest > max[k]) return;
      if (k === count) return void found.push([...chosen]);
      chosen.push(k);
      search(k + 1, rest - changes![k]);
      chosen.pop();
      search(k + 1, rest);
    }
    search(0, Number(target));
    return budget >= 0 && found.length === 1 ? found[0] : undefined;
  };
}

/** Converts amounts to integers that doubles add without rounding. `changes` is undefined if they are too large for that. */
function countInUnits(amounts: readonly ExactNumber[]): { unit: CommonUnit; changes: number[] | undefined } {
  const unit = findCommonUnit(amounts);
  const changes = amounts.map((amount) => (isFiniteExact(amount) ? Number(unit.count(amount)) : Infinity));
  return { unit, changes: areSmallIntegers(changes) ? changes : undefined };
}
