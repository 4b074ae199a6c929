import { stripVTControlCharacters } from 'node:util';
import { hasServerErrorNote, SERVER_ERROR_NOTE, type Verdict } from '../../../../checkers/base/verdict.js';
import type { ComparedRun } from '../../../../checkers/base/violation-details.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { maskReportText, rememberHistorySecrets } from '../../../history/output-masking.js';
import type { TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import { escapeTerminal } from '../../../report/escape.js';
import { quoteLogLine } from '../../../report/explanation/log-steps.js';
import { type ExplanationStep, formatStepText, RELEVANCE } from '../../../report/explanation/step.js';
import { LOG_ROUNDING_NS, type NodeLog, startsMessage } from '../../../report/node-log.js';
import { findSection, type Report, type ReportSection } from '../../../report/report.js';
import { placeException, readExceptionChains } from '../../../support/text/exception-chains.js';
import { findFinalException } from '../../../support/text/stack-traces.js';
import { looksLikeError } from '../../clusters/report/new-lines.js';
import { groupTraffic } from '../../clusters/report/traffic/traffic-story.js';
import { describeTrialReply, trialResultsOf } from '../compare/trial-results.js';
import { describeComparedRun } from './trial-lines.js';

/** The serial run behind a warning about a server error. Its texts are masked, and escaped for a terminal. */
export interface ServerError {
  /** The kind of note. */
  kind: string;
  /** The operation. */
  subject: string;
  /** A sentence on the run and the reply. */
  summary: string;
  /** A sentence on what a member printed. */
  exception: string;
  /** The statements that matter most, in the order in which they took effect. */
  statements: string[];
}

/** The section of a run's page, and the one of an overview that links to those pages. */
export const SERVER_ERRORS_ID = 'server-errors';

interface ServerErrorSection extends ReportSection {
  name: typeof SERVER_ERRORS_ID;
  errors: readonly ServerError[];
}

export function createServerErrorSection(errors: readonly ServerError[]): ServerErrorSection {
  const warnings = errors.map(({ subject, summary, exception, statements }) => ({
    topic: { id: SERVER_ERRORS_ID, title: 'Server errors' },
    brief: `${subject}: ${exception}`,
    text: `a server error in ${subject}. ${summary}`,
    lines: [exception, ...statements],
  }));
  return { name: SERVER_ERRORS_ID, errors, warnings };
}

export function serverErrorsOf(report: Report): readonly ServerError[] {
  return findSection<ServerErrorSection>(report, SERVER_ERRORS_ID)?.errors ?? [];
}

/** Those of the cause are added even if they are more. */
const MAX_STATEMENTS = 6;
const hasFailed = ({ outcome }: TrialRequest) => outcome === 'error';

/** Explains the first serial run of each operation that has such a warning. `limit` is the number of statements. */
export function explainServerErrors(
  history: History,
  checks: readonly Verdict[],
  logs: readonly NodeLog[],
  traffic: CapturedTraffic | undefined,
  limit = MAX_STATEMENTS,
): ServerError[] {
  if (!hasServerErrorNote(checks)) return [];
  rememberHistorySecrets(history);
  const results = trialResultsOf(history);
  const tasks = traffic ? groupTraffic(history, traffic).tasks : [];

  function explain(subject: string, run: ComparedRun): ServerError {
    const failed = readTrial(history, run).requests.findIndex(hasFailed);
    const { name, reply } = run.requests[Math.max(failed, 0)];
    const [step] = selectExceptionSteps(history, run, logs);
    const lines = describeComparedRun(history, tasks, run, { serial: [] });
    const best = lines.toSorted((a, b) => b.score - a.score).filter(({ causeRank }) => causeRank !== 0);
    const omitted = best.slice(Math.max(0, limit - (lines.length - best.length)));
    return {
      kind: SERVER_ERROR_NOTE,
      subject,
      summary: escapeTerminal(`In the serial run "${run.title}", ${name} ${reply}.`),
      exception: step ? `${step.subject} ${formatStepText(step)}` : 'No member printed an error in that time.',
      statements: lines
        .filter((line) => !omitted.includes(line))
        .map((line) => escapeTerminal(`${line.subject}  ${formatStepText(line)}`)),
    };
  }

  const runs = [...results.eventIndices].filter(
    ([{ test, requests }]) => test === undefined && requests.some(hasFailed),
  );
  return Array.from(
    Map.groupBy(runs, ([{ requests }]) => requests.find(hasFailed)!.operation),
    ([operation, [[{ since, requests }, row]]]) => {
      const order = requests.map((one) => one.operation).join(', then ');
      const described = requests.map((one) => ({
        name: one.operation,
        arguments: '',
        reply: describeTrialReply(one),
        events: one.events,
      }));
      const title = requests.length > 1 ? order : `${order} alone`;
      return explain(operation, { title, requests: described, events: [since, row] });
    },
  );
}

function readTrial(history: History, { events: [, row] }: ComparedRun): TrialEvent {
  return Object(history.body(row));
}

/**
 * Quotes the exception behind a run's first server error. All trials share one log, so only what was printed between that request
 * and the end of its trial counts. The application's own members come first, because a database also logs the errors that they handle.
 */
export function selectExceptionSteps(history: History, run: ComparedRun, logs: readonly NodeLog[]): ExplanationStep[] {
  const { requests } = readTrial(history, run);
  const failed = requests.find(hasFailed);
  if (failed === undefined) return [];
  const [from, replied, to] = [...failed.events, run.events[1]].map((row) => history.time[row]);
  const found = logs.flatMap(({ member, read }) => {
    if (member === undefined) return [];
    const { lines, times } = read();
    const hasTimes = times.some((time) => time !== undefined);
    const isInside = (time = Number.NaN) => time >= from - LOG_ROUNDING_NS && time <= to + LOG_ROUNDING_NS;
    const indices = lines.flatMap((_, i) => (!hasTimes || isInside(times[i]) ? i : []));
    // Cutting a line could split a secret, so it is masked first.
    const inside = indices.map((i) => stripVTControlCharacters(maskReportText(lines[i])));
    const exception = findLoggedException(inside);
    if (exception === undefined) return [];
    const isOwn = history.header.nodes.includes(member);
    const { message, place, hasTrace } = exception;
    const time = times[indices[inside.findIndex((line) => line.includes(message))]] ?? replied;
    const text = `${quoteLogLine(message)}${place ? ` (at ${quoteLogLine(place)})` : ''}`;
    return { member, hasTimes, text, time, score: 2 * Number(hasTrace) + Number(isOwn) };
  });
  return found
    .sort((a, b) => b.score - a.score)
    .slice(0, 1)
    .map(({ member, hasTimes, text, time }) => ({
      kind: 'log',
      events: [],
      time: Math.min(Math.max(time, from), to),
      subject: escapeTerminal(member),
      text: `prints: ${text}`,
      context: hasTimes ? [] : ['perhaps in another trial, because this log has no times'],
      warnings: [],
      proves: [],
      relevance: RELEVANCE.cause,
    }));
}

/** `first` quotes the root cause of the first exception, and `last` what was printed last. Without a trace, words must choose the line. */
export function findLoggedException(
  lines: readonly string[],
  which: 'first' | 'last' = 'first',
): { message: string; place?: string; hasTrace: boolean } | undefined {
  const index = which === 'first' ? 0 : -1;
  const chain = readExceptionChains(lines).at(index);
  if (chain) {
    const { message } = which === 'first' ? chain[0] : chain.reduce((a, b) => (a.index > b.index ? a : b));
    const { place, isOwn } = placeException(chain);
    return { message, place: isOwn ? place : `${place}, in a library`, hasTrace: true };
  }
  const final = findFinalException(lines);
  const message = final ?? lines.filter((text) => startsMessage(text) && looksLikeError({ text })).at(index);
  return message === undefined ? undefined : { message, hasTrace: final !== undefined };
}
