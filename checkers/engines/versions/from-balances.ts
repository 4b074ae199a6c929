/**
 * Finds out from a balance which writes a reply reflects. With a = 100 at first:
 *
 *     c1 deposits 1, 2 and 4     the writes 1, 2 and 3 of a's stream, which numbers the writes to one account
 *     c1 reads 105               all three would give 107, so the shortfall is 2, and only write 2 explains that
 *
 * The state is then "up to write 1, and the extra write 3". It is `unclear` if no single subset explains the balance, and `silent`
 * if the reply to an update has no balance and proves nothing else.
 */

import type { History } from '../../../src/history/history.js';
import {
  addExact,
  type ExactNumber,
  isExactNumber,
  isNegative,
  subtractExact,
  sumExact,
} from '../../../src/support/exact-numbers.js';
import { firstAbove } from '../../../src/support/numbers.js';
import type { LegChange } from '../../evidence/bank/legs.js';
import { inferUpdate } from '../../evidence/bank/updates.js';
import { clientOperationsOf, ENDED_FAIL } from '../../evidence/calls/operations.js';
import type { ResultDecoder, SessionReadState } from '../../evidence/versions/steps.js';
import { packWriteId } from '../../evidence/versions/write-set.js';
import { createUniqueSubsetSearch } from '../sums/unique-subset.js';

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
  const findUniqueSubset = createUniqueSubsetSearch();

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
    const missing = findUniqueSubset(all.changes, possible, shortfall);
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
function changesIn({ header }: History, args: Fields): LegChange[] {
  const update = args.change === 0 ? undefined : inferUpdate(header, args);
  return update?.requested.map(({ account, change }) => ({ account, change: change || 0 })) ?? [];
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
