import type { History } from '../../../src/history/history.js';
import { getOrCreate } from '../collections.js';
import { firstAbove } from '../numbers.js';
import { clientOperationsOf, ENDED_FAIL } from '../operations.js';
import { parseTransferTerms } from '../transfer-requests.js';
import { packWriteId } from '../write-set.js';
import type { ResultDecoder, SessionReadState } from './log.js';

type Fields = Record<string, unknown>;

/** What was written to an account: all that may have had an effect, in its order. */
interface AccountWrites {
  /** Its stream; -1 where it is not of one session, or not known in full: then nothing is told of it. */
  stream: number;
  session: number;
  /** Rows of the invoke of each write, ascending. */
  rows: number[];
  changes: number[];
  /** What as many of them come to. */
  sums: number[];
}

/**
 * Results tell nothing but balances. Of an account that one session alone writes, a balance tells which writes it
 * reflects, where only one choice of them makes it; of all others the state stays unclear.
 */
export function createBalanceDecoder(history: History, streams: string[]): ResultDecoder {
  const { accounts } = history.header;
  const { args: argsOf, result: resultOf, invoke, end } = clientOperationsOf(history);
  const written = indexWritesByAccount(history, streams);
  const solve = createSubsetSolver();

  return (writer) => {
    const { operation, session, outcome } = writer;
    const [args, result] = [argsOf(operation), resultOf(operation)];
    const { balance } = result;
    const isWrite = outcome === 'applied';
    const changes = changesIn(history, args);
    const knownStreams = changes
      .flatMap(({ account }) => written.get(account) ?? [])
      .filter(({ stream }) => stream >= 0);
    const writes = isWrite
      ? knownStreams.map(({ stream, rows }) => ({
          stream,
          seq: firstAbove(rows, invoke[operation]),
          writer,
          index: -1,
        }))
      : [];
    if (typeof balance !== 'number') {
      // Of a refusal that tells no balance: whether all writes of its own session leave enough for it.
      const [{ account, change } = { account: '', change: 0 }] = changes;
      const isOwn = outcome === 'refused' && changes.length === 1 && knownStreams[0]?.session === session;
      const lacksOwnWrites =
        isOwn &&
        accounts[account] + knownStreams[0].sums[firstAbove(knownStreams[0].rows, end[operation])] + change >= 0;
      return { state: lacksOwnWrites || outcome === 'read' ? 'unclear' : 'silent', writes, lacksOwnWrites };
    }
    const account = accountOf(history, args, result, isWrite ? changes[0]?.account : undefined);
    const all = written.get(account) ?? written.get('');
    if (accounts[account] === undefined || all?.stream === -1) return { state: 'unclear', writes };
    if (all === undefined) return { state: { streams: [], upTo: [] }, writes };
    // A write's own result: the state that it was applied to is without it, and it is the last one.
    const own = isWrite ? changes.find((change) => change.account === account)?.change : undefined;
    const possible = firstAbove(all.rows, end[operation]) - (own === undefined ? 0 : 1);
    const shortfall = accounts[account] + all.sums[possible] - (balance - (own ?? 0));
    const missing = solve(all.changes, possible, shortfall);
    const lacksOwnWrites = !isWrite && session === all.session && shortfall !== 0;
    return {
      state: missing === undefined ? 'unclear' : stateWithout(missing, all.stream, possible),
      writes,
      lacksOwnWrites,
    };
  };
}

function stateWithout(missing: readonly number[], stream: number, possible: number): SessionReadState {
  const [upTo = possible] = missing;
  const extra: number[] = [];
  for (let k = upTo; k < possible; k++) if (!missing.includes(k)) extra.push(packWriteId(stream, k + 1));
  return { streams: [stream], upTo: [upTo], extra: extra.length > 0 ? extra : undefined };
}

/** What was written to each account, '' where its client does not say. What is of one session, and clear, is a stream. */
function indexWritesByAccount(history: History, streams: string[]): Map<string, AccountWrites> {
  const operations = clientOperationsOf(history);
  const byAccount = new Map<string, AccountWrites>();
  const unclear = new Set<AccountWrites>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.ending[i] === ENDED_FAIL || operations.result(i).result === 'refused') continue;
    const [session, row] = [operations.session[i], operations.invoke[i]];
    for (const { account, change } of changesIn(history, operations.args(i))) {
      const all = getOrCreate(byAccount, account, () => ({ stream: -1, session, rows: [], changes: [], sums: [0] }));
      const isClear = change !== 0 && all.rows.at(-1) !== row && operations.isRepeated[i] === 0;
      if (all.session !== session || !isClear) unclear.add(all);
      all.rows.push(row);
      all.changes.push(change);
      all.sums.push(all.sums.at(-1)! + change);
    }
  }
  // What was written to an account without a name may have been written to any.
  for (const [account, all] of byAccount.has('') ? [] : byAccount)
    if (!unclear.has(all)) all.stream = streams.push(account) - 1;
  return byAccount;
}

/** Which accounts an operation changes, and by how much; 0: that is not known. */
function changesIn(history: History, args: Fields): { account: string; change: number }[] {
  const terms = parseTransferTerms(history, args);
  if (terms === undefined || args.change === 0) return [];
  const { account, to, amount, change } = terms;
  const changes = [{ account, change: change || 0 }];
  return to === '' ? changes : [...changes, { account: to, change: amount || 0 }];
}

/** The account that an operation concerns: as its result, request or changes say, or the only one; else ''. */
function accountOf(history: History, args: Fields, result: Fields, changed: string | undefined): string {
  if (typeof result.account === 'string') return result.account;
  if (typeof args.account === 'string') return args.account;
  const names = Object.keys(history.header.accounts);
  return changed ?? (names.length === 1 ? names[0] : '');
}

/** Steps of all searches together for one history, and changes that one may choose from. */
const MAX_SEARCH_STEPS = 2_000_000;
const MAX_CHANGES = 4096;

/**
 * Which of the first `count` of these changes add up to what a balance lacks? Their places, ascending; undefined where no
 * choice does, or more than one, or there are too many to try. That is SUBSET-SUM: a search that goes no further where what
 * is left cannot make up the difference.
 */
function createSubsetSolver(): (changes: readonly number[], count: number, shortfall: number) => number[] | undefined {
  let budget = MAX_SEARCH_STEPS;
  return (changes, count, shortfall) => {
    budget -= count;
    if (budget < 0 || count > MAX_CHANGES) return undefined;
    // What the changes from k on can make at least and at most.
    const [min, max] = [new Float64Array(count + 1), new Float64Array(count + 1)];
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
      search(k + 1, rest - changes[k]);
      chosen.pop();
      search(k + 1, rest);
    }
    search(0, shortfall);
    return budget >= 0 && found.length === 1 ? found[0] : undefined;
  };
}
