import type { History } from '../../src/history/history.js';
import { first, shown, transactionsOf } from '../atomic-commit/transactions.js';
import { kept } from '../evidence/kept.js';
import { isAlive } from '../evidence/lives.js';
import { firstAbove } from '../evidence/numbers.js';
import type { Order } from '../evidence/orders.js';
import { postingsOf } from '../evidence/postings.js';
import { ownTellings, resultTellings, type Telling } from '../evidence/tellings.js';
import { toldSet, writeOf } from '../evidence/told-set.js';
import { step } from '../verdict/findings.js';
import { tellBalance, whoTells } from './balance.js';
import type { Bank } from './bank.js';

/** Whatever is told of an account is as new as whoever tells it had shown to know, and no newer than what had been asked for. */
export function judgeAge(bank: Bank): void {
  const made = changesMade(bank);
  judgeUnasked(bank, made);
  if (bank.history.header.spec.atomicCommit !== undefined) judgeUndecided(bank, made);
  judgeOld(bank);
}

/**
 * Nobody knows of a change before a client has asked for it, whatever a read promises. Where several are told to have made
 * one version, the one that was asked for first counts. O(postings + tellings).
 */
function judgeUnasked(bank: Bank, made: Made): void {
  const { history, holders, suspect } = bank;
  for (const telling of resultTellings(history)) {
    // Of whom something else is wrong already, that explains it.
    if (suspect.has(telling.node) || suspect.has(holders.names[holders.ofAccount(telling.account)])) continue;
    for (const { stream, upTo } of reflected(history, telling)) {
      const known = made.get(stream);
      const order = known?.latest[firstAbove(known.seqs, upTo) - 1];
      if (order === undefined || order.row < telling.row) continue;
      tellBalance(bank, telling, () => [
        `${whoTells(bank, telling)} that account ${telling.account} holds ${telling.balance}, which reflects ${bank.spell(order.tx)} before anybody had asked for that`,
        step('what was told', telling.row),
        step(`only then ${order.client} asks for it`, order.row),
      ]);
    }
  }
}

/**
 * Nor does anybody know of a change between groups while it may still be aborted: who coordinates, not before the vote of the
 * other group, and who does not, not before somebody has said that it is committed.
 */
function judgeUndecided(bank: Bank, made: Made): void {
  const { history, holders, suspect } = bank;
  for (const telling of ownTellings(history)) {
    const { as, node, account, version, balance, row } = telling;
    const known = as === 'made' || suspect.has(node) ? undefined : made.get(account);
    const order = known?.latest[firstAbove(known.seqs, version) - 1];
    const transaction = order && transactionsOf(history).get(order.tx);
    if (transaction === undefined) continue;
    const coordinates = first(transaction, 'prepare')?.group === holders.ofNode(node);
    const word = first(transaction, coordinates ? 'vote' : 'commit');
    if (word === undefined || word.row < row) continue;
    tellBalance(bank, telling, () => [
      `${node} says that account ${account} holds ${balance}, which reflects ${bank.spell(transaction.tx)} while that could still be aborted`,
      step(`what ${node} tells`, row),
      shown(word, 'only later '),
    ]);
  }
}

type Made = ReturnType<typeof changesMade>;

/** By stream: the numbers of its changes, ascending, and which order was asked for last of all that made those up to there. */
function changesMade({ history, orders }: Bank) {
  const made = new Map<string, Map<number, Order>>();
  const add = (stream: unknown, seq: unknown, order: Order | undefined) => {
    if (order === undefined || typeof seq !== 'number' || !(seq > 0)) return;
    const known = kept(made, String(stream), () => new Map());
    if (order.row < (known.get(seq)?.row ?? history.length)) known.set(seq, order);
  };
  for (const { by, seq, account, version, tx } of postingsOf(history).all)
    add(by || account, by === '' ? version : seq, orders.get(tx));
  for (const { as, account, version, tx } of resultTellings(history))
    if (as === 'made') add(account, version, orders.get(tx));
  for (const order of orders.values()) if (Array.isArray(order.write)) add(order.write[0], order.write[1], order);
  return new Map(
    Array.from(made, ([stream, known]) => {
      const seqs = [...known.keys()].sort((a, b) => a - b);
      const latest: Order[] = [];
      for (const seq of seqs) {
        const [order, before] = [known.get(seq)!, latest.at(-1)];
        latest.push(before !== undefined && before.row > order.row ? before : order);
      }
      return [stream, { seqs, latest }];
    }),
  );
}

/** How far what is told reaches: in the versions of its account, or in the writes that each node accepted. */
function reflected(history: History, telling: Telling): { stream: string; upTo: number }[] {
  if (!Number.isNaN(telling.version) && telling.seen === undefined)
    return [{ stream: telling.account, upTo: telling.version }];
  const { upTo = [], beyond = [] } = toldSet(history, telling) ?? {};
  const { nodes } = history.header;
  return [
    ...upTo.map((seq, stream) => ({ stream: nodes[stream], upTo: seq })),
    ...beyond.map(writeOf).map(({ stream, seq }) => ({ stream: nodes[stream], upTo: seq })),
  ];
}

/**
 * A node's own copy never goes back: whoever asks it is told nothing older than what it had told before he asked, be it as
 * a balance or as the reason for a refusal. Nodes may be behind each other. Where there are groups, an operation does not
 * say which of their nodes answered, and messages do. O(postings + tellings).
 */
function judgeOld(bank: Bank): void {
  const { history } = bank;
  const isGrouped = history.header.groups !== undefined;
  const isReborn = (node: string, from: number, to: number) =>
    history.processes.some(
      (one, p) => one.participant === node && isAlive(history, p, from) && !isAlive(history, p, to),
    );
  const spell = ({ balance, version }: Shown) =>
    Number.isNaN(version) ? `${balance}` : `${balance} at version ${version}`;
  /** By node (by its life, where that is known), account and stream of writes to it: how many of them the node had shown to know, ever more. */
  const shown = new Map<string, { telling: Shown; level: number }[]>();
  for (const telling of isGrouped ? shownInGroups(history) : resultTellings(history)) {
    const { node, account, version, seen, asked, row } = telling;
    const levels = Number.isNaN(version) || seen !== undefined ? toldSet(history, telling)?.upTo : [version];
    for (const [stream, level] of (levels ?? []).entries()) {
      const known = kept(shown, `${isGrouped ? history.process[row] : node} ${account} ${stream}`, () => []);
      const before = known.findLast((one) => one.telling.row < asked);
      if (before !== undefined && before.level > level && !isReborn(node, before.telling.row, row))
        tellBalance(bank, telling, () => [
          `${node} says that ${account} held ${spell(telling)}, although it had told a newer balance before it was asked: ${spell(before.telling)}`,
          step('the newer one', before.telling.row),
          step('the older one, to a later question', row),
        ]);
      if (level > (known.at(-1)?.level ?? 0)) known.push({ telling, level });
    }
  }
}

type Shown = Omit<Telling, 'as' | 'tx'>;

/** What nodes answered from their own copies, and what they reported of them, which nobody had asked for. */
function shownInGroups(history: History): Shown[] {
  const reported = postingsOf(history).all.map(({ row, node, account, balance, version }): Shown => {
    return { row, asked: -1, node, account, balance, version, seen: undefined, also: undefined };
  });
  return [...ownTellings(history), ...reported].sort((a, b) => a.row - b.row);
}
