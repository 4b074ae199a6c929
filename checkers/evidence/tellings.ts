import type { History } from '../../src/history/history.js';
import { type Answer, answersOf, resultsOf, type Told } from './answers.js';
import { holdersIn } from './holders.js';
import { kept } from './kept.js';
import { nodeAt } from './lives.js';
import { firstAbove } from './numbers.js';
import { oncePerHistory } from './once-per-history.js';
import { operationsOf } from './operations.js';
import { ordersOf } from './orders.js';
import { rowsOf, txAt } from './rows.js';

/** A balance that a node tells somebody, wherever it says so. */
export interface Telling {
  row: number;
  /** The row in which it was first asked for. */
  asked: number;
  node: string;
  account: string;
  balance: number;
  /** Of the account; NaN where it is not told. */
  version: number;
  /** The set of writes that the balance reflects, as it was told: see WriteSetSpec. */
  seen: unknown;
  also: unknown;
  /** The transaction that it speaks of, '' if none. */
  tx: string;
  /** Told as what the transaction made of the account, as a reason to refuse it, to whoever asked, in an event of its node, at the end. */
  as: 'made' | 'refused' | 'read' | 'event' | 'dump';
}

/** Balances that clients, and the harness at the end, were told in results: in the order of the history. */
export const resultTellings: (history: History) => readonly Telling[] = oncePerHistory((history) => {
  const tellings: Telling[] = [];
  for (const told of resultsOf(history)) if (told.node !== '') readTellings(history, told, tellings);
  return tellings;
});

/** Balances that nodes answered from their own copies, each in the message by which its node said it first. */
export const ownTellings: (history: History) => readonly Telling[] = oncePerHistory((history) => {
  const { ofNode, ofAccount } = holdersIn(history);
  const originOf = originsOf(history);
  const tellings: Telling[] = [];
  for (const answer of answersOf(history)) {
    const row = originOf(answer);
    readTellings(history, { ...answer, row, node: nodeAt(history, row), result: history.body(answer.row) }, tellings);
  }
  // Of a payment that concerns others, too, a node tells what they said of theirs.
  return tellings.filter(({ node, account, row }) => ofNode(node) === ofAccount(account, row));
});

function readTellings(history: History, { operation, row, node, result }: Told, tellings: Telling[]): void {
  const invoke = operationsOf(history).invoke[operation];
  const name = txAt(history, invoke);
  const tx = typeof name === 'string' ? name : '';
  // Who is asked again for the same transaction may say again what he said.
  const order = ordersOf(history).get(tx);
  const asked = order?.row ?? invoke;
  const { legs, accounts, result: word } = result;
  const about = word === 'refused' ? 'refused' : order === undefined ? 'read' : 'made';
  const as = Array.isArray(legs) ? 'made' : Array.isArray(accounts) ? 'dump' : about;
  for (const told of [legs, accounts, [result]].find(Array.isArray) as unknown[]) {
    const { account, version, balance, seen, also } = (told ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string' || typeof balance !== 'number') continue;
    const number = typeof version === 'number' ? version : Number.NaN;
    // No spread: this is a hot path, and a spread costs ten times the literal.
    tellings.push({ row, asked, node, account, balance, version: number, seen, also, tx, as });
  }
}

/**
 * The message by which an answer was first said. A node may ask another one, which sends it the answer whole, within a message:
 * then this says nothing of the copy of who hands it on. O(deliveries), and of each answer those that came meanwhile.
 */
export const originsOf = oncePerHistory((history): ((answer: Answer) => number) => {
  const { process, processes, ref, type } = history;
  const within = (row: number) =>
    Object.values(history.body(row)).filter((part) => typeof (part as Fields | null)?.type === 'string') as Fields[];
  /** By type of message: whether such ones have others within. */
  const isEnvelope = new Map<number, boolean>();
  const given = processes.map((): number[] => []);
  for (const row of rowsOf(history, 'relay', 'deliver')) {
    const sent = ref[row];
    if (sent < 0 || processes[process[sent]].role !== 'node') continue;
    if (kept(isEnvelope, type[sent], () => within(sent).length > 0)) given[process[row]].push(row);
  }
  return ({ request, row: last }) => {
    const said = history.body(last);
    const isSame = (one: Fields) => ['type', 'tx', 'account', 'version'].every((field) => one[field] === said[field]);
    for (let row = last; ; ) {
      const rows = given[process[row]];
      const meanwhile = rows.slice(firstAbove(rows, request), firstAbove(rows, row));
      const from = meanwhile.find((one) => within(ref[one]).some(isSame));
      if (from === undefined) return row;
      row = ref[from];
    }
  };
});

type Fields = Record<string, unknown>;
