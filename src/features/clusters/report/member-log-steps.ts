import type { Violation } from '../../../../checkers/base/verdict.js';
import type { History } from '../../../history/history.js';
import { MAX_LOG_STEPS, quoteLogLine, selectLogSteps } from '../../../report/explanation/log-steps.js';
import { type ExplanationStep, RELEVANCE } from '../../../report/explanation/step.js';
import { formatMilliseconds } from '../../../report/format.js';
import type { NodeLog } from '../../../report/node-log.js';
import { witnessRowsOf } from '../../../report/violations.js';
import { findMostRepeated, findNewLines, looksLikeError } from './new-lines.js';

/** More would push the exchanges off the screen. */
const MAX_PROMINENT_LINES = 3;

/** Quotes the logs. `callers` are the members that use a database or a broker, with the most suspect first. */
export function selectMemberLogSteps(
  history: History,
  violation: Violation,
  logs: readonly NodeLog[],
  callers: readonly string[],
): ExplanationStep[] {
  const witness = [...witnessRowsOf(violation)].sort((a, b) => a - b);
  if (logs.length === 0 || witness.length === 0) return [];
  const news = quoteNewLines(history, history.time[witness.at(-1)!]!, logs, callers);
  const isQuoted = ({ subject, text }: ExplanationStep) =>
    news.some((one) => one.subject === subject && one.text === text);
  return [...news, ...selectLogSteps(history, violation, logs).filter((step) => !isQuoted(step))];
}

/** Quotes the first errors, the last and the first new line of each caller, and the one that any member repeated most. */
function quoteNewLines(
  history: History,
  end: number,
  logs: readonly NodeLog[],
  callers: readonly string[],
): ExplanationStep[] {
  const lines = findNewLines(history, logs, end);
  const ofCallers = callers.flatMap((caller) => {
    const own = lines.filter(({ member }) => member === caller);
    return [own.toSorted((a, b) => a.lastTime - b.lastTime).at(-1), own[0], own.at(-1)];
  });
  const errors = lines.filter(looksLikeError);
  const firstErrors = callers.flatMap((caller) => errors.find(({ member }) => member === caller) ?? []);
  // A database also logs an error when its caller crashes.
  const firstError = errors.find((line) => firstErrors.includes(line)) ?? errors[0];
  const ranked = [
    ...new Set([firstError, ofCallers[0], ...firstErrors, ...ofCallers, findMostRepeated(history, lines)]),
  ]
    .filter((line) => line !== undefined)
    .slice(0, MAX_LOG_STEPS);
  return lines
    .filter((line) => ranked.includes(line))
    .map((line) => {
      const { member, text, time, lastTime, count } = line;
      const rank = ranked.indexOf(line);
      const level = rank < MAX_PROMINENT_LINES ? RELEVANCE.newLine : RELEVANCE.log;
      return {
        kind: 'log',
        events: [],
        time,
        subject: member,
        text: `prints: ${quoteLogLine(text)}`,
        context: count > 1 ? [`${count} times until ${formatMilliseconds(lastTime)}`] : [],
        warnings: [],
        proves: [],
        relevance: line === firstError ? RELEVANCE.firstError : level - rank / MAX_LOG_STEPS,
      };
    });
}

/** Returns a remark about the new line that was printed most often, for a run that has no violation to explain. */
export function describeRepeatedLine(history: History, logs: readonly NodeLog[]): string[] {
  const line = findMostRepeated(history, findNewLines(history, logs));
  return line === undefined
    ? []
    : [`${line.member} printed such a line ${line.count} times: ${quoteLogLine(line.text)}`];
}
