import type { MemberOutputGaps } from '../../../history/member-output.js';
import { createLogCursor } from '../../../hosts/process/bounded-log.js';
import { splitStamp } from '../../../hosts/sim/stamped-log.js';
import { truncateText } from '../../../support/text/format-text.js';
import { findPrintedException } from './printed-exceptions.js';

type PrintedErrors = Pick<MemberOutputGaps, 'exceptions' | 'falseAssertions'>;

/**
 * Returns a function that searches what members have printed for errors that may explain why a run did not pass. Shared members are
 * searched after each scenario, which an exception from an earlier one does not explain.
 */
export function createPrintedErrorSearch() {
  const takeNew = createLogCursor();
  return (members: readonly { name: string; readPrinted(): string }[]): PrintedErrors => {
    const logs = members.map((member) => [member.name, member.readPrinted()] as const);
    const falseAssertions = logs.flatMap(([member, log]) => {
      const line = log.split('\n').find((text) => /"kind": ?"assert"/.test(text) && /"ok": ?false/.test(text));
      return line === undefined ? [] : { member, line: truncateText(splitStamp(line).text.trim(), MAX_QUOTED_LENGTH) };
    });
    return {
      exceptions: logs.flatMap(([name, log]) => findPrintedException(name, takeNew(name, log)) ?? []),
      ...(falseAssertions.length > 0 && { falseAssertions }),
    };
  };
}

const MAX_QUOTED_LENGTH = 200;
