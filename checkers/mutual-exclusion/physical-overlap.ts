import type { History } from '../../src/history/history.js';
import { type Diagnosis, type FindingsBuilder, step } from '../base/findings.js';
import type { ViolationStep } from '../base/verdict.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { formatPrintHint, wasReleasedBy, whyOverlapIsUncertain, whySectionsAreUnordered } from './members.js';
import {
  isPrintedHandover,
  noteInstantSections,
  type SectionOverlap,
  whyEnterMayBeEarly,
  whyLeaveMayBeLate,
} from './printed.js';
import { type CriticalSection, formatLock } from './sections.js';

/** Rule `physical-overlap`: reports the overlaps in recorded order, unless members may only have reported their events late. */
export function checkPhysicalOverlaps<Overlap extends SectionOverlap>(
  findings: FindingsBuilder,
  sections: readonly CriticalSection[],
  recorded: readonly Overlap[],
  explain: (history: History, overlap: Overlap) => Diagnosis = explainOverlap,
): void {
  const { history } = findings;
  const unreleased = recorded.filter(({ first, second }) => !wasReleasedBy(history, first, second));
  const overlaps = unreleased.filter((overlap) => !isPrintedHandover(history, overlap));
  if (overlaps.length < unreleased.length)
    findings.qualify(
      'a member printed that it left just after the next had entered, and is assumed to have released the lock first',
    );
  noteInstantSections(findings, sections);
  const misplaced =
    overlaps.length === 0
      ? undefined
      : (whyEnterMayBeEarly(history, sections, overlaps) ?? whyLeaveMayBeLate(history, sections, overlaps));
  for (const overlap of overlaps) {
    const doubt = whyOverlapIsUncertain(history, overlap.first, overlap.second) ?? misplaced;
    if (doubt === undefined) findings.lazyViolation('physical-overlap', () => explain(history, overlap));
    else findings.unjudged('physical-overlap', 'ambiguous', doubt);
  }
  const unordered = whySectionsAreUnordered(history, sections);
  if (unordered !== undefined) findings.unjudged('physical-overlap', 'ambiguous', unordered);
}

export function explainOverlap(history: History, { first, second }: SectionOverlap): Diagnosis {
  const a = formatIncarnation(history, first.process);
  const b = formatIncarnation(history, second.process);
  return [
    `${a} and ${b} were in the critical section${formatLock(second)} at the same time.${formatPrintHint(history, first)}`,
    ...requestSteps(history, first, second),
    step(`${a} enters`, first.entered),
    step(`${b} enters while ${a} is still inside`, second.entered),
    first.left === undefined ? step(`${a} never leaves`) : step(`${a} leaves`, first.left),
  ];
}

/** Shows the timestamps that should have ordered two sections. Requests without one explain nothing. */
export function requestSteps(history: History, ...sections: [CriticalSection, CriticalSection]): ViolationStep[] {
  if (sections.some(({ clock }) => Number.isNaN(clock))) return [];
  const isTie = sections[0].clock === sections[1].clock;
  return sections
    .toSorted((a, b) => a.requested! - b.requested!)
    .map(({ process, clock, requested }, i) => {
      const tie = isTie && i > 0 ? ', the same timestamp' : '';
      return step(
        `${formatIncarnation(history, process)} requests the critical section at clock ${clock}${tie}`,
        requested,
      );
    });
}
