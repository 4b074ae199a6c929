import type { Violation } from '../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import type { History } from '../../history/history.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import { KILL_MARKER } from '../../history/member-losses.js';
import { traitsOf } from '../../history/traits.js';
import { collapseRepeats, truncateText } from '../../support/text/format-text.js';
import { cleanLogLine, LOG_ROUNDING_NS, NODE_CRASH_FOOTER, type NodeLog, startsMessage } from '../node-log.js';
import { witnessRowsOf } from '../violations.js';
import { findCarrier, findTrigger, isBetweenNodes, kindNameAt } from './messages.js';
import { type ExplanationStep, RELEVANCE } from './step.js';

/** The last events of the witness at which a node's log is quoted. */
const MAX_MOMENTS = 3;
const LINES_PER_MOMENT = 3;
const LINES_PER_BYSTANDER = 2;
export const MAX_LOG_STEPS = 10;
const MAX_LINE_LENGTH = 200;
/** How far back a moment reaches if no message started it. */
const MOMENT_NS = 100e6;
/** An adapter learns of a new leader only some time after the election. */
const TAKEOVER_NS = 2e9;

/** A period of one incarnation's log, of which the last `lines` are quoted. */
interface LogWindow {
  process: number;
  from: number;
  to: number;
  lines: number;
  relevance: number;
  /** The period ends at the last line with this word, if there is one. Many lines may have the same time. */
  lastWord?: string | undefined;
}

export function quoteLogLine(line: string): string {
  return truncateText(collapseRepeats(cleanLogLine(putMessageFirst(line))), MAX_LINE_LENGTH);
}

/**
 * Quotes what each node printed while it produced an event of the witness. If the history has no messages between
 * nodes, only their logs show what they did, so every log is also quoted for the time that the witness spans.
 */
export function selectLogSteps(history: History, violation: Violation, logs: readonly NodeLog[]): ExplanationStep[] {
  const witness = [...witnessRowsOf(violation)].sort((a, b) => a - b);
  if (logs.length === 0 || witness.length === 0) return [];
  const windows = [...findMoments(history, witness), ...findMemberMoments(history, witness, logs)];
  if (!rowsOfKind(history, 'relay', 'send').some((row) => isBetweenNodes(history, row))) {
    const from = history.time[witness[0]!]!;
    const to = history.time[witness.at(-1)!]!;
    windows.push(
      ...findTakeover(history, witness),
      ...logs.map(({ process }) => ({
        process,
        from,
        to,
        lines: LINES_PER_BYSTANDER,
        relevance: RELEVANCE.bystanderLog,
      })),
    );
  }
  const steps = new Map<string, ExplanationStep>();
  for (const { process, from, to, lines: count, relevance, lastWord } of windows) {
    for (const { file, member, read } of logs.filter((log) => log.process === process && steps.size < MAX_LOG_STEPS)) {
      const { lines, times } = read();
      const isAdapter = !traitsOf(history.header.spec).recordsTestedProcesses && member === undefined;
      const isInside = (time = Number.NaN) => time >= from - LOG_ROUNDING_NS && time <= to + LOG_ROUNDING_NS;
      const isPrinted = (line: string) => line.trim() !== '' && !line.includes(KILL_MARKER);
      const inside = lines.flatMap((line, i) => (isInside(times[i]) && isPrinted(line) ? [i] : []));
      const last = inside.findLast((i) => lastWord !== undefined && lines[i]!.split(/\W+/).includes(lastWord));
      // Node.js prints an exception's frames and fields after its message.
      const hasNodeCrash = inside.some((i) => NODE_CRASH_FOOTER.test(lines[i]!));
      const quoted = inside
        .filter((i) => i <= (last ?? i) && (!hasNodeCrash || startsMessage(lines[i]!)))
        .slice(-count);
      for (const i of quoted)
        steps.set(`${file} ${i}`, {
          kind: 'log',
          events: [],
          time: times[i]!,
          subject: member ?? history.processes[process]!.participant,
          text: `${isAdapter ? 'its adapter prints' : 'prints'}: ${quoteLogLine(lines[i]!)}`,
          context: [],
          warnings: [],
          proves: [],
          relevance: steps.get(`${file} ${i}`)?.relevance ?? relevance / (1 + steps.size / MAX_LOG_STEPS),
        });
    }
  }
  return [...steps.values()].slice(0, MAX_LOG_STEPS);
}

/** Returns, latest first, the periods from the message that a node was handling to its event in the witness. */
function findMoments(history: History, witness: readonly number[]): LogWindow[] {
  const { processes, process, time } = history;
  const events = [...new Set(witness.map((row) => findCarrier(history, row)))];
  return events
    .filter((row) => processes[process[row]!]?.role === 'node')
    .slice(-MAX_MOMENTS)
    .reverse()
    .map((row) => {
      const trigger = findTrigger(history, row);
      const from = trigger === undefined ? time[row]! - MOMENT_NS : time[trigger]!;
      return { process: process[row]!, from, to: time[row]!, lines: LINES_PER_MOMENT, relevance: RELEVANCE.log };
    });
}

/** Returns, latest first, the periods before the reports of members in the witness. Those events have no process. */
function findMemberMoments(history: History, witness: readonly number[], logs: readonly NodeLog[]): LogWindow[] {
  return witness
    .filter((row) => kindNameAt(history, row) === 'run member-event')
    .slice(-MAX_MOMENTS)
    .reverse()
    .flatMap((row) => {
      const { process } = logs.find(({ member }) => member === history.body(row).member) ?? {};
      const to = history.time[row]!;
      const { kind: _kind, type: _type, ...fields } = Object(history.body(row).event);
      const [lastWord] = Object.values(fields)
        .map(String)
        .sort((a, b) => b.length - a.length);
      return process === undefined
        ? []
        : { process, from: to - MOMENT_NS, to, lines: LINES_PER_MOMENT, relevance: RELEVANCE.log, lastWord };
    });
}

/** Returns the period in which the first new leader during the witness took over. */
function findTakeover(history: History, witness: readonly number[]): LogWindow[] {
  const row = rowsOfKind(history, 'node', 'lead').find((one) => one > witness[0]! && one < witness.at(-1)!);
  if (row === undefined) return [];
  const to = history.time[row]!;
  return [
    { process: history.process[row]!, from: to - TAKEOVER_NS, to, lines: LINES_PER_MOMENT, relevance: RELEVANCE.log },
  ];
}

/** The fields in which zap, pino, slog, winston, hclog and structlog put the message and the time. */
const MESSAGE_FIELDS = ['msg', 'message', '@message', 'event'];
const TIME_FIELDS = ['ts', 'time', 'timestamp', '@timestamp'];

/** In a JSON line, the level, the time and the caller often fill the room before the message. A step has its own time. */
function putMessageFirst(line: string): string {
  if (!line.trimStart().startsWith('{')) return line;
  try {
    const fields = parseExactJson(line) as Record<string, unknown>;
    const name = MESSAGE_FIELDS.find((one) => typeof fields[one] === 'string');
    if (name === undefined) return line;
    const rest = Object.entries(fields).filter(([key]) => key !== name && !TIME_FIELDS.includes(key));
    return `${fields[name]}${rest.length === 0 ? '' : ` ${JSON.stringify(Object.fromEntries(rest))}`}`;
  } catch {
    return line;
  }
}
