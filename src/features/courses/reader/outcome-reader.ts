import type { OutputFactOf, PrintedOutcome, TokenizedLine } from './facts.js';
import { isSuccessWord, parseTransferStatus, statesOutcome } from './transfer-status.js';
import { CONNECTION_WORDS, isKnownOutputWord, OUTPUT_WORDS, PROTOCOL_WORDS } from './vocabulary.js';

/** In `aborted: N`, the letter may negate the outcome. */
const ENDS_WITH_FLAG = /(?:ed|success|ok|done)["']?\s*[:=?]\s*["']?[a-z-]["')\]}\s]*$/i;
const SUMMARY_WORD = /^(?:all|sets?|transactions|transfers|txns|total|totals|summary|press|read|rate|count)$/;

/** Returns the outcome that a line states for a transfer. */
export function readPrintedOutcome({ text, tokens }: TokenizedLine): PrintedOutcome {
  const status = parseTransferStatus(text, text);
  // A node also reports the locks that it takes.
  const isLocking =
    status === 'failed' &&
    !/conflict|held|already|busy/i.test(text) &&
    tokens.slice(0, 2).some(({ kind }) => kind === 'node') &&
    parseTransferStatus(text.replace(/lock/gi, ''), '') === 'unclear';
  const isAside =
    isLocking ||
    ((CONNECTION_WORDS.test(text) || PROTOCOL_WORDS.test(text)) &&
      !/(?<!sending |sent )(?:commit|abort)|insufficient/i.test(text));
  const id = tokens.find(({ kind }) => kind === 'id')?.value;
  if (isAside && status !== 'queued') return { result: 'unclear', id };
  if (ENDS_WITH_FLAG.test(text)) return { result: 'unclear', id, isDoubtful: true };
  // Consensus accepts and commits a request before the bank executes it, and the bank may then refuse it.
  const isStep =
    /<\s*commit\b/i.test(text) ||
    tokens.some(({ kind, text }) => kind === 'slot' || text === 'accepted' || text === 'consensus');
  // `err=<nil>` may only mean that the request was delivered.
  const hasUnknownWord = tokens.some(
    ({ kind, text }) => kind === 'word' && !isKnownOutputWord(text) && !isSuccessWord(text),
  );
  const isStated = statesOutcome(text);
  return {
    result: status,
    id,
    isProvisional: status === 'queued' || (status === 'done' && (isStep || !isStated)),
    isDoubtful: status === 'unclear' && isStated,
    // Unknown words may reverse a success, as in "executed (NSF)". After a failure they give its reason, unless a node speaks.
    isGuess: hasUnknownWord && ((status === 'done' && isStated) || tokens.some(({ kind }) => kind === 'node')),
  };
}

/** Reads a line such as "Result: committed" or "Transaction FAILED!". */
export function readOutcomeLine(source: TokenizedLine): OutputFactOf<'outcome'> | undefined {
  const { tokens, text, line, wording } = source;
  const words = text.toLowerCase().match(/\p{L}+/gu) ?? [];
  // A tag such as "[Client 1]" may come first.
  const [first = ''] =
    /\p{L}+|[✓✔✅✗✘❌]/u.exec(text.replace(/^\s*(?:\[[^\]]*\d[^\]]*\]\s*|\p{L}+ ?\d+ ?[:>])+/u, '')) ?? [];
  const outcome = readPrintedOutcome(source);
  const namesTransfer =
    outcome.id !== undefined || words.some((word) => /^(?:transfer|transaction|txn?|payment)/.test(word));
  const startsWithOutcome =
    parseTransferStatus(first, first) !== 'unclear' || OUTPUT_WORDS.outcome.has(first.toLowerCase());
  const isSummary =
    words.slice(0, 3).some((word) => SUMMARY_WORD.test(word)) ||
    // A help text names both outcomes, or a condition.
    /^[^,.!:;(-]*\bif\b|\b(?:transfers|transactions|will) .{0,20}\bif\b|success\w* or\b/i.test(text) ||
    /^\W*\p{L}+\W+\d+\s*(?:[,/|(]|$)/u.test(text);
  const isAboutOther =
    CONNECTION_WORDS.test(text) ||
    /<\s*(?:accept|commit)/i.test(text) ||
    (/^lock(?:ed)?$/i.test(first) && !/conflict|held|busy|skip|abort|fail/i.test(text) && /\d/.test(text)) ||
    /^\W*fail(?:ing|ed)?[ (]+(?:node|server|[ns]?\d)/i.test(text) ||
    (outcome.result === 'done' && !namesTransfer && /\b(?:started|loaded|initiali[sz]ed|ready)\b/i.test(text)) ||
    tokens.some(({ kind }) => kind === 'set' || kind === 'command');
  if (isSummary || isAboutOther || (outcome.result === 'unclear' && !(outcome.isDoubtful && namesTransfer)))
    return undefined;
  const isStatus = /\b(?:SUCCESS|FAILED|FAILURE|INCORRECT|ABORTED)\b|\b(?:[rR]esult|[sS]tatus)\W*[:=]/.test(text);
  const isMarked = /^\P{L}/u.test(first) && words.length > 0 && parseTransferStatus(words.join(' '), '') === 'unclear';
  const isIncidental = !namesTransfer && (!startsWithOutcome || isMarked) && !isStatus && outcome.result !== 'refused';
  // "Error: ..." and "Done" are printed for many reasons.
  const isVague = isSuccessWord(first)
    ? /^(?:done|complete|yes|true)/i.test(first)
    : /^(?:err|no|time|un|invalid)/i.test(first);
  const isProvisional =
    outcome.isProvisional || /^cannot/i.test(first) || (isVague && !namesTransfer && outcome.result !== 'refused');
  return { kind: 'outcome', ...outcome, isProvisional, namesTransfer, isIncidental, line, wording };
}
