import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/**
 * A meaningful part of a line of balances: a Node, an Account, a Balance, a number without a label (X), or a word for
 * Down, Empty or None (0). The letters let the grammar describe a line as a string, such as "NABAB".
 */
export interface BalanceTerm {
  role: 'N' | 'A' | 'B' | 'X' | 'D' | 'E' | '0';
  value: number;
  isBracketed?: boolean;
}

/** A column of a table: the role of its cells, or the node or account whose balances it has. */
export type BalanceColumn = 'N' | 'A' | 'B' | 'cluster' | BalanceTerm;

const ROLE_OF_KIND = { node: 'N', account: 'A', down: 'D', empty: 'E', none: '0' } as const;
/** These would make a number part of an expression. */
const OPERATORS = '/%?~^&\\';

/** Returns the terms of a line, and whether it has a word or a symbol that could change what they mean. */
export function collectBalanceTerms(tokens: readonly OutputToken[]): { terms: BalanceTerm[]; hasUnknown: boolean } {
  const terms: BalanceTerm[] = [];
  let hasUnknown = false;
  for (const [at, token] of tokens.entries()) {
    const { kind, text, value } = token;
    if (kind === 'number') terms.push({ role: roleOfNumber(tokens, at), value });
    else if (kind in ROLE_OF_KIND) {
      const role = ROLE_OF_KIND[kind as keyof typeof ROLE_OF_KIND];
      if (role !== 'D' || terms.at(-1)?.role !== 'D')
        terms.push({ role, value, isBracketed: isMarkToken(tokens[at - 1], '([') });
    } else if (isPlaceholderDash(tokens, at)) terms.push({ role: 'D', value });
    else if (kind === 'word') {
      // The words after "error" give its reason, and a word in brackets at the start is a logger's name.
      const isTag = terms.length === 0 && isMarkToken(tokens[at - 1], '[') && isMarkToken(tokens[at + 1], ']');
      hasUnknown ||= !isKnownWord(text) && !isTag && terms.at(-1)?.role !== 'D';
    } else hasUnknown ||= kind === 'slot' || kind === 'id' || (isMarkToken(token, OPERATORS) && terms.length > 0);
  }
  return { terms, hasUnknown };
}

/** Removes the words that only remark on a node. In a row that fits its table's columns, they are values instead. */
export function withoutNodeRemarks(terms: readonly BalanceTerm[]): BalanceTerm[] {
  return terms.filter((_, at) => !isRemarkOnNode(terms, at));
}

function isKnownWord(word: string): boolean {
  const { node, cluster, account, balance, read, filler } = OUTPUT_WORDS;
  return [filler, balance, account, node, cluster, read].some((known) => known.has(word));
}

function roleOfNumber(tokens: readonly OutputToken[], at: number): BalanceTerm['role'] {
  if (tokens[at].isMoney) return 'B';
  // `balance[41] = 6`
  if (isMarkToken(tokens[at - 1], '[') && isMarkToken(tokens[at + 1], ']') && isMarkToken(tokens[at + 2], ':='))
    return 'A';
  let before = at - 1;
  while (isMarkToken(tokens[before], ':=#(') || ['id', 'no', 'number', 'is'].includes(tokens[before]?.text)) before--;
  const label = tokens[before]?.text;
  if (OUTPUT_WORDS.account.has(label) || tokens[before]?.kind === 'command') return 'A';
  const [previous, next] = [tokens[at - 1], tokens[at + 1]];
  const isKey = isMarkToken(next, ':=') && !isMarkToken(previous, ':=');
  const isPairStart = isMarkToken(previous, '(<') && isMarkToken(next, ',') && isMarkToken(tokens[at + 3], ')>');
  if (isKey || isPairStart || OUTPUT_WORDS.read.has(label)) return 'A';
  if (OUTPUT_WORDS.balance.has(label)) {
    if (isMarkToken(previous, '(')) return 'A';
    return next?.kind === 'arrow' || next?.text === 'is' ? 'X' : 'B';
  }
  const isObject = (label === 'of' || label === 'for') && OUTPUT_WORDS.balance.has(tokens[before - 1]?.text);
  // "Balance of 41: 6" names an account, but "n1 has a balance of 6" does not.
  return isObject && next !== undefined ? 'A' : 'X';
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

/** Parses the header of a table: `Node | Account | Balance`, `Account | n1 | n2 | n3` or `Node | 41 | 42`. */
export function parseBalanceColumns(
  tokens: readonly OutputToken[],
  { nodes, accounts }: OutputContext,
): BalanceColumn[] | undefined {
  const columns: BalanceColumn[] = [];
  for (const token of tokens) {
    const { kind, text, value } = token;
    if (kind === 'node' && value > nodes) columns.push('N', { role: 'A', value });
    else if (kind === 'node') columns.push({ role: 'N', value });
    else if ((kind === 'number' || kind === 'account') && accounts.has(String(value)))
      columns.push({ role: 'A', value });
    else if (OUTPUT_WORDS.node.has(text)) columns.push('N');
    else if (OUTPUT_WORDS.account.has(text)) columns.push('A');
    else if (OUTPUT_WORDS.balance.has(text)) columns.push('B');
    else if (OUTPUT_WORDS.cluster.has(text)) columns.push('cluster');
    else if (kind === 'mark' ? isMarkToken(token, ':=[(') : !['id', 'data', 'status', 'state'].includes(text))
      return undefined;
  }
  const shape = columns.map((column) => (typeof column === 'string' ? column[0] : column.role.toLowerCase())).join('');
  return /^c?(?:[NA]c?B|NAB|ANB|ABN|NBA|NcAB|AcNB|A?n{2,}|Na+)$/.test(shape) ? columns : undefined;
}

/** Gives the terms of a table's row the roles of their columns. Returns undefined if the row does not fit. */
export function applyBalanceColumns(
  terms: readonly BalanceTerm[],
  columns: readonly BalanceColumn[],
): BalanceTerm[] | undefined {
  // A cell such as "C1" is not a term.
  const used = terms.length === columns.length ? columns : columns.filter((column) => column !== 'cluster');
  if (terms.length !== used.length) return undefined;
  const result: BalanceTerm[] = [];
  for (const [i, column] of used.entries()) {
    const term = terms[i];
    if (column === 'cluster') continue;
    if (typeof column !== 'string') result.push(column);
    const role = typeof column === 'string' ? column : 'B';
    if (term.role === 'X') result.push({ role, value: term.value });
    else if (term.role === role || (role === 'B' && 'D0'.includes(term.role))) result.push(term);
    else return undefined;
  }
  return result;
}
