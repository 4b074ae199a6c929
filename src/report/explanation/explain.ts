import type { Verdict, Violation } from '../../../checkers/base/verdict.js';
import type { CapturedTraffic } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import { nemesisLogOf } from '../../history/nemesis-log.js';
import { truncateText } from '../../support/text/format-text.js';
import { escapeTerminal } from '../escape.js';
import { hasRealTimes } from '../event-times.js';
import { findExplainerJob, type Narration, type RunRecord } from '../explainer.js';
import { LOG_ROUNDING_NS, type NodeLog } from '../node-log.js';
import { firstViolationPerRule, type NumberedViolation, stepsInTimeOrder, witnessRowsOf } from '../violations.js';
import { groupByCause } from './cause-groups.js';
import { buildDiagramRows, type DiagramRow, placeExchange } from './diagram-rows.js';
import { describeLines, numberLines } from './line-text.js';
import { selectLogSteps } from './log-steps.js';
import { findCarrier, kindNameAt, participantAt } from './messages.js';
import { findNemesisFaults, type NemesisFault } from './nemesis-faults.js';
import { findInput } from './required-events.js';
import { type Story, selectStory } from './select-events.js';
import { type ExplanationStep, RELEVANCE, type ViolationExplanation } from './step.js';

/** How many causes of a run are explained in its report. `show` explains any violation. */
const MAX_EXPLANATIONS = 3;
const MAX_NEMESIS_FAULTS = 4;
const MAX_NEMESIS_LABEL_LENGTH = 120;

/** Explains the first violation of each probable cause. */
export function explainChecks(
  history: History,
  checks: readonly Verdict[],
  logs: readonly NodeLog[] = [],
  traffic?: CapturedTraffic,
): ViolationExplanation[] {
  return groupByCause(history, firstViolationPerRule(checks))
    .slice(0, MAX_EXPLANATIONS)
    .map(([first, ...related]) => explainViolation(history, first!, related, logs, traffic).explanation);
}

/** Explains one of the violations of `checks`, with the same steps as in a report. */
export function explainAmong(
  history: History,
  checks: readonly Verdict[],
  entry: NumberedViolation,
  logs: readonly NodeLog[] = [],
  traffic?: CapturedTraffic,
): ViolationExplanation {
  const group = groupByCause(history, firstViolationPerRule(checks)).find(([first]) => first!.number === entry.number);
  return explainViolation(history, entry, group?.slice(1) ?? [], logs, traffic).explanation;
}

/** Returns a violation's explanation, and the selection of events behind it, from which a page draws its diagram. */
export function explainViolation(
  history: History,
  entry: NumberedViolation,
  related: readonly NumberedViolation[] = [],
  logs: readonly NodeLog[] = [],
  traffic?: CapturedTraffic,
): { explanation: ViolationExplanation; story: Story } {
  const { violation, number } = entry;
  const selected = selectStory(
    history,
    entry,
    related.map((one) => one.violation),
  );
  const narrate = findExplainerJob(history, 'narrate') ?? narrateWithLogs;
  const { story, exchanges, asides, rate } = narrate(violation, selected, { history, logs, traffic });
  const recorded = withExchanges(history, withNemesis(history, toSteps(history, story, violation)), exchanges);
  const steps = asides
    .reduce((all, line) => insertByTime(history, all, line), recorded)
    .map((step) => ({ ...step, relevance: rate(step) }));
  return { explanation: { violation: number, related: related.map((one) => one.number), steps }, story };
}

function narrateWithLogs(violation: Violation, story: Story, { history, logs }: RunRecord): Narration {
  return { story, exchanges: [], asides: selectLogSteps(history, violation, logs), rate: ({ relevance }) => relevance };
}

function toSteps(history: History, story: Story, violation: Violation): ExplanationStep[] {
  const lines = buildDiagramRows(history, story.rows, story.focus);
  const proofs = numberLines(lines, stepsInTimeOrder(violation));
  const texts = describeLines(history, lines, proofs, story);
  const witness = witnessRowsOf(violation);
  const outputs = new Map<number | undefined, number>();
  for (const { events } of lines)
    for (const row of events.filter((one) => witness.has(one)))
      outputs.getOrInsertComputed(findInput(history, row), () => Math.min(...events));
  function rateLine(index: number): number {
    const { kind, row, events } = lines[index]!;
    // If the evidence itself is too long, its end matters most.
    if (proofs[index]!.length > 0 || events.some((one) => witness.has(one))) return RELEVANCE.evidence + index;
    if (kind !== 'arrival' && kind !== 'duplicate')
      return Math.max(...events.map((one) => story.relevance.get(one) ?? RELEVANCE.none));
    const send = lines.findIndex((line) => line.kind === 'send' && line.events.includes(findCarrier(history, row)));
    return send < 0 || proofs.slice(index).flat().length === 0
      ? RELEVANCE.none
      : Math.min(rateLine(send), RELEVANCE.input);
  }
  return lines.map((line, i) => {
    const { events, arrows, at } = line;
    const isAny = (...outcomes: string[]) => arrows.some(({ outcome }) => outcomes.includes(outcome));
    const outcome = isAny('lost')
      ? 'lost'
      : isAny('late', 'held') || arrows.some(({ delay }) => delay)
        ? 'late'
        : undefined;
    const handledBefore = events.map((row) => outputs.get(row)).find((row) => row !== undefined);
    return {
      kind: classifyLine(history, line),
      events: events.toSorted((a, b) => a - b),
      ...(hasRealTimes(history) && { time: history.time[Math.floor(at)]! }),
      ...texts[i]!,
      context: [...texts[i]!.context, ...describeOvertaking(history, lines, i, proofs)],
      proves: proofs[i]!,
      relevance: rateLine(i),
      ...(outcome && { outcome }),
      ...(handledBefore !== undefined && { handledBefore }),
    };
  });
}

