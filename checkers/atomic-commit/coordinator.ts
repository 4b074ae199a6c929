import type { History } from '../../src/history/history.js';
import { finalPhase } from '../evidence/final-phase.js';
import { grouped } from '../evidence/kept.js';
import { runCourse } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { operationsOf } from '../evidence/operations.js';
import { ordersOf, spellOrder } from '../evidence/orders.js';
import { type Argument, type FindingsBuilder, step } from '../verdict/findings.js';
import { first, shown, type Transaction, transactionsOf } from './transactions.js';

const TERMS = ['from', 'to', 'amount'];

/** The harness names a transaction, too, when it asks what became of it. */
const invokesByTx = oncePerHistory((history) => {
  const { invoke, isHarness } = operationsOf(history);
  return grouped(
    invoke.filter((_, operation) => !isHarness(operation)),
    (row) => history.tx[row],
  );
});

/** Participants do what they are asked. Whoever asks them for something else than the client wanted is to blame for it. */
export function judgeTerms({ history, violation }: FindingsBuilder, transaction: Transaction): void {
  const { tx, deeds } = transaction;
  const order = ordersOf(history).get(tx);
  const byClient = first(transaction, 'prepare', -1);
  if (order === undefined && byClient !== undefined) {
    const summary = `${byClient.node} asked ${byClient.to} to prepare ${tx}, which is the name of no operation that it was given`;
    return violation('terms', summary, shown(byClient));
  }
  if (order === undefined) return;
  for (const deed of deeds.filter(({ does }) => does === 'prepare')) {
    const body = history.body(deed.row);
    const said = (body.command ?? body) as Record<string, unknown>;
    const differenceTo = (invoke: number) => {
      const asked = history.body(invoke);
      return TERMS.find(
        (term) => said[term] !== undefined && asked[term] !== undefined && `${said[term]}` !== `${asked[term]}`,
      );
    };
    const term = differenceTo(order.row);
    // A client may ask again under the same name for something else.
    const isAsked = (invoke: number) => differenceTo(invoke) === undefined;
    if (term === undefined || invokesByTx(history).get(history.tx[order.row])!.some(isAsked)) continue;
    const summary = `${deed.node} asked ${deed.to} to prepare ${tx} with "${term}" ${said[term]}, but it is ${spellOrder(order)}`;
    return violation('terms', summary, step('what was wanted', order.row), shown(deed));
  }
}

/** A client that coordinates calls done only what it has committed. */
export function judgeReport({ history, violation }: FindingsBuilder, transaction: Transaction): void {
  const { tx } = transaction;
  const [prepare, abort] = [first(transaction, 'prepare', -1), first(transaction, 'abort', -1)];
  const applied = ordersOf(history).get(tx)?.applied;
  if (prepare === undefined || applied === undefined || first(transaction, 'commit')) return;
  if (abort === undefined && runCourse(history).done < 0) return;
  const but = abort === undefined ? 'never told anybody to commit it' : `told ${abort.to} that it is aborted`;
  const summary = `${prepare.node}, which coordinates ${tx}, reported it as done, but ${but}`;
  violation('decision', summary, shown(abort ?? prepare), step(`${prepare.node} reports it as done`, applied));
}

/** Where a client coordinates and has told no decision, that is why accounts are held; and who claims to know one all the same. */
export function whyUndecided(history: History, tx: string): Argument | undefined {
  const transaction = transactionsOf(history).get(tx);
  const prepare = transaction && first(transaction, 'prepare', -1);
  if (prepare === undefined || (first(transaction!, 'commit') ?? first(transaction!, 'abort'))) return undefined;
  const claim = finalPhase(history).outcomes.find((one) => one.tx === tx && one.outcome !== 'unknown');
  const yet =
    claim === undefined
      ? ''
      : `, and yet ${claim.node} says at the end that it was ${claim.outcome === 'applied' ? '' : 'never '}done`;
  return [
    `${prepare.node}, which coordinates it, never told anybody a decision${yet}`,
    shown(prepare),
    step(claim ? `${claim.node} answers "${claim.outcome}"` : '', claim?.row),
  ];
}
