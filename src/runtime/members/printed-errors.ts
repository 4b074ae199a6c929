import { stripVTControlCharacters } from 'node:util';
import type { MemberOutputGaps, RepeatedError } from '../../history/member-output.js';
import type { RevisionSettings } from '../../history/revisions.js';
import { truncateText } from '../../support/format-text.js';
import { createLogCursor } from '../hosts/process/bounded-log.js';
import { splitStamp } from '../hosts/sim/lockstep/stamped-log.js';
import { findPrintedException, LOST_CONNECTION } from './printed-exceptions.js';

type PrintedErrors = Pick<MemberOutputGaps, 'exceptions' | 'repeatedErrors' | 'falseAssertions'>;

/**
 * Returns a function that searches what members have printed for errors that may explain why a run did not pass. Shared members are
 * searched after each scenario, which an exception from an earlier one does not explain.
 */
export function createPrintedErrorSearch(revision?: RevisionSettings) {
  const takeNew = createLogCursor();
  return (members: readonly { name: string; readPrinted(): string }[]): PrintedErrors => {
    const logs = members.map((member) => [member.name, member.readPrinted()] as const);
    const repeatedErrors = logs.flatMap(([name, log]) => findRepeatedError(name, log) ?? []);
    const falseAssertions = logs.flatMap(([member, log]) => {
      const line = log.split('\n').find((text) => /"kind": ?"assert"/.test(text) && /"ok": ?false/.test(text));
      return line === undefined ? [] : { member, line: truncateText(splitStamp(line).text.trim(), MAX_QUOTED_LENGTH) };
    });
    return {
      exceptions: logs.flatMap(([name, log]) => findPrintedException(name, takeNew(name, log), revision) ?? []),
      ...(repeatedErrors.length > 0 && { repeatedErrors }),
      ...(falseAssertions.length > 0 && { falseAssertions }),
    };
  };
}

const ERROR_WORD =
  /\b(?:errors?|errno|fail(?:ed|s|ure)?|fatal|panic|cannot|can't|could not|unable|corrupt\w*|no space left)\b/i;
const ERROR_NAME = /\b(?:EIO|ENOSPC|\w+(?:Error|Exception))\b/;
/** A correct member repeats these for as long as a fault keeps it from a peer. */
const ABSENT_PEER = /time(?:d )?out|deadline exceeded|unreachable|no route to host/i;
const MIN_REPETITIONS = 5;
const MAX_LINE_LENGTH = 400;
const MAX_QUOTED_LENGTH = 200;

/**
 * Returns the error line that a member printed most often. Only revision 4 records it, and its histories must replay byte for
 * byte, so these patterns are frozen. Reports use report/explanation/new-lines.ts.
 */
export function findRepeatedError(member: string, log: string): RepeatedError | undefined {
  const groups = new Map<string, RepeatedError>();
  for (const stamped of stripVTControlCharacters(log).split('\n')) {
    const line = splitStamp(stamped).text.slice(0, MAX_LINE_LENGTH).trim();
    if (!(ERROR_WORD.test(line) || ERROR_NAME.test(line)) || LOST_CONNECTION.test(line) || ABSENT_PEER.test(line))
      continue;
    const key = line.replace(/[\da-f]*\d[\da-f]*/g, '0');
    groups.set(key, { member, line, count: (groups.get(key)?.count ?? 0) + 1 });
  }
  const [chosen] = [...groups.values()]
    .filter(({ count }) => count >= MIN_REPETITIONS)
    .sort((a, b) => b.count - a.count);
  return chosen && { ...chosen, line: truncateText(chosen.line, MAX_QUOTED_LENGTH) };
}
