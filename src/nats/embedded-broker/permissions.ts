import { hasWildcard, patternCovers } from './subject-table.js';

/** Patterns of subjects. Absent: everything is allowed, nothing denied. What is denied wins. */
export interface SubjectPermission {
  allow?: readonly string[];
  deny?: readonly string[];
}

/**
 * Whether a subject, or every subject of a pattern, is allowed, and none of it is denied outright. nats-server takes the pattern
 * for a subject here, so that who may hear a.* gets a.> as well, and with it a.b.c. That is more than was allowed.
 */
export function isSubjectAllowed(permission: SubjectPermission | undefined, subject: string): boolean {
  if (permission === undefined) return true;
  if (permission.allow !== undefined && !permission.allow.some((rule) => patternCovers(rule, subject))) return false;
  return !(permission.deny ?? []).some((rule) => patternCovers(rule, subject));
}

/** Whether some messages of an allowed subscription must still be kept from it: a denied part of its wildcard. */
export function needsDenyFilter(permission: SubjectPermission | undefined, pattern: string): boolean {
  return (permission?.deny ?? []).length > 0 && hasWildcard(pattern);
}
