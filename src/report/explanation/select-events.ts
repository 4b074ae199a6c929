import type { Violation } from '../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import type { NumberedViolation } from '../violations.js';
import { buildDiagramRows } from './diagram-rows.js';
import { type Focus, labelEvent } from './event-label.js';
import { describeFaultEvent, labelFault } from './fault-label.js';
import { type FaultSpan, faultSpansOf, listFaultEvents } from './faults.js';
import { findFocus } from './focus.js';
import { findCarrier, kindNameAt, participantAt } from './messages.js';
import { rateEvents } from './rate-events.js';
import { type Candidate, MAX_SCRIPTED_OPERATIONS, scoreCandidates } from './relevance.js';
import { findRequiredEvents } from './required-events.js';

/** How many lines fit on the first screen. */
const MAX_LINES = 31;
/** In a run as small as a shrunk one, the mistake may be in any message, and a missing one would mislead. */
const MAX_LINES_OF_SMALL_RUN = 60;
/** A label of more characters usually wraps, which adds this fraction of a line. */
const WRAP = { length: 70, lengthLostToLanes: 20, height: 0.7 };
/** The usual length of a note such as `to n2 lost (partition)`. */
const NOTE_LENGTH = 24;
const MAX_WITNESS_EVENTS = 24;
const MAX_CRASHES = 5;
const MAX_OTHER_FAULTS = 4;
/** An event with a lower score is left out even if there is room. */
const MIN_SCORE = 3;
/** If a run has so few events above this score, all are shown: a gap would hide more than it saves. */
const SHORT_RUN = { events: 24, minScore: -3 };
/** How many characters of the headline take the room of one line. */
const HEADLINE_LENGTH = 90;
const MAX_HEADLINE_LINES = 4;
/** What each further event of one category loses. */
const REPETITION_PENALTY = 0.6;

/** The events that explain a violation. */
export interface Story {
  rows: number[];
  focus: Focus;
  /** The retransmissions of a message, by its first send. */
  repeats: ReadonlyMap<number, readonly number[]>;
  /** How much each event of `rows` matters. See ExplanationStep.relevance. */
  relevance: ReadonlyMap<number, number>;
}

/** Selects the steps of a violation, the faults around them, and as many related events as fit on a screen. */
export function selectStory(
  history: History,
  { checker, violation }: NumberedViolation,
  related: readonly Violation[] = [],
): Story {
  const focus = findFocus(history, checker, violation, related);
  const witness = sampleWitness(violation);
  if (witness.length === 0) return { rows: [], focus, repeats: new Map(), relevance: new Map() };
  const lastWitness = Math.max(...witness);
  const isScripted = hasFewOperations(history);
  const isSmall = isScripted && faultSpansOf(history).some(({ begin }) => begin < lastWitness);
  const candidates = rankCandidates(
    scoreCandidates(history, witness, related.flatMap(sampleWitness), focus),
    lastWitness,
    isSmall ? Infinity : SHORT_RUN.events,
  );
  const faults = selectFaults(history, witness);
  const laterCrashes = faultSpansOf(history).filter(
    (span) => span.name === 'down' && span.begin > lastWitness && !faults.includes(span),
  );
  const withFaults = (events: readonly number[]) => {
    const last = Math.max(...events, ...faults.map(({ begin }) => begin));
    const spans = [...faults, ...laterCrashes.filter(({ begin }) => begin < last).slice(0, MAX_LINES)];
    // A band must not stop without a line that says why.
    return [...events, ...spans.flatMap((span) => listFaultEvents(history, span).filter((row) => row <= last))];
  };
  const room =
    (isSmall ? MAX_LINES_OF_SMALL_RUN : MAX_LINES) -
    Math.min(Math.floor(violation.summary.length / HEADLINE_LENGTH), MAX_HEADLINE_LINES);
  const required = witness.flatMap((row) => [...withInvocation(history, row), ...findRequiredEvents(history, row)]);
  const chosen = [...required];
  for (const { row } of candidates.slice(0, 2 * room)) {
    const added = withInvocation(history, row);
    if (estimateHeight(history, withFaults([...chosen, ...added]), focus) <= room) chosen.push(...added);
  }
  const rows = withFaults(chosen);
  const relevance = rateEvents(history, { witness, required, faults, candidates, isScripted });
  return { rows, focus, relevance, repeats: new Map(candidates.map(({ row, repeats }) => [row, repeats])) };
}

