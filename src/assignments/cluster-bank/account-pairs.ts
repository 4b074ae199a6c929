import { styleOfLine } from '../reader/balance-reader.js';
import { collectBalanceTerms } from '../reader/balance-terms.js';
import type { OutputFact, OutputFactOf, TokenizedLine } from '../reader/facts.js';
import { CONNECTION_WORDS, OUTPUT_WORDS } from '../reader/vocabulary.js';

const CHANGE_WORDS = /\b(?:by|net|change[ds]?|gain\w*|los[est]+|receive[ds]|got|paid|pays|spent)\b/;
const MESSAGE_WORDS = /\b(?:req|repl[yi]|retr[yi])/;

/**
 * Finds the balances that may stand on lines with unknown words. Such a line consists of pairs of an account and a
 * number. Either it names its accounts, as in "account 2 ends with 15", or a line with the same words has given a balance.
 */
export function createAccountPairFinder() {
  const balanceWordings = new Set<string>();
  /** The mentions whose account is a bare number, and their wordings. */
  const unnamed = new Map<object, string>();
  return {
    /** Returns the possible balances of a line, in which the reader has found `facts`. */
    find({ tokens, line, wording, role }: TokenizedLine, facts: readonly OutputFact[]): OutputFactOf<'mention'>[] {
      if (facts.some((fact) => fact.kind === 'balance' && typeof fact.value === 'number')) balanceWordings.add(wording);
      if (role === 'menu' || wording === '' || facts.some(isUnderstood)) return [];
      if (styleOfLine(tokens) === 'narration' || CONNECTION_WORDS.test(wording) || MESSAGE_WORDS.test(wording))
        return [];
      const terms = collectBalanceTerms(tokens);
      if (!/^(?:[AX][BX])+$/.test(terms.map((term) => term.role).join(''))) return [];
      const namesAccounts = tokens.some(({ kind, text }) => kind === 'account' || OUTPUT_WORDS.account.has(text));
      return terms.flatMap((account, i) => {
        if (i % 2 === 1) return [];
        const mention: OutputFactOf<'mention'> = {
          kind: 'mention',
          account: String(account.value),
          value: terms[i + 1].value,
          when: 'now',
          isLabeled: false,
          isPair: true,
          mayBeChange: CHANGE_WORDS.test(wording),
          line,
          wording,
        };
        if (!namesAccounts || account.role !== 'A') unnamed.set(mention, wording);
        return [mention];
      });
    },
    /** Whether an entry is a pair of numbers that nothing relates to balances. Call it after the last line. */
    isUnrelated: (entry: object) => unnamed.has(entry) && !balanceWordings.has(unnamed.get(entry)!),
  };
}

function isUnderstood(fact: OutputFact): boolean {
  if (fact.kind === 'balance') return !fact.isGuess || fact.node !== undefined;
  return fact.kind === 'transfer' || fact.kind === 'entries';
}
