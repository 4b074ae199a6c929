import { compilePrintPattern } from '../../../support/patterns/print-pattern.js';
import { type Member, type MemberGroupSection, readyPatternOf } from '../adapter/api/members.js';
import { hasOwnPort } from './listening-ports.js';

/** How much of an unfinished line is kept, so that a match may span two writes. */
const MAX_LINE_LENGTH = 4096;

/** Decides whether a member serves requests. PostgreSQL and Redis listen during their recovery, but refuse every request. */
export function createReadyWatch(group: MemberGroupSection) {
  const ready = readyPatternOf(group);
  const pattern = ready === undefined ? undefined : new RegExp(compilePrintPattern(ready), 'm');
  let isWaiting = false;
  let unfinished = '';
  return {
    /** Called before each start of the member. */
    reset(): void {
      [isWaiting, unfinished] = [pattern !== undefined, ''];
    },
    isWaiting: () => isWaiting,
    read(output: Buffer | string): void {
      if (!isWaiting) return;
      const text = unfinished + output;
      isWaiting = !pattern!.test(text);
      unfinished = text.slice(text.lastIndexOf('\n') + 1).slice(-MAX_LINE_LENGTH);
    },
    isReady(member: Member, sockets: Parameters<typeof hasOwnPort>[1]): boolean {
      const needsNoPort = pattern !== undefined && Object.keys(member.ports).length === 0;
      return !isWaiting && (needsNoPort || hasOwnPort(member, sockets));
    },
  };
}
