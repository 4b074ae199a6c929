import { TX_OUTCOME } from '../history/transactions/model.js';
import { extractSubLog } from '../history/transactions/sub-log.js';
import { deriveLogFacts, type LogFacts } from './facts.js';
import { checkCommitOrder } from './order.js';
export const VERIFICATION_TIMED_OUT = 'it would take too long to try all orders again';
const isMuch = (tries: number) => tries > 2e6;

/**
 * An order that will do of at most 10 transactions, in words; undefined: all were tried, and none will. Only what they tell of
 * each other counts, and if it is some micro-operations that are named, only what these do.
 */
export function checkNoOrderExists(
  facts: LogFacts,
  some: { transactions?: number[]; operations?: number[] },
  isOver = isMuch,
) {
  const named = [...new Set(some.transactions ?? some.operations?.map((op) => facts.owner[op]!))].sort((a, b) => a - b);
  if (!(named.at(-1)! < facts.count)) return 'it names what the log has not';
  if (named.length > 10) return 'it has more than 10 transactions';
  const silent = new Set(facts.key.filter((_, op) => facts.isSilent(op)));
  const by = (op: number) => some.operations?.includes(op) ?? true;
  const isMade = (v: number) => (facts.writer[v] === -1 ? silent.has(facts.keyOf[v]!) : undefined);
  const part = deriveLogFacts(
    extractSubLog(facts, named, { keepsResult: by, hasUnknownWriter: isMade }),
    facts.meaning,
  );
  let tries = 0;
  return search([]);
  function search(order: readonly number[]): string | undefined {
    if (isOver(++tries)) return VERIFICATION_TIMED_OUT;
    if (checkCommitOrder(part, order) !== undefined) return undefined;
    const rest = [...part.outcome.keys()].filter((t) => part.outcome[t] !== TX_OUTCOME.fail && !order.includes(t));
    const isWhole = rest.every((t) => part.outcome[t] === TX_OUTCOME.info);
    if (isWhole) return `the order ${order.map((t) => named[t] ?? 'somebody').join(', ')} will do`;
    return rest.reduce<string | undefined>((found, t) => found ?? search([...order, t]), undefined);
  }
}
