import type { Violation } from '../../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { formatIncarnation, runMilestonesOf } from '../../../../checkers/evidence/events/incarnations.js';
import { allowsOverlap } from '../../../../checkers/mutual-exclusion/capacity.js';
import type { History } from '../../../history/history.js';
import type { MutualExclusionSpec } from '../../../history/lock-spec.js';
import { readNamedField } from '../../../history/rename.js';
import { renderFigure } from './figure.js';
import { type PictureInterval, renderIntervals } from './intervals.js';

type Section = ReturnType<typeof readSection>;

/** Draws the two critical sections that a violation of mutual exclusion names, each with the wait before it. */
export function renderCriticalSectionsPicture(history: History, violation: Violation): string | undefined {
  const sections = listSections(history, violation);
  if (sections.length !== 2) return undefined;
  const [first, second] = sections as [Section, Section];
  const intervals = sections.flatMap(intervalsOf);
  const overlap = findSectionOverlap(history, violation);
  if (overlap !== undefined) {
    const caption = `${second.node} entered while ${first.node} was inside. In the shaded span, both were inside.`;
    return renderFigure('sections', 'Overlapping critical sections', renderIntervals(intervals, overlap), caption);
  }
  const caption = EXPLANATIONS[violation.rule]?.(first, second);
  return caption && renderFigure('sections', 'Critical sections', renderIntervals(intervals), caption);
}

/** Returns the events between which two nodes were both inside, if a violation is about that. The end may be Infinity. */
export function findSectionOverlap(history: History, violation: Violation): [start: number, end: number] | undefined {
  const [first, second] = violation.rule === 'physical-overlap' ? listSections(history, violation) : [];
  return first && second && [second.entered, Math.min(first.end ?? Infinity, second.end ?? Infinity)];
}

function listSections(history: History, { events }: Violation): Section[] {
  const spec = history.header.spec.mutualExclusion;
  // If sections may overlap, the next leave of a node need not end the section that it has just entered.
  if (spec?.enter === undefined || allowsOverlap(spec)) return [];
  const enter = history.kindOf('node', spec.enter);
  return events.filter((row) => history.kind[row] === enter).map((row) => readSection(history, spec, row));
}

const EXPLANATIONS: Record<string, (first: Section, second: Section) => string> = {
  overlap: (first, second) =>
    first.hasLeft
      ? `The sections are apart only by chance: no chain of messages told ${second.node} that ${first.node} had left.`
      : `${first.node} never left its section before ${second.node} entered.`,
  'request-order': (first, second) =>
    `${first.node} entered before ${second.node}. Requests must be granted in the order of (clock, node).`,
};

function readSection(history: History, spec: MutualExclusionSpec, entered: number) {
  const process = history.process[entered]!;
  const lockAt = (row: number) =>
    spec.key === undefined ? '' : JSON.stringify(readNamedField(history.body(row), spec.key));
  const isSameUse = (row: number) => history.process[row] === process && lockAt(row) === lockAt(entered);
  const { request } = history.body(entered);
  // Without request numbers, the events do not show which request an enter belongs to.
  const isItsRequest = (row: number) => request !== undefined && history.body(row).request === request;
  const requested = rowsOfKind(history, 'node', spec.request).findLast(
    (row) => row < entered && isSameUse(row) && isItsRequest(row),
  );
  const left = rowsOfKind(history, 'node', spec.leave).find((row) => row > entered && isSameUse(row));
  const ended = runMilestonesOf(history).ended[process]!;
  return {
    node: formatIncarnation(history, process),
    requested,
    clock: requested === undefined ? Number.NaN : history.clock[requested]!,
    entered,
    hasLeft: left !== undefined,
    end: left ?? (ended > entered ? ended : undefined),
  };
}

function intervalsOf({ node: lane, requested, clock, entered, hasLeft, end }: Section): PictureInterval[] {
  const label = hasLeft ? `inside, #${entered} to #${end}` : `inside from #${entered}, never leaves`;
  const inside: PictureInterval = { lane, label, start: entered, end, tone: 'bad' };
  if (requested === undefined) return [inside];
  const waiting = Number.isNaN(clock) ? 'waits' : `waits (clock ${clock})`;
  return [{ lane, label: waiting, start: requested, end: entered, tone: 'plain' }, inside];
}
