import { isFraction, isMarkToken, type OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/**
 * A meaningful part of a line of balances: a Node, an Account, a Balance, a number without a label (X), or a word for
 * Down, Empty or None (0). The letters describe a line as a string, such as "NABAB".
 */
export interface BalanceTerm {
  role: 'N' | 'A' | 'B' | 'X' | 'D' | 'E' | '0';
  value: number;
  /** The index of its token. */
  at: number;
  isBracketed?: boolean;
}

const COUNTED =
  /^(?:total|count|sum|committed|commits|aborted|aborts|succeeded|successful|failed|skipped|pending|queued|executed|applied|processed|transactions|locks|avg|average|min|max|version|modified|entries|lag)$/;
const ROLE_OF_KIND = { node: 'N', account: 'A', down: 'D', empty: 'E', none: '0' } as const;

/** Returns the terms of a line. A number with an unknown label, as in `pending=3`, or in a fraction is not a term. */
export function collectBalanceTerms(tokens: readonly OutputToken[]): BalanceTerm[] {
  const terms: BalanceTerm[] = [];
  for (const [at, { kind, value }] of tokens.entries()) {
    const isBracketed = isMarkToken(tokens[at - 1], '([');
    if (kind === 'number') {
      if (!isFraction(tokens, at) && !isCounter(tokens, at))
        terms.push({ role: roleOfNumber(tokens, at), value, at, isBracketed });
    } else if (kind in ROLE_OF_KIND) {
      const role = ROLE_OF_KIND[kind as keyof typeof ROLE_OF_KIND];
      if (role !== 'D' || terms.at(-1)?.role !== 'D') terms.push({ role, value, at, isBracketed });
    } else if (isPlaceholderDash(tokens, at)) terms.push({ role: '0', value, at });
  }
  return terms;
}

function isCounter(tokens: readonly OutputToken[], at: number): boolean {
  const isCounted = (token: OutputToken | undefined) => COUNTED.test(token?.text ?? '');
  if (
    tokens[at].isMoney ||
    ((isMarkToken(tokens[at + 1], ':=') || tokens[at + 1]?.kind === 'arrow') && tokens[at + 2]?.kind === 'number') ||
    (tokens.slice(Math.max(0, at - 4), at).some(({ text }) => text.startsWith('bal')) &&
      !isMarkToken(tokens[at - 3], ',('))
  )
    return false;
  const label = tokens[isMarkToken(tokens[at - 1], ':=') ? at - 2 : at - 1];
  // `Node 1 [leader, 3 dirty]`
  const isRemark =
    isMarkToken(tokens[at - 1], '([,') && tokens[at + 1]?.kind === 'word' && isMarkToken(tokens[at + 2], ')],');
  return (
    isRemark ||
    isCounted(label) ||
    (isCounted(tokens[at + 1]) && !isMarkToken(tokens[at + 2], ':=') && !isMarkToken(tokens[at - 1], ':='))
  );
}

/** Removes the words that only remark on a node. */
export function withoutNodeRemarks(terms: readonly BalanceTerm[]): BalanceTerm[] {
  return terms.filter((_, at) => !isRemarkOnNode(terms, at));
}

function roleOfNumber(tokens: readonly OutputToken[], at: number): BalanceTerm['role'] {
  if (tokens[at].isMoney) return 'B';
  if (isMarkToken(tokens[at - 1], '<') && OUTPUT_WORDS.account.has(tokens[at - 2]?.text)) return 'A';
  // `balance[41] = 6`
  if (
    isMarkToken(tokens[at - 1], '[') &&
    isMarkToken(tokens[at + 1], ']') &&
    (isMarkToken(tokens[at + 2], ':=') || tokens[at - 2]?.text.startsWith('bal'))
  )
    return 'A';
  let before = at - 1;
  while (
    isMarkToken(tokens[before], tokens[before - 1]?.text === 'no' ? '.:#' : ':=#(') ||
    ['id', 'no', 'number', 'is'].includes(tokens[before]?.text)
  )
    before--;
  const label = tokens[before]?.text;
  if (OUTPUT_WORDS.account.has(label) || tokens[before]?.kind === 'command') return 'A';
  if (tokens[at - 2]?.text === 'id' && tokens[at - 3]?.kind !== 'word') return 'A';
  const previous = tokens[at - 1];
  const next = tokens[at + 1];
  const isKey = isMarkToken(next, ':=') && (tokens[at + 2]?.kind === 'number' || !isMarkToken(previous, ':='));
  const isPairStart = isMarkToken(previous, '(<') && isMarkToken(next, ',') && isMarkToken(tokens[at + 3], ')>');
  // `Read(41) => Balance(6)`
  if (
    OUTPUT_WORDS.balance.has(label) &&
    (tokens[before - 1]?.kind === 'arrow' || isMarkToken(tokens[before - 1], '(')) &&
    tokens.length <= at + 3 &&
    tokens.slice(0, before).some(({ kind }) => kind === 'number')
  )
    return 'B';
  const isRead =
    isMarkToken(previous, '(') &&
    isMarkToken(next, ')') &&
    !tokens.slice(Math.max(0, at - 2), at).some(({ value }) => value > 0);
  if (isKey || isPairStart || isRead || OUTPUT_WORDS.read.has(label)) return 'A';
  if (OUTPUT_WORDS.balance.has(label)) {
    if (isMarkToken(previous, '(') && !isMarkToken(next, '<>')) return 'A';
    return next?.kind === 'arrow' || next?.text === 'is' ? 'X' : 'B';
  }
  const isObject = (label === 'of' || label === 'for') && OUTPUT_WORDS.balance.has(tokens[before - 1]?.text);
  // "Balance of 41: 6" names an account, but "n1 has a balance of 6" does not.
  if (!isObject || next === undefined) return 'X';
  return /^(?:a|has|with)$/.test(tokens[before - 2]?.text) && label === 'of' ? 'B' : 'A';
}

function isPlaceholderDash(tokens: readonly OutputToken[], at: number): boolean {
  const next = tokens[at + 1];
  return (
    isMarkToken(tokens[at], '-—–') &&
    isMarkToken(tokens[at - 1], ':=|') &&
    (next === undefined || isMarkToken(next, '|,'))
  );
}

/** In `n3 (down): 6` and `n3: 41=6 [offline]`, the word is a remark, because the node has a balance too. */
function isRemarkOnNode(terms: readonly BalanceTerm[], at: number): boolean {
  if (terms[at].role !== 'D') return false;
  const around = (from: number, to: number) =>
    terms
      .slice(Math.max(0, at + from), at + to)
      .map(({ role }) => role)
      .join('');
  // In `n3 41 down`, the number may be an account.
  if (around(-2, 0) === 'NX') return terms[at].isBracketed === true;
  return /^[NAX][BX]$/.test(around(-2, 0)) || /^ND(?:[BX](?!N)|[BX]N[BXD]|A[BXE]|E)/.test(around(-1, 4));
}
