/** A transfer's outcome according to an output line. `unclear` means no known keyword, or contradictory ones. */
export type PrintedTransferStatus = 'done' | 'refused' | 'failed' | 'queued' | 'unclear';

/** Failure words that are negated: `no errors`, `aborted=false`. */
const NEGATED_FAILURE =
  /\b(?:no|without|0|zero)\s+(?:error|fail|abort|conflict|timeout)\w*|\b(?:errors?|fail\w*|abort\w*|reject\w*)(?: nodes?)?\s*[=:]\s*(?:0|false|no|none|null|\[\])(?!\w)/giu;
const FAILURE_WORDS =
  /fail|abort|reject|refus|declin|\bden(?:y|ied)|cancel|roll(?:ed)?[ -]?back|skip|error|\block(?:ed)?\b|conflict|time[d -]*out|overdraft|\b(?:not|never|unable|unsuccess\w*|invalid|cannot)\b|n't\b|\bno\b|\bfalse\b|✗|✘|❌|×|🚫|⛔|\[x\]/iu;
const SUCCESS_WORDS =
  /✓|✔|✅|☑|\bok(?:ay)?\b|\bsuccess|\bcommitted|\bcommit\b|\bdone\b|\bapplied|\bcompleted|\bexecuted|\baccepted|\btransferred|\bprocessed|\bpaid\b|\btrue\b|\byes\b/iu;
/** Success words that are negated: `not committed`, `success=false`. */
const NEGATED_SUCCESS = /(?:\b(?:not|never|cannot)\b|n't\b)[^,;.]*|\w+\s*[=:]\s*(?:false|no)\b/giu;

/** Infers a transfer's status from its line. `rest` is the part of the line after the amount. */
export function parseTransferStatus(text: string, rest: string): PrintedTransferStatus {
  if (/insufficient|not enough|low balance|balance too low|overdraft/i.test(rest)) return 'refused';
  if (/queued|pending|no quorum|no majority|⏳|^\W*…/iu.test(text)) return 'queued';
  const cleaned = text.replace(NEGATED_FAILURE, '');
  const [isFailure, isSuccess] = [
    FAILURE_WORDS.test(cleaned),
    SUCCESS_WORDS.test(cleaned.replace(NEGATED_SUCCESS, '')),
  ];
  return isFailure === isSuccess ? 'unclear' : isSuccess ? 'done' : 'failed';
}