/**
 * Says which of its receiver's lines a message arrives after. In a diagram, the slant of the arrow shows that. If the
 * message crosses a step of the violation, its line already has a warning.
 */
function describeOvertaking(
  history: History,
  lines: readonly DiagramRow[],
  index: number,
  proofs: readonly number[][],
): string[] {
  const { arrows } = lines[index]!;
  return arrows.flatMap(({ to, linesCrossed = 0 }) => {
    const start = index + 1;
    const end = index + 1 + linesCrossed;
    const own = lines.slice(start, end).findLast(({ row }) => participantAt(history, row) === to);
    if (own === undefined || proofs.slice(start, end).flat().length > 0) return [];
    return [`${arrows.length > 1 ? `to ${to} ` : ''}arrives after #${Math.min(...own.events)}`];
  });
}

function classifyLine(history: History, { kind, row }: DiagramRow): ExplanationStep['kind'] {
  if (kind !== 'event')
    return (
      { faults: 'fault', send: 'message', arrival: 'arrival', duplicate: 'arrival', exchange: 'exchange' } as const
    )[kind];
  const name = kindNameAt(history, row);
  if (['run crash', 'run start', 'run stall'].includes(name)) return 'fault';
  return name.startsWith('client ') ? 'operation' : 'event';
}

/**
 * Adds the faults of Jepsen's nemesis that are nearest to an event of the evidence, among those that were active between
 * its first and its last event. If there is none, adds the last one before it.
 */
function withNemesis(history: History, steps: ExplanationStep[]): ExplanationStep[] {
  const cited = steps.flatMap(({ proves, events }) => (proves.length > 0 ? events : []));
  if (cited.length === 0) return steps;
  const first = Math.min(...steps[0]!.events);
  const last = Math.max(...cited);
  const earlier = findNemesisFaults(nemesisLogOf(history)).filter(({ begin }) => begin.row <= last);
  const active = earlier.filter(({ end }) => end === undefined || end.row > first);
  const distanceOf = ({ begin, end }: NemesisFault) =>
    Math.min(...cited.map((row) => Math.max(begin.row - row, row - (end?.row ?? row), 0)));
  const nearest = active.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, MAX_NEMESIS_FAULTS);
  const edges = (nearest.length > 0 ? nearest : earlier.slice(-1)).flatMap(({ label, begin, end }) => [
    { ...begin, text: label },
    ...(end !== undefined && end.row <= last ? [{ ...end, text: `${label} ends` }] : []),
  ]);
  const merged = [...steps];
  for (const { row, time, text } of edges.sort((a, b) => a.row - b.row || a.time - b.time)) {
    const next = merged.findIndex(({ events }) => events[0]! >= row);
    merged.splice(next < 0 ? merged.length : next, 0, {
      kind: 'fault',
      events: [],
      ...(hasRealTimes(history) && !Number.isNaN(time) && { time }),
      subject: 'nemesis',
      text: truncateText(escapeTerminal(text), MAX_NEMESIS_LABEL_LENGTH),
      context: [],
      warnings: [],
      proves: [],
      relevance: RELEVANCE.fault,
    });
  }
  return merged;
}

function withExchanges(
  history: History,
  steps: ExplanationStep[],
  exchanges: readonly ExplanationStep[],
): ExplanationStep[] {
  return exchanges.reduce((all, exchange) => {
    const place = placeExchange(history, exchange.time!);
    const next = all.findIndex(
      ({ kind, events, time }) => kind !== 'exchange' && time! >= exchange.time! && events.at(-1)! > place,
    );
    return all.toSpliced(next < 0 ? all.length : next, 0, exchange);
  }, steps);
}

/** A line goes before the first step that is later, or before the evidence that its node produced at that instant. */
function insertByTime(history: History, steps: ExplanationStep[], line: ExplanationStep): ExplanationStep[] {
  const next = steps.findIndex(({ time = 0, events, proves }) => {
    const isOwnEvidence = proves.length > 0 && participantAt(history, events[0]!) === line.subject;
    return time > line.time! + (isOwnEvidence ? -LOG_ROUNDING_NS : LOG_ROUNDING_NS);
  });
  return steps.toSpliced(next < 0 ? steps.length : next, 0, line);
}
