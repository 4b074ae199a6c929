/** A transfer's outcome according to an output line. `unclear` means no known keyword, or contradictory ones. */
export type PrintedTransferStatus = 'done' | 'refused' | 'failed' | 'queued' | 'unclear';

/** Failure words that are negated or in the past: `no errors`, `aborted=false`, `after a timeout`. */
const NEGATED_FAILURE =
  /\bafter (?:a )?timeout|\b(?:no|without|0|zero)\s+(?:error|fail|abort|conflict|timeout)\w*|\b(?:err(?:ors?)?|fail\w*|abort\w*|reject\w*|reason)(?: nodes?)?\s*[=:]\s*(?:0|false|no|none|null|<?nil>?|\[\]|(?=[,}]|$))(?!\w)/giu;
const FAILURE_WORDS =
  /fail|abort|reject|refus|declin|\bden(?:y|ied)|cancel|roll(?:ed)?[ -]?back|skip|ignored|dropped|discarded|revert|\berr\b|\bnack\b|error|\block(?:ed)?\b|conflict|time[d -]*out|overdraft|\b(?:not|never|unable|unsuccess\w*|invalid|incorrect|cannot)\b|n't\b|\bno\b|\bfalse\b|✗|✘|✖|❌|×|🚫|⛔|\[x\]/iu;
const SUCCESS_WORDS =
  /✓|✔|✅|☑|\bok(?:ay)?\b|\bsuccess|\bsucceeded|\bapproved|\bconfirmed|\bsettled|\bcommitted|\bcommit\b|\bdone\b|\bapplied|\bcompleted?\b|\bexecuted|\baccepted|\btransferred|\bprocessed|went through|\bpaid\b|\btrue\b|\byes\b/iu;
/** Success words that are negated: `not committed`, `success=false`. */
const NEGATED_SUCCESS = /(?:\b(?:not|never|cannot)\b|n't\b)[^,;.]*|\b\w+\s*[=:]\s*(?:false|no)\b/giu;

/** Without any other outcome, these fields report a success: `err=<nil>`, `aborted=false`. */
const NO_FAILURE = /\berr(?:or)?\s*[=:]\s*<?(?:nil|null|none)\b|\b(?:aborted|failed|rejected)\s*[=:]\s*false\b/i;
/** In `aborted=true`, the value is not a word of success. */
const RAISED_FAILURE = /\b(aborted|failed|rejected)\s*[=:]\s*true\b/gi;

/** A flag that is not about the outcome, such as `cross=false`. */
const OTHER_FLAG = /\b(?:cross|intra|shard|leader|retry|retried|only|alive|live|active)\s*[=:]\s*(?:true|false)\b/gi;

const NO_QUORUM =
  /\b(?:no|insufficient|not enough|lack of|lost) (?:live |active )?(?:quorum|majority|nodes|servers|replicas|votes)|(?:quorum|majority) (?:not|unavailable|lost)/i;
const NO_FUNDS =
  /insufficient|not (?:have )?enough|low (?:balance|funds)|balance (?:is )?too low|overdraft|no funds|(?:higher|more|greater) than (?:the |your )?balance|exceeds (?:the |your )?balance/i;

const STILL_OPEN = /queued|pending|⏳|^\W*…/iu;
/** A transfer that timed out or is being retried may still commit. */
const UNANSWERED = /time[d -]*out|deadline exceeded|(?<!after )retrying|will retry|redirecting|⏰|⌛/iu;
const DEFINITE_ABORT = /abort|roll(?:ed)?[ -]?back|\block/i;
const RETRY = /(?<!after )retrying|will retry/i;
const STATUS_FIELD =
  /\b(?:(?:status|result|outcome)\s*[=:]|(?:completed|processed|done)(?::| with(?: status)?)(?= ?(?:time|fail|abort|reject)))\s*(\p{L}.{0,60})/iu;

/** Infers a transfer's status from its line. `rest` is the part of the line that may give the reason for a refusal. */
export function parseTransferStatus(line: string, rest: string): PrintedTransferStatus {
  const text = toPlainWords(line);
  if (NO_QUORUM.test(text)) return 'queued';
  if (NO_FUNDS.test(toPlainWords(rest))) return 'refused';
  if (STILL_OPEN.test(text)) return 'queued';
  const { isFailure, isSuccess } = findOutcomeWords(text);
  // In `msg="txn done" status=aborted`, the field decides.
  const field = isSuccess ? STATUS_FIELD.exec(text)?.[1] : undefined;
  const stated = field === undefined ? 'done' : parseTransferStatus(field, '');
  if (stated !== 'done') return stated;
  const isUnanswered = UNANSWERED.test(text.replace(NEGATED_FAILURE, '')) || /after (?:a )?timeout/i.test(text);
  if (!isSuccess && isUnanswered && (RETRY.test(text) || !DEFINITE_ABORT.test(text))) return 'queued';
  if (!isFailure && !isSuccess && NO_FAILURE.test(text)) return 'done';
  return isFailure === isSuccess ? 'unclear' : isSuccess ? 'done' : 'failed';
}

/** Whether a line has outcome words or a status field. If its status is unclear, they are unknown or contradictory. */
export function statesOutcome(line: string): boolean {
  const text = toPlainWords(line);
  return findOutcomeWords(text).isSuccess || STATUS_FIELD.test(text);
}

export function isSuccessWord(word: string): boolean {
  return SUCCESS_WORDS.test(word);
}

function findOutcomeWords(text: string): { isFailure: boolean; isSuccess: boolean } {
  const cleaned = text.replace(NEGATED_FAILURE, '').replace(RAISED_FAILURE, '$1');
  return {
    isFailure: FAILURE_WORDS.test(cleaned),
    isSuccess: SUCCESS_WORDS.test(cleaned.replace(NEGATED_SUCCESS, '')),
  };
}

/** Removes the quotes of `"ok": false`, and splits `NO_QUORUM` and `NoQuorum` into words. */
function toPlainWords(text: string): string {
  return text
    .replace(/"|'(?!t\b)/g, '')
    .replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ')
    .replace(OTHER_FLAG, '')
    .replace(/\? ?(?=true|false|yes|no\b)/gi, ': ');
}
