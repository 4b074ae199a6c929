import { endsWithValue, mentionsBalance } from './balance-reader.js';
import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/** Where a line stands: in or right after a print of balances, in a print that is not checked, or elsewhere. */
export type LinePosition = 'balances' | 'unchecked' | 'other';

/**
 * Decides whether a line that the grammar does not understand may hold a result. A wrong "yes" costs an unknown verdict,
 * and a wrong "no" may let a wrong balance pass. So a line with an unexplained number counts unless it is clearly
 * something else.
 */
export function looksLikeResult(
  tokens: readonly OutputToken[],
  position: LinePosition,
  { accounts }: OutputContext,
): boolean {
  const parts = tokens.filter(({ kind }) => kind !== 'mark');
  const has = (words: ReadonlySet<string>) => parts.some(({ text }) => words.has(text));
  const numbers = parts.filter(({ kind }, i) => kind === 'number' && !OUTPUT_WORDS.account.has(parts[i - 1]?.text));
  const hasNode = parts.some(({ kind }) => kind === 'node');
  if (numbers.length === 0) {
    if (position === 'unchecked') return false;
    // "Balance on each server: 6" does not name node 6.
    if (mentionsBalance(tokens) && parts.at(-1)!.kind === 'node' && /[:=]/.test(parts.at(-1)!.text)) return true;
    // What was taken for a ballot or an ID may be an account with its balance.
    const isElection = parts.some(({ text }) => /^(?:became|becomes|elected|election)$/.test(text));
    if (position === 'balances' && !isElection && parts.some(({ kind }) => kind === 'slot' || kind === 'id'))
      return true;
    // "n2: NaN" and "Balance(41) = six" have something else in place of a number.
    const isRow = position === 'balances' && parts[0]?.kind === 'node' && parts.length <= 2;
    const isEllipsis = position === 'balances' && parts.some(({ text }) => /^(?:more|truncated|omitted)$/.test(text));
    return isEllipsis || (endsWithValue(tokens) && (isRow || mentionsBalance(tokens)));
  }
  if (mentionsBalance(tokens)) return !parts.some(({ text }) => text.startsWith('initial')) || hasNode;
  const namesAccount = has(OUTPUT_WORDS.account) || parts.some(({ kind }) => kind === 'account');
  const mayNameAccount = namesAccount || numbers.some(({ value }) => accounts.has(String(value)));
  if (position === 'unchecked') return namesAccount || (hasNode && mayNameAccount && numbers.length > 1);
  const isNodeValue = parts.some(({ kind }, i) => kind === 'number' && parts[i - 1]?.kind === 'node');
  if (isNodeValue || namesAccount) return true;
  const isTally = parts.every(
    ({ kind }, i) =>
      kind !== 'number' ||
      [parts[i - 1], parts[i + 1]].some((next) => OUTPUT_WORDS.tally.has(next?.text) || next?.text === 'total'),
  );
  if (isTally || has(OUTPUT_WORDS.statistic)) return false;
  const isLabeled = tokens.some(({ kind }, i) => kind === 'number' && isMarkToken(tokens[i - 1], ':='));
  const hasWords = parts.some(({ kind }) => kind === 'word');
  return position === 'balances' || hasNode || isLabeled || !hasWords || numbers.length > 1;
}
