import {
  isDataErrorCode,
  isDefiniteError,
  isFinalAnswerCode,
  isOwnErrorCode,
  isUnavailableCode,
} from '../../src/history/error-codes.js';
import type { Header } from '../../src/history/header.js';
import { isErrorCodeWhy } from '../../src/history/recorded-why.js';
import { traitsOf } from '../../src/history/traits.js';

/**
 * What an error says about the node that sent it. Its code does not suffice, because an adapter gives its own exceptions the
 * codes of a server's errors. The text can therefore leave a run undecided, but never fails one.
 *
 * - `answer`: the node has consulted its data, or says that another one is in charge.
 * - `refusal`: a follower might send it.
 * - `unclear`: the request had no effect, for a reason that may or may not be by design.
 * - `failure`: the node is broken, or has left the outcome unknown.
 */
export type ErrorMeaning = 'answer' | 'refusal' | 'unclear' | 'failure';

const REDIRECT =
  /(?<![a-z])(not[ _-]?(the |a |writable)?(leader|primary|master|owne[dr])|read[ _-]?only(?! file| property| database)|moved \d|wrong[ _-]?(shard|group|leader)|is a (standby|follower|backup|replica))/i;
const REFUSAL =
  /\b(leader|primary|master|follower|backup|replica|standby|secondary|passive|coordinator|head|tail|unavailable|30[1278]|421|503)\b/i;
const PROGRAM_ERROR =
  /\b(corrupt\w*|traceback|panic|undefined)\b|(Type|Key|Attribute|Index|Name|Reference|ZeroDivision)Error|NullPointer|OutOfBounds/i;
const FAILURE = new RegExp(
  `${PROGRAM_ERROR.source}|\\b500\\b(?! ?ms)|internal (server )?error|cannot connect|connection refused|readonly database`,
  'i',
);

/** Whether the text of an error shows a bug or damaged data, which no recovery explains. */
export function isProgramError(text: string): boolean {
  return PROGRAM_ERROR.test(text);
}

/** Whether an error passes on an exception in the handler of a request. Node.js reports a failed `fetch` as a TypeError. */
export function isHandlerError(text: string): boolean {
  return isProgramError(text) && !REFUSAL.test(text) && !isRedirect(text) && !/fetch failed|terminated/.test(text);
}

export function isRedirect(text: string): boolean {
  if (/\b(panic\b|corrupt)|(Type|Key|Attribute)Error/.test(text)) return false;
  return (
    REDIRECT.test(text) ||
    (/redirect|go to the (leader|primary|master)|leader is at/i.test(text) && !FAILURE.test(text))
  );
}

/** `node` has sent the error. */
export function interpretError(
  { custom, spec, nodes }: Header,
  node: string,
  code: unknown,
  text: string,
): ErrorMeaning {
  if (isRedirect(text) || isDataErrorCode(code)) return 'answer';
  if ((!isDefiniteError(code) && !isOwnErrorCode(code)) || FAILURE.test(text)) return 'failure';
  const { hasAdapterErrors, toleratesErrors } = traitsOf(spec);
  // All of Maelstrom's nodes must support the same requests.
  if (isFinalAnswerCode(code) && toleratesErrors && !hasAdapterErrors) return 'failure';
  const namesOther = text.split(/\W+/).some((word) => word !== node && nodes.includes(word));
  // The protocol of a built-in system defines its refusals.
  if (custom === undefined || (namesOther && !/connect|reach|time|sync/i.test(text))) return 'answer';
  const isPlain = isErrorCodeWhy(text) ? !isFinalAnswerCode(code) : isUnavailableCode(code) && !hasAdapterErrors;
  if (!isPlain && !REFUSAL.test(text) && !isOwnErrorCode(code)) return 'unclear';
  // Each shard has a leader, so it says nothing that other nodes accept updates.
  return spec.members?.shards === undefined ? 'refusal' : 'answer';
}
