import { collectBalanceTerms } from './balance-terms.js';
import type { MentionTime, OutputFact, TokenizedLine } from './facts.js';
import type { OutputContext, OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

export function mentionsBalance(tokens: readonly OutputToken[]): boolean {
  return tokens.some(({ text, isMoney }) => isMoney === true || OUTPUT_WORDS.balance.has(text));
}

/** Returns the index of the observed balance in a self-check such as `41: expected 6, got 7`, or undefined. */
export function findObservedBalance(tokens: readonly OutputToken[]): number | undefined {
  const expectation = tokens.findIndex(({ text }) => /^(?:expect(?:ed)?|want(?:ed)?|should)$/.test(text));
  if (expectation < 0 || tokens.some(({ text }) => text === 'to')) return undefined;
  const terms = collectBalanceTerms(tokens).filter(({ role }) => role !== 'N');
  if (!/^A[BX]{2}$/.test(terms.map(({ role }) => role).join(''))) return undefined;
  // Adjacent numbers, as in `P1 want lock, queue={9 1}`, are a list and not a comparison.
  if (tokens.slice(terms[1].at + 1, terms[2].at).every(({ text }) => text === ',')) return undefined;
  return terms[expectation < terms[1].at ? 2 : 1].at;
}

/** Finds the balances on a line that is not a print. */
export function findMentions(
  { tokens, line, wording }: TokenizedLine,
  isNarration: boolean,
  { accounts, usesLetters, nodes }: OutputContext,
): Extract<OutputFact, { kind: 'mention' }>[] {
  const terms = collectBalanceTerms(tokens);
  const isAboutBalances = mentionsBalance(tokens) || terms.some(({ role }) => role === 'N');
  const observed = findObservedBalance(tokens);
  let node: number | undefined;
  let account: string | undefined;
  let isNamedAccount = false;
  return terms.flatMap(({ role, value, at }, i) => {
    if (role === 'N') node = value;
    const isKey = role === 'X' && !isNarration && isAboutBalances && account === undefined && !usesLetters;
    if (role === 'A' || (isKey && accounts.has(String(value)))) {
      // In a ledger's "sent $7 to client 2, balance $3", the balance is the sender's.
      const isReceiver = nodes === 0 && tokens.slice(Math.max(0, at - 2), at).some(({ text }) => text === 'to');
      isNamedAccount = role === 'A';
      account = isReceiver ? undefined : String(value);
      return [];
    }
    if (at === observed)
      return [{ kind: 'mention', isLabeled: true, node, account, value, when: 'now', line, wording }];
    const label = tokens.slice(Math.max((terms[i - 1]?.at ?? -1) + 1, at - 8), at).map(({ text }) => text);
    const preceding = tokens.slice(Math.max(0, at - 30), at).map(({ text }) => text);
    const isNamed = (words: readonly string[]) => words.some((word) => /^bal(?:ance)?s?$/.test(word));
    const isChange = tokens[at + 1]?.kind === 'arrow' && terms[i + 1]?.at === at + 2;
    const isResult = tokens[at - 1]?.kind === 'arrow' && terms[i - 1]?.at === at - 2 && terms[i - 1].role !== 'A';
    const isDirect = terms[i - 1]?.role === 'A' && label.every((word) => /^[:=]$/.test(word));
    const isTimed = label.some((word) => /^(?:before|after)$/.test(word));
    const isBalance =
      isNamed(label) ||
      isTimed ||
      isDirect ||
      (isNamed(preceding) && (isChange || isResult || (terms[i - 1]?.role === 'A' && !label.includes('by')))) ||
      (!isNarration &&
        account !== undefined &&
        isAboutBalances &&
        terms[i - 1].role !== 'B' &&
        (terms[i - 1].role !== 'X' || String(terms[i - 1].value) === account));
    if (!'BX'.includes(role) || !isBalance || Number.isNaN(value) || label.includes('amt')) return [];
    const when = isChange ? 'before' : isResult ? 'after' : (findMentionTime(label) ?? findMentionTime(preceding));
    const isLabeled =
      isNamedAccount && (isNamed(preceding) || tokens[at].isMoney === true || (node !== undefined && !isNarration));
    return [
      { kind: 'mention', isLabeled, node, account, value, when: when ?? (isNarration ? 'any' : 'now'), line, wording },
    ];
  });
}

export function findMentionTime(words: readonly string[]): MentionTime | undefined {
  const last = words.findLast((word) => /^(?:before|old|prev\w*|was|after|new|updated|remaining)$/.test(word));
  return last === undefined ? undefined : /^(?:before|old|prev|was)/.test(last) ? 'before' : 'after';
}
