import type { History } from '../../src/history/history.js';
import { type Diagnosis, type FindingsBuilder, step } from '../base/findings.js';
import type { ViolationStep } from '../base/verdict.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { formatAccess, formatBrokenLimit, formatHolders, keepCrowded } from './capacity.js';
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
  const unreleased = keepCrowded(recorded.filter(({ first, second }) => !wasReleasedBy(history, first, second)));
  const overlaps = keepCrowded(unreleased.filter((overlap) => !isPrintedHandover(history, overlap)));
  if (overlaps.length < unreleased.length)
    findings.qualify(
      'a member printed that it left just after the next had entered, and is assumed to have released the lock first',
    );
  noteInstantSections(findings, sections);
  const groups = [...Map.groupBy(overlaps, (overlap) => overlap.crowd ?? overlap).values()];
  const oldestOfEach = groups.map(([oldest]) => oldest);
  const misplaced =
    overlaps.length === 0
      ? undefined
      : (whyEnterMayBeEarly(history, sections, groups.map(findFarthestLeaves)) ??
        whyLeaveMayBeLate(history, sections, oldestOfEach));
  for (const group of groups) {
    const doubts = group.map(({ first, second }) => whyOverlapIsUncertain(history, first, second) ?? misplaced);
    const certain = keepCrowded(group.filter((_, i) => doubts[i] === undefined));
    if (certain.length === 0) findings.unjudged('physical-overlap', 'ambiguous', doubts.find(Boolean)!);
    else if (certain[0].crowd === undefined)
      findings.lazyViolation('physical-overlap', () => explain(history, certain[0]));
    else findings.lazyViolation('physical-overlap', () => explainCrowd(history, certain));
  }
  const unordered = whySectionsAreUnordered(history, sections);
  if (unordered !== undefined) findings.unjudged('physical-overlap', 'ambiguous', unordered);
}

/** If the sections of a crowd have only waited for each other, the last one leaves at least a turn after the first. */
function findFarthestLeaves(group: readonly SectionOverlap[]): SectionOverlap {
  if (group.length === 1) return group[0];
  const sections = [...group.map(({ first }) => first), group[0].second];
  const byLeave = sections.sort((a, b) => (a.left ?? Number.MAX_VALUE) - (b.left ?? Number.MAX_VALUE));
  return { first: byLeave[0], second: byLeave.at(-1)! };
}

function explainCrowd(history: History, overlaps: readonly SectionOverlap[]): Diagnosis {
  const [{ second }] = overlaps;
  const rivals = overlaps.map(({ first }) => first).sort((a, b) => a.entered! - b.entered!);
  const holders = [...rivals, second];
  const limit = formatBrokenLimit(history, history.header.spec.mutualExclusion!, holders);
  const formatEntry = (section: CriticalSection) =>
    `${formatIncarnation(history, section.process)} enters${formatAccess(section)}`;
  return [
    `${formatHolders(history, holders)} were in the critical section${formatLock(second)} at the same time, but ${limit}.${formatPrintHint(history, rivals[0])}`,
    ...rivals.map((first) => step(formatEntry(first), first.entered)),
    step(
      `${formatEntry(second)} before ${rivals.length > 1 ? 'any of them' : 'that section'} has ended`,
      second.entered,
    ),
  ];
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
