import { findingIdOf } from '../../../../checkers/base/finding-id.js';
import type { ComparisonFinding } from '../compare/findings/explain-finding.js';
import { FAULT_PARTNER, listWaiverParts } from '../model/trials.js';

/**
 * One missing lock shows in many pairs of operations. Those findings are a *cause*, which is confirmed and reported once. The data
 * that differs says which findings belong together:
 *
 *   add + add      carts.total, lines.count    the first finding of a cause
 *   drop + drop    carts.total                 the same cause, because it differs in a part of that data
 *   add + ship     carts.total, carts.state    the same cause, because it shares both data and an operation with the first
 *   add + add      only the replies            the same cause, because the same pair has left wrong data
 *   use + use      only the replies            another cause: both have succeeded, because the check in `use` is not atomic
 *   renew + use    only the replies            the same cause as that one
 *   name + name    carts.name                  another cause, although the table is the same
 *   drop + add     an extra row of lines       another cause than a duplicate row in lines
 *   add + fault    carts.total                 another cause, because a lock does not make two writes atomic
 *
 * All findings of a cause must have some data in common. Otherwise one finding that shows two bugs would merge them.
 */

/** What decides the cause of a finding. */
export interface Symptom {
  /** As a baseline lists it. */
  name: string;
  /** As `compare.allow` lists it. */
  subject: string;
  /** The tables and columns that differ from the nearest serial run. */
  paths: string[];
  /** Those among them that have a row twice. */
  duplicated?: string[];
}

export function toSymptom(finding: ComparisonFinding): Symptom {
  const { paths, duplicated } = finding.details;
  const name = findingIdOf('compare', finding);
  return { name, subject: finding.name!, paths: paths.toSorted(), ...(duplicated && { duplicated }) };
}

export function isFaultSymptom({ subject }: Pick<Symptom, 'subject'>): boolean {
  return listWaiverParts(subject)[1] === FAULT_PARTNER;
}

/** Returns the findings of each cause. Both keep their order. */
export function groupFindingsByCause<Finding extends Symptom>(findings: readonly Finding[]): Finding[][] {
  const causes: Finding[][] = [];
  for (const finding of findings) {
    const cause = causes.find((known) => belongsTo(finding, known));
    if (cause === undefined) causes.push([finding]);
    else cause.push(finding);
  }
  return causes;
}

export function hasKnownCause(finding: Symptom, known: readonly Symptom[]): boolean {
  return groupFindingsByCause(known).some((cause) => belongsTo(finding, cause));
}

function isWrongAlike(path: string, finding: Symptom, other: Symptom): boolean {
  const hasRowTwice = ({ duplicated = [] }: Symptom) => duplicated.includes(path);
  return other.paths.includes(path) && hasRowTwice(other) === hasRowTwice(finding);
}

/** Both findings differ only in their replies. An operation that succeeds beside itself also does so beside a rival. */
function explainsTwoSuccesses(known: Symptom, finding: Symptom): boolean {
  const [first, second] = listWaiverParts(known.subject);
  const areTwoSuccesses = [known, finding].every(({ name }) => name.startsWith('compare/both-succeeded'));
  return areTwoSuccesses && first === second && listWaiverParts(finding.subject).includes(first);
}

function belongsTo(finding: Symptom, cause: readonly Symptom[]): boolean {
  const [first] = cause;
  // Such a finding differs only in its replies. Other trials of the same race may have left wrong data.
  if (finding.paths.length === 0)
    return cause.some(
      (other) =>
        other.name === finding.name ||
        (other.paths.length > 0 ? other.subject === finding.subject : explainsTwoSuccesses(other, finding)),
    );
  const withData = cause.filter(({ paths }) => paths.length > 0);
  const hasCommonData =
    withData.length > 0 && finding.paths.some((path) => withData.every((other) => isWrongAlike(path, finding, other)));
  if (!hasCommonData || isFaultSymptom(finding) !== isFaultSymptom(first)) return false;
  const isPartOf = (some: Symptom, other: Symptom) => some.paths.every((path) => other.paths.includes(path));
  const operationsOf = ({ subject }: Symptom) => listWaiverParts(subject).filter((part) => part !== FAULT_PARTNER);
  const sharesOperation = operationsOf(finding).some((name) => operationsOf(first).includes(name));
  return sharesOperation || isPartOf(finding, first) || isPartOf(first, finding);
}
