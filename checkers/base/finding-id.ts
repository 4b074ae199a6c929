import { matchesMasked } from '../../src/support/secrets/redact.js';
import type { Verdict, Violation } from './verdict.js';

/**
 * Reports and searches group violations by finding, so that a known failure does not hide a new one. The ID of
 * a finding is its rule, followed for an invariant or a crash by its name as a JSON string: `invariants/assert "log is sorted"`.
 */

export type NamedRule = Pick<Violation, 'rule' | 'name'>;

export function formatFindingId({ rule, name }: NamedRule): string {
  return name === undefined ? rule : `${rule} ${JSON.stringify(name)}`;
}

/** An ID may come from a flag or a file. If its name is malformed, all of it is returned as the rule. */
export function parseFindingId(id: string): NamedRule {
  const space = id.indexOf(' "');
  try {
    return space < 0 ? { rule: id } : { rule: id.slice(0, space), name: JSON.parse(id.slice(space)) };
  } catch {
    return { rule: id };
  }
}

export function ruleOfFinding(id: string): string {
  return parseFindingId(id).rule;
}

export function findingIdOf(checker: string, violation: NamedRule): string {
  return `${checker}/${formatFindingId(violation)}`;
}

/** Whether `selector` is the ID, or its rule. An ID from a file or a report has its secrets masked. */
export function selectsFinding(selector: string, id: string): boolean {
  return matchesMasked(selector, id) || selector === ruleOfFinding(id);
}

/** Returns the IDs of all findings, sorted and without duplicates. */
export function listFindingIds(checks: readonly Verdict[]): string[] {
  const ids = checks.flatMap(({ checker, violations }) => violations.map((one) => findingIdOf(checker, one)));
  return [...new Set(ids)].sort();
}

/** Whether a finding is a crash of a node. */
export const isDeath = (id: string): boolean => ruleOfFinding(id) === 'protocol/died';
