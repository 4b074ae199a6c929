import { mentionsBalance } from './balance-mentions.js';
import { collectBalanceTerms } from './balance-terms.js';
import type { TokenizedLine } from './facts.js';
import { isMarkToken, type OutputContext } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

// These lines name accounts or a node, but say nothing about their balances.

/** Whether a line only lists accounts, as `Accounts: [41, 42]` does. Its numbers must not be paired up as balances. */
export function isAccountList({ tokens, wording }: TokenizedLine, { accounts, nodes }: OutputContext): boolean {
  const terms = collectBalanceTerms(tokens);
  const areNames = terms.every(({ role, at }) => role === 'X' || tokens[at].kind === 'account');
  const areDistinct = new Set(terms.map(({ value }) => value)).size === terms.length;
  if (nodes === 0 || terms.length < 2 || !areNames || !areDistinct) return false;
  const list = tokens.slice(terms[0].at, terms.at(-1)!.at + 1);
  if (!list.every((token) => token.kind === list[0].kind || isMarkToken(token, ','))) return false;

  const hasLabel = /\b(?:accounts|items|clients|keys|ids)\b/.test(wording);
  const areInInput = terms.every(({ value }) => accounts.has(String(value)));
  if (hasLabel && areInInput) return true;
  const hasCommas = list.length === 2 * terms.length - 1;
  return hasCommas && terms.length > 2 && !mentionsBalance(tokens) && (hasLabel || (areInInput && wording !== ''));
}

/** Whether a line only says which node has a role, as `Leader: n1` does. */
export function isRoleLine({ tokens, wording }: TokenizedLine): boolean {
  const hasTitle = tokens.some(({ kind, text }) => kind === 'command' || OUTPUT_WORDS.table.has(text));
  if (hasTitle || mentionsBalance(tokens) || isMarkToken(tokens.at(-1), ':{[')) return false;
  const last = tokens.findLast(({ kind }) => kind !== 'mark' && kind !== 'note');
  return last?.kind === 'node' && /\b(?:leader|primary|contact|backup|follower|live|active)\b/.test(wording);
}
