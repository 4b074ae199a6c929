import { isSuccessWord, withoutNegatedFailures } from '../transfer-status.js';
import { isMarkToken, type OutputContext, type OutputToken, tokenizeOutputLine } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

const KNOWN_WORDS = new Set(Object.values(OUTPUT_WORDS).flatMap((words) => [...words]));
const UNKNOWN_SYMBOL = /[?\p{Extended_Pictographic}]/u;

/**
 * Looks on a transfer's line for a word or symbol that may state an outcome, as "went through" does, or reverse one, as
 * in "executed (NSF)". Returns `after-success` if it follows a word of success.
 */
export function findUnknownQualifier(text: string, context: OutputContext): 'after-success' | 'elsewhere' | undefined {
  const tokens = tokenizeOutputLine(withoutNegatedFailures(text), context);
  const firstOperand = tokens.findIndex(({ kind }) => kind === 'number' || kind === 'account');
  const last = tokens.findLastIndex((token, at) => {
    // A word in brackets before the transfer is a logger's name.
    const isTag = at < firstOperand && isMarkToken(tokens[at - 1], '[') && isMarkToken(tokens[at + 1], ']');
    return !isTag && isUnknown(token);
  });
  if (last < 0) return endsWithFlag(text) ? 'after-success' : undefined;
  return tokens.slice(0, last).some((token) => isSuccessWord(token.text)) ? 'after-success' : 'elsewhere';
}

/** Whether a line ends like `aborted: N`, where the letter may negate the outcome. */
export function endsWithFlag(text: string): boolean {
  return /(?:ed|success|ok|done)["']?\s*[:=?]\s*["']?[a-z-]["')\]}\s]*$/i.test(text);
}

function isUnknown({ kind, text }: OutputToken): boolean {
  if (isSuccessWord(text)) return false;
  if (kind === 'word') return !KNOWN_WORDS.has(text);
  return kind === 'empty' || kind === 'none' || (kind === 'mark' && UNKNOWN_SYMBOL.test(text));
}
