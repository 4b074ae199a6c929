import type { History } from '../../src/history/history.js';
import { kept } from '../evidence/kept.js';
import { firstAbove } from '../evidence/numbers.js';
import { FAIL, operationsOf } from '../evidence/operations.js';
import { termsOf } from '../evidence/orders.js';
import { singleOf } from '../evidence/told-set.js';
import type { State, Teller } from './log.js';

type Fields = Record<string, unknown>;

/** What was written to an account: all that may have had an effect, in its order. */
interface Written {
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
export function tellBalances(history: History, streams: string[]): Teller {
  const { accounts } = history.header;
  const { asked: askedOf, result: resultOf, invoke, end } = operationsOf(history);
  const written = writtenTo(history, streams);
  const choose = createChooser();

  return (maker) => {
    const { operation, session, does } = maker;
    const [asked, result] = [askedOf(operation), resultOf(operation)];
    const { balance } = result;
    const isWrite = does === 'applied';
    const changes = changesIn(history, asked);
    const told = changes.flatMap(({ account }) => written.get(account) ?? []).filter(({ stream }) => stream >= 0);
    const writes = isWrite
      ? told.map(({ stream, rows }) => ({ stream, seq: firstAbove(rows, invoke[operation]), maker, place: -1 }))
      : [];
    if (typeof balance !== 'number') {
      // Of a refusal that tells no balance: whether all writes of its own session leave enough for it.
      const [{ account, change } = { account: '', change: 0 }] = changes;
      const isOwn = does === 'refused' && changes.length === 1 && told[0]?.session === session;
      const isShort = isOwn && accounts[account] + told[0].sums[firstAbove(told[0].rows, end[operation])] + change >= 0;
      return { state: isShort || does === 'read' ? 'unclear' : 'silent', writes, isShort };
    }
    const account = accountOf(history, asked, result, isWrite ? changes[0]?.account : undefined);
    const all = written.get(account) ?? written.get('');
    if (accounts[account] === undefined || all?.stream === -1) return { state: 'unclear', writes };
    if (all === undefined) return { state: { streams: [], upTo: [] }, writes };
    // A write's own result: the state that it was applied to is without it, and it is the last one.
    const own = isWrite ? changes.find((change) => change.account === account)?.change : undefined;
    const possible = firstAbove(all.rows, end[operation]) - (own === undefined ? 0 : 1);
    const lack = accounts[account] + all.sums[possible] - (balance - (own ?? 0));
    const missing = choose(all.changes, possible, lack);
    const isShort = !isWrite && session === all.session && lack !== 0;
    return { state: missing === undefined ? 'unclear' : stateWithout(missing, all.stream, possible), writes, isShort };
  };
}

function stateWithout(missing: readonly number[], stream: number, possible: number): State {
  const [upTo = possible] = missing;
  const beyond: number[] = [];
  for (let k = upTo; k < possible; k++) if (!missing.includes(k)) beyond.push(singleOf(stream, k + 1));
  return { streams: [stream], upTo: [upTo], beyond: beyond.length > 0 ? beyond : undefined };
}

/** What was written to each account, '' where its client does not say. What is of one session, and clear, is a stream. */
function writtenTo(history: History, streams: string[]): Map<string, Written> {
  const operations = operationsOf(history);
  const byAccount = new Map<string, Written>();
  const unclear = new Set<Written>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.ending[i] === FAIL || operations.result(i).result === 'refused') continue;
    const [session, row] = [operations.session[i], operations.invoke[i]];
    for (const { account, change } of changesIn(history, operations.asked(i))) {
      const all = kept(byAccount, account, () => ({ stream: -1, session, rows: [], changes: [], sums: [0] }));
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
function changesIn(history: History, asked: Fields): { account: string; change: number }[] {
  const terms = termsOf(history, asked);
  if (terms === undefined || asked.change === 0) return [];
  const { account, to, amount, change } = terms;
  const changes = [{ account, change: change || 0 }];
  return to === '' ? changes : [...changes, { account: to, change: amount || 0 }];
}

/** The account that an operation concerns: as its result, request or changes say, or the only one; else ''. */
function accountOf(history: History, asked: Fields, result: Fields, changed: string | undefined): string {
  if (typeof result.account === 'string') return result.account;
  if (typeof asked.account === 'string') return asked.account;
  const names = Object.keys(history.header.accounts);
  return changed ?? (names.length === 1 ? names[0] : '');
}

/** Steps of all searches together for one history, and changes that one may choose from. */
const BUDGET = 2_000_000;
const DEEPEST = 4096;

/**
 * Which of the first `count` of these changes add up to what a balance lacks? Their places, ascending; undefined where no
 * choice does, or more than one, or there are too many to try. That is SUBSET-SUM: a search that goes no further where what
 * is left cannot make up the difference.
 */
function createChooser(): (changes: readonly number[], count: number, lack: number) => number[] | undefined {
  let budget = BUDGET;
  return (changes, count, lack) => {
    budget -= count;
    if (budget < 0 || count > DEEPEST) return undefined;
    // What the changes from k on can make at least and at most.
    const [least, most] = [new Float64Array(count + 1), new Float64Array(count + 1)];
    for (let k = count - 1; k >= 0; k--) {
      least[k] = least[k + 1] + Math.min(changes[k], 0);
      most[k] = most[k + 1] + Math.max(changes[k], 0);
    }
    const chosen: number[] = [];
    const found: number[][] = [];
    function choose(k: number, rest: number): void {
      if (--budget < 0 || found.length > 1 || rest < least[k] || rest > most[k]) return;
      if (k === count) return void found.push([...chosen]);
      chosen.push(k);
      choose(k + 1, rest - changes[k]);
      chosen.pop();
      choose(k + 1, rest);
    }
    choose(0, lack);
    return budget >= 0 && found.length === 1 ? found[0] : undefined;
  };
}
