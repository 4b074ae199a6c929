/**
 * No list of words tells an error from a banner. Until its first fault, a run is a run without faults, so a line stands out
 * if no member printed it in that time. Lines that differ only in numbers and IDs count as one.
 */

import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import type { History } from '../../../history/history.js';
import { isMessageLoss } from '../../../history/lost-replies.js';
import { KILL_MARKER } from '../../../history/member-losses.js';
import { faultSpansOf } from '../../../report/explanation/faults.js';
import { cleanLogLine, LOG_ROUNDING_NS, type NodeLog, startsMessage } from '../../../report/node-log.js';

/** The first occurrence of a line, which stands for the later ones. */
export interface NewLine {
  member: string;
  text: string;
  time: number;
  lastTime: number;
  count: number;
}

const MIN_REPETITIONS = 5;
const MAX_COMPARED_LENGTH = 400;

/** Returns the lines that members printed only after the trouble began, and before `end`, in the order of time. */
export function findNewLines(history: History, logs: readonly NodeLog[], end = Infinity): NewLine[] {
  const start = findFirstFaultOrErrorTime(history);
  if (start === undefined) return [];
  const usual = new Set<string>();
  const found = new Map<string, NewLine & { shape: string }>();
  for (const { member, read } of logs) {
    if (member === undefined) continue;
    const { lines, times } = read();
    for (const [i, text] of lines.entries()) {
      const time = times[i];
      if (time === undefined || time > end || text.includes(KILL_MARKER)) continue;
      const shape = text.slice(0, MAX_COMPARED_LENGTH).replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '0' : word));
      if (time < start - LOG_ROUNDING_NS) usual.add(shape);
      else {
        const line = found.getOrInsertComputed(`${member} ${shape}`, () => ({
          member,
          shape,
          text,
          time,
          lastTime: time,
          count: 0,
        }));
        line.lastTime = time;
        line.count++;
      }
    }
  }
  return [...found.values()]
    .filter(({ shape, text }) => !usual.has(shape) && startsMessage(text))
    .sort((a, b) => a.time - b.time);
}

/** Returns when the first fault hit, or else the first operation that did not succeed. */
function findFirstFaultOrErrorTime(history: History): number | undefined {
  const invocations = ['fail', 'info'].flatMap((k) => history.ref[rowsOfKind(history, 'client', k)[0]!] ?? []);
  // `lose-reply` and `lose-request` may wait long for their request.
  const [lostReply] = rowsOfKind(history, 'run', 'lost-reply');
  const hits = faultSpansOf(history).map(({ name, begin }) => (isMessageLoss(name) ? (lostReply ?? begin) : begin));
  return history.time[(hits.length > 0 ? hits : invocations).reduce((min, row) => Math.min(min, row), Infinity)];
}

/** Pino and Bunyan number their levels. */
const ERROR_LINE =
  /(?:error|exception|\b(?:erro?|panic|fatal|critical|severe|failed))\b(?!"?[:=] ?(?:null|<nil>|false|0\b))|"level":[56]0/i;
const HARMLESS_LEVEL = /\b(?:INFO|DEBUG|LOG)\b|level"?[:=] ?"?(?:info|debug|[123]0)/;

/** Words only choose among the new lines. A caller's first new line is quoted even if it has none of them. */
export function looksLikeError({ text }: Pick<NewLine, 'text'>): boolean {
  const line = cleanLogLine(text);
  const at = line.search(ERROR_LINE);
  return at >= 0 && !HARMLESS_LEVEL.test(line.slice(0, at));
}

/** Returns the most frequent line, if a member kept printing it. One that it prints at each restart does not count. */
export function findMostRepeated(history: History, lines: readonly NewLine[]): NewLine | undefined {
  const countFaults = (member: string) => faultSpansOf(history).filter(({ nodes }) => nodes.includes(member)).length;
  return lines
    .filter(({ member, count }) => count >= MIN_REPETITIONS && count > countFaults(member))
    .sort((a, b) => b.count - a.count)[0];
}
