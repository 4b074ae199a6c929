import type { LogSource } from '../../../../history/logs/source.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer, type EdnLexer } from '../edn/lexer.js';
import { IMPORTED_KIND } from '../imported-events.js';
import { isNonClientOperation } from './clients.js';
import { createOperationMap, functionNameOf, NO_TOKEN, readNextOperation } from './operation-map.js';
import { isCollectionAt, isNilAt, splitPairAt } from './value-shapes.js';

/** What the invoke of an operation carries, apart from a key: nothing, one value, or the [old new] of a `cas`. */
export type Argument = 'none' | 'value' | 'pair';

/**
 * Decides whether the values of a log are the [key value] pairs of `jepsen.independent`. Pairs in writes do not prove it,
 * because a value may itself be a pair. The operations without an argument do: they are invoked with `[key nil]` or with
 * `nil`. The first proof decides.
 *
 * `argumentOf` returns undefined for the operations to ignore. `readsNoPairs` says that no read of a single object
 * returns `[scalar ...]` after writes of pairs, so that such a result also shows a key.
 */
export function hasIndependentKeys(
  source: LogSource,
  isJson: boolean,
  argumentOf: (name: string) => Argument | undefined,
  { readsNoPairs = false } = {},
): boolean {
  const tokens = createTokenTable();
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const values = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const op = createOperationMap();
  const seen = { pairs: false, writes: false, bareRequests: false, keyedResults: false };
  while (readNextOperation(lexer, op)) {
    const argument = isNonClientOperation(op, undefined, tokens) ? undefined : argumentOf(functionNameOf(tokens, op.f));
    if (argument === undefined) continue;
    if (op.key !== NO_TOKEN) return false;
    const pair = splitPairAt(values, op.value);
    const startsWithScalar = pair !== undefined && !isCollectionAt(values, pair.first);
    if (op.type !== IMPORTED_KIND.invoke) seen.keyedResults ||= argument === 'none' && startsWithScalar;
    else if (op.value < 0) seen.bareRequests ||= argument === 'none';
    else if (pair === undefined) return false;
    else if (argument === 'none' && isNilAt(values, pair.second)) return true;
    else if (argument === 'pair' && (startsWithScalar || !isCollectionAt(values, pair.second)))
      return isCollectionAt(values, pair.second);
    else seen[argument === 'none' ? 'pairs' : 'writes'] = true;
  }
  if (readsNoPairs && seen.bareRequests) return seen.writes && seen.keyedResults;
  return (seen.pairs || seen.writes) && !seen.bareRequests;
}

/** Whether the value at a byte offset has the form `[key nil]`. */
export function isKeyOnlyAt(lexer: EdnLexer, at: number): boolean {
  const pair = splitPairAt(lexer, at);
  return pair !== undefined && isNilAt(lexer, pair.second);
}
