import type { ReplyMeaning } from '../../../../checkers/analysis/classify-reply.js';
import {
  isDataErrorCode,
  isDefiniteError,
  isFinalAnswerCode,
  isOwnErrorCode,
  isUnavailableCode,
} from '../../../history/error-codes.js';
import type { Header } from '../../../history/header.js';
import { isErrorCodeWhy } from '../../../history/recorded-why.js';
import { traitsOf } from '../../../history/traits.js';

/**
 * In revision 5, the words of an error decided how long a calm phase went on. Its histories replay only with the same lists, so
 * they must never change. No obligation reads them.
 */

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

function isRedirect(text: string): boolean {
  if (/\b(panic\b|corrupt)|(Type|Key|Attribute)Error/.test(text)) return false;
  return (
    REDIRECT.test(text) ||
    (/redirect|go to the (leader|primary|master)|leader is at/i.test(text) && !FAILURE.test(text))
  );
}

/** `node` has sent the error. */
export function interpretErrorInRevision5(
  { custom, spec, nodes }: Header,
  node: string,
  code: unknown,
  text: string,
): ReplyMeaning {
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
