import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { type GeneratorPlan, generateLogEvents } from './generate.js';
import type { GeneratedEvent } from './log.js';

interface CompletedTransaction {
  session: number;
  outcome: number;
  invoked: number;
  completed: number;
  event: GeneratedEvent;
}

/**
 * Generates a log directly as columns. Event indexes are line numbers, and sessions are numbered by first completion.
 */
export function generateTransactions(plan: GeneratorPlan): Transactions {
  const completedTransactions: CompletedTransaction[] = [];
  const invokeRows = new Map<number, number>();
  const sessions = new Map<string, number>();
  let row = 0;
  generateLogEvents(plan, (event) => {
    const { kind, client, incarnation } = event;
    if (kind === 'invoke') invokeRows.set(client, row);
    else {
      const name = `${client} ${incarnation}`;
      const session = sessions.get(name) ?? sessions.size;
      sessions.set(name, session);
      completedTransactions.push({
        session,
        outcome: TX_OUTCOME[kind],
        invoked: invokeRows.get(client)!,
        completed: row,
        event,
      });
    }
    row++;
  });
  const builder = createTransactionsBuilder(plan.model, { hasRealTime: true, enforcesSessionOrder: false });
  for (const { session, outcome, invoked, completed, event } of completedTransactions) {
    builder.begin(session, outcome, invoked, completed);
    for (const { isWrite, key, value, list, replaced } of event.operations) {
      if (isWrite) builder.write(key, value ?? undefined, replaced);
      else if (list !== undefined) builder.readList(key, list);
      else builder.read(key, value);
    }
    builder.end();
  }
  return builder.done();
}
