import { styleOfLine } from '../../reader/balance-reader.js';
import { collectBalanceTerms } from '../../reader/balance-terms.js';
import type { OutputFactOf, TokenizedLine } from '../../reader/facts.js';
import type { OutputContext } from '../../reader/tokens.js';

/** Returns the lines that start with an account and stand directly below a title such as "Balances". */
export function findListingRows(
  sources: readonly TokenizedLine[],
  { usesLetters, nodes, accounts }: OutputContext,
): Set<TokenizedLine> {
  const listings: { source: TokenizedLine; account: string }[][] = [];
  let isBelowTitle = false;
  for (const source of sources) {
    const [first, ...others] = collectBalanceTerms(source.tokens);
    if (first?.role !== 'A' || others.length === 0) {
      isBelowTitle = isListingTitle(source);
      if (isBelowTitle) listings.push([]);
      continue;
    }
    // In `1: 6`, a small number may be a node.
    const isAccount = usesLetters ? source.tokens[first.at].kind === 'account' : first.value > nodes;
    if (isAccount && isBelowTitle) listings.at(-1)!.push({ source, account: String(first.value) });
  }
  // Without any account of the input, the keys may be ports.
  const certain = listings.filter((rows) => rows.some(({ account }) => accounts.has(account)));
  return new Set(certain.flat().map(({ source }) => source));
}

function isListingTitle({ tokens, role }: TokenizedLine): boolean {
  if (role === 'menu' || styleOfLine(tokens) !== 'plain') return false;
  if (tokens.some(({ text }) => /^(?:db|database|datastore)$/.test(text))) return true;
  // The rows below "Balances of 41" are nodes.
  const namesAccount = tokens.some(({ kind }) => kind === 'number' || kind === 'account');
  return !namesAccount && tokens.some(({ text }) => /^balances?$/.test(text));
}

/** Any number in a row that is not understood may be the balance of its account. */
export function findRowMentions({ tokens, line, wording }: TokenizedLine): OutputFactOf<'mention'>[] {
  const [account, ...numbers] = collectBalanceTerms(tokens);
  if (!numbers.every(({ role }) => 'BX'.includes(role))) return [];
  return numbers.map(({ value }) => ({
    kind: 'mention',
    account: String(account.value),
    value,
    when: 'any',
    isLabeled: true,
    mayBeChange: true,
    line,
    wording,
  }));
}
