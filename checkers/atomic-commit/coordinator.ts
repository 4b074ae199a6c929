import { grouped } from '../evidence/kept.js';
import { runCourse } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { operationsOf } from '../evidence/operations.js';
import { ordersOf, spellOrder } from '../evidence/orders.js';
import { type FindingsBuilder, step } from '../verdict/findings.js';
import { first, shown, type Transaction } from './transactions.js';

const TERMS = ['from', 'to', 'amount'];

const invokesByTx = oncePerHistory((history) => grouped(operationsOf(history).invoke, (row) => history.tx[row]));

/** Participants do what they are asked. Whoever asks them for something else than the client wanted is to blame for it. */
export function judgeTerms({ history, violation }: FindingsBuilder, { tx, deeds }: Transaction): void {
  const order = ordersOf(history).get(tx);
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
