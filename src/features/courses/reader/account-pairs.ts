import { mentionsBalance } from './balance-mentions.js';
import { styleOfLine } from './balance-reader.js';
import { type BalanceTerm, collectBalanceTerms } from './balance-terms.js';
import type { OutputFact, OutputFactOf, TokenizedLine } from './facts.js';
import { CONNECTION_WORDS, OUTPUT_WORDS } from './vocabulary.js';

const CHANGE_WORDS = /\b(?:by|net|change[ds]?|gain\w*|los[est]+|receive[ds]|got|paid|pays|spent)\b/;
const MESSAGE_WORDS = /\b(?:req|repl[yi]|retr[yi])/;
const HOLDING_WORD = /^(?:final(?:ly)?|summary|closing|end(?:s|ed|ing)?|finishe[sd]|left|has|holds|owns|keeps|coins)$/;
const LINKING_WORD = /^(?:and|at|the|of|for|is|now|currently|up|with|state|results?|accounts|clients)$/;
const SHORTFALL_WORDS = /\b(?:short\w*|lack\w*|missing)\b/;

/** Returns the terms of a line that only pairs accounts with numbers, unless it is about a step of the protocol. */
function listPairedTerms({ tokens, wording, role }: TokenizedLine): BalanceTerm[] {
  if (role === 'menu' || wording === '' || CONNECTION_WORDS.test(wording) || MESSAGE_WORDS.test(wording)) return [];
  if (styleOfLine(tokens) === 'narration' && !/\bbalances\b/.test(wording)) return [];
  const terms = collectBalanceTerms(tokens);
  return /^(?:[AX][BX])+$/.test(terms.map((term) => term.role).join('')) ? terms : [];
}

/** Whether a line says only what accounts hold, as `client 3 ends with 7` does. */
export function statesHoldings({ wording }: TokenizedLine): boolean {
  const words = wording.split(' ');
  const others = words.filter((word) => !HOLDING_WORD.test(word));
  return (
    others.length < words.length && others.every((word) => OUTPUT_WORDS.account.has(word) || LINKING_WORD.test(word))
  );
}

/** Whether a line pairs accounts with money. A ledger's accounts are also its nodes, so other numbers may be their clocks. */
export function pairsAccountsWithMoney(source: TokenizedLine): boolean {
  if (listPairedTerms(source).length === 0 || SHORTFALL_WORDS.test(source.wording)) return false;
  return statesHoldings(source) || mentionsBalance(source.tokens.filter(({ text }) => !/^val(?:ue)?$/.test(text)));
}

/**
 * Finds the balances that may stand on lines that are not prints. Such a line consists of pairs of an account and a
 * number. It names its accounts, as in "account 2 ends with 15", or is about money, or a line with the same words has given
 * a balance.
 */
export function createAccountPairFinder() {
  const balanceWordings = new Set<string>();
  /** The mentions whose account is a bare number, and their wordings. */
  const unnamed = new Map<object, string>();
  return {
    /** Returns the possible balances of a line, in which the reader has found `facts`. */
    find(source: TokenizedLine, facts: readonly OutputFact[]): OutputFactOf<'mention'>[] {
      const { tokens, line, wording } = source;
      if (facts.some((fact) => fact.kind === 'balance' && typeof fact.value === 'number')) balanceWordings.add(wording);
      const terms = listPairedTerms(source);
      const isMoney = pairsAccountsWithMoney(source);
      if (facts.some((fact) => isUnderstood(fact, isMoney))) return [];
      const namesAccounts = tokens.some(({ kind, text }) => kind === 'account' || OUTPUT_WORDS.account.has(text));
      return terms.flatMap((account, i) => {
        if (i % 2 === 1) return [];
        const mention: OutputFactOf<'mention'> = {
          kind: 'mention',
          account: String(account.value),
          value: terms[i + 1].value,
          when: styleOfLine(tokens) === 'narration' ? 'any' : 'now',
          isLabeled: false,
          isPair: true,
          mayBeChange: CHANGE_WORDS.test(wording),
          line,
          wording,
        };
        if (!(namesAccounts || isMoney) || account.role !== 'A') unnamed.set(mention, wording);
        return [mention];
      });
    },
    /** Whether an entry is a pair of numbers that nothing relates to balances. Call it after the last line. */
    isUnrelated: (entry: object) => unnamed.has(entry) && !balanceWordings.has(unnamed.get(entry)!),
  };
}

function isUnderstood(fact: OutputFact, isMoney: boolean): boolean {
  // Below a print, the reader may take the accounts of `Final balances: 1=6, 2=14` for nodes.
  if (fact.kind === 'balance' && isMoney) return fact.node !== undefined && fact.account !== undefined;
  if (fact.kind === 'balance') return !fact.isGuess || fact.node !== undefined;
  return fact.kind === 'transfer' || fact.kind === 'entries';
}