function hasFewOperations(history: History): boolean {
  const clients = new Set(history.header.clients);
  const operations = rowsOfKind(history, 'client', 'invoke').filter((row) => clients.has(participantAt(history, row)!));
  return operations.length <= MAX_SCRIPTED_OPERATIONS;
}

/** Returns the height of a diagram in lines. */
function estimateHeight(history: History, rows: readonly number[], focus: Focus): number {
  const lines = buildDiagramRows(history, rows, focus);
  const wrapped = lines.filter(({ row, arrows }) => {
    const notes = arrows.filter(({ outcome }) => outcome !== 'delivered').length > 0 ? NOTE_LENGTH : 0;
    return (
      labelEvent(history, row, focus).length + notes >
      WRAP.length - (history.header.nodes.length > 4 ? WRAP.lengthLostToLanes : 0)
    );
  });
  return lines.length + wrapped.length * WRAP.height;
}

/** Without messages, as in an imported log, only its invocation shows what a completed operation overlapped. */
function withInvocation(history: History, row: number): number[] {
  const invocation = kindNameAt(history, row).startsWith('client ') ? history.ref[row]! : -1;
  return invocation >= 0 && findCarrier(history, invocation) === invocation ? [invocation, row] : [row];
}

/** Returns the witness. If it is too long, every step keeps its first and last events. */
function sampleWitness({ events, steps }: Violation): number[] {
  const lists = [...steps.map((step) => step.events), events];
  const ends = lists.flatMap((list) => [...list.slice(0, 1), ...list.slice(-1)]);
  return [...new Set([...ends, ...lists.flat()])].slice(0, MAX_WITNESS_EVENTS);
}

function rankCandidates(candidates: readonly Candidate[], lastWitness: number, maxShownAnyway: number): Candidate[] {
  const earlier = candidates.filter(({ row, score }) => row < lastWitness && score > SHORT_RUN.minScore);
  const shownAnyway = new Set(earlier.length <= maxShownAnyway ? earlier.map(({ row }) => row) : []);
  const byScore = (a: Candidate, b: Candidate) => b.score - a.score;
  const counts = new Map<string, number>();
  return [...candidates]
    .sort(byScore)
    .map((candidate) => {
      const repeats = counts.get(candidate.category) ?? 0;
      counts.set(candidate.category, repeats + 1);
      return { ...candidate, score: candidate.score - repeats * REPETITION_PENALTY };
    })
    .filter(({ row, score }) => score >= MIN_SCORE || shownAnyway.has(row))
    .sort(byScore);
}

/** Returns the crashes and other faults that were active during the witness or ended last before it. */
function selectFaults(history: History, witness: readonly number[]): FaultSpan[] {
  const last = Math.max(...witness);
  const distance = (begin: number, end: number) =>
    Math.min(...witness.map((row) => Math.max(begin - row, row - end, 0)));
  const nearest = faultSpansOf(history)
    .filter(({ begin }) => begin <= last + FAULT_LOOKAHEAD)
    .sort((a, b) => distance(a.begin, a.end) - distance(b.begin, b.end));
  // A fault that hits any message, such as `loss`, shows on the arrows that it affects. Members have no arrows.
  const { recordsPeerMessages } = traitsOf(history.header.spec);
  const isSpecific = ({ begin }: FaultSpan) =>
    !recordsPeerMessages || labelFault(history, begin) !== describeFaultEvent(history, begin).name;
  const others = nearest.filter(({ name }) => name !== 'down').slice(0, 2 * MAX_OTHER_FAULTS);
  return [
    ...nearest.filter(({ name }) => name === 'down').slice(0, MAX_CRASHES),
    ...others.filter(isSpecific).slice(0, MAX_OTHER_FAULTS),
  ];
}

/** A crash right after the last step often shows why that step did harm. */
const FAULT_LOOKAHEAD = 20;
