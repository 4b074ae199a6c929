import { type Transactions, TX_OUTCOME } from '../../../history/transactions/model.js';
import { extractSubLog } from '../../../history/transactions/sub-log.js';
import { deriveLogFacts, isIndeterminateWrite, type LogFacts } from './facts.js';
import { checkCommitOrder } from './order.js';

/** Returned instead of a flaw when the search ends early. The certificate is then neither accepted nor refuted. */
export const VERIFICATION_TIMED_OUT = 'the budget ran out before all orders were tried';

const MAX_TRANSACTIONS = 10;
/** The number of partial orders to try if the caller sets no time limit. */
const DEFAULT_MAX_TRIES = 2e6;

/**
 * An `exhausted` certificate names transactions. A `pair` certificate names micro-operations, and so their
 * transactions.
 */
interface NoOrderClaim {
  readonly transactions?: readonly number[];
  readonly operations?: readonly number[];
}

/**
 * Checks that the named transactions have no valid order even in isolation, by trying every order. Any valid order of
 * the whole log would contain one, so the whole log then violates the level.
 */
export function checkNoOrderExists(facts: LogFacts, claim: NoOrderClaim, isTimeUp?: () => boolean): string | undefined {
  const named = claim.transactions ?? claim.operations?.map((op) => facts.owner[op] ?? facts.log.count) ?? [];
  const members = [...new Set(named)].sort((a, b) => a - b);
  if (members.length === 0 || members.at(-1)! >= facts.log.count)
    return 'it names no transaction, or one that is not in the log';
  if (members.length > MAX_TRANSACTIONS) return `it names more than ${MAX_TRANSACTIONS} transactions`;

  let tries = 0;
  const shouldStop = isTimeUp ?? (() => ++tries > DEFAULT_MAX_TRIES);
  const found = extendOrder(deriveLogFacts(isolate(facts, members, claim), facts.level), [], shouldStop);
  if (found === 'stopped') return VERIFICATION_TIMED_OUT;
  if (found === 'none') return undefined;
  return `the order ${found.map((t) => members[t] ?? 'an indeterminate writer').join(', ')} is valid`;
}

/**
 * Builds a log of the members alone. It drops their observations of versions that other transactions wrote and, if the
 * claim names micro-operations, the observations of all other micro-operations. If an indeterminate write may have
 * created a version that has no known writer, the log gets an extra `info` transaction that writes it.
 */
function isolate(facts: LogFacts, members: readonly number[], { operations }: NoOrderClaim): Transactions {
  const { log, writer } = facts;
  const indeterminateKeys = new Set(log.key.filter((_, op) => isIndeterminateWrite(facts, op)));
  return extractSubLog(log, members, {
    keepsResult: (op) => operations?.includes(op) ?? true,
    hasUnknownWriter: (v) => (writer[v] === -1 ? indeterminateKeys.has(log.keyOf[v]!) : undefined),
  });
}

/**
 * Searches depth first for a valid order that starts with `prefix`. An order is complete when it has every `ok`
 * transaction. It may have `info` transactions.
 */
function extendOrder(
  facts: LogFacts,
  prefix: readonly number[],
  shouldStop: () => boolean,
): readonly number[] | 'none' | 'stopped' {
  if (shouldStop()) return 'stopped';
  if (checkCommitOrder(facts, prefix) !== undefined) return 'none';
  const { outcome } = facts.log;
  const remaining = [...outcome.keys()].filter((t) => outcome[t] !== TX_OUTCOME.fail && !prefix.includes(t));
  if (remaining.every((t) => outcome[t] === TX_OUTCOME.info)) return prefix;
  for (const t of remaining) {
    const found = extendOrder(facts, [...prefix, t], shouldStop);
    if (found !== 'none') return found;
  }
  return 'none';
}
