import { hasWildcard, patternCovers } from './subject-table.js';

/** Lists of subject patterns. Without `allow`, every subject is allowed. `deny` takes precedence over `allow`. */
export interface SubjectPermission {
  allow?: readonly string[];
  deny?: readonly string[];
}

/**
 * Whether a subject or a whole pattern is allowed and not entirely denied. This is stricter than nats-server, which
 * matches the pattern as if it were a subject: there, a user who is allowed a.* may also subscribe to a.> and so
 * receive a.b.c.
 */
export function isSubjectAllowed(permission: SubjectPermission | undefined, subject: string): boolean {
  if (permission === undefined) return true;
  if (permission.allow !== undefined && !permission.allow.some((rule) => patternCovers(rule, subject))) return false;
  return !(permission.deny ?? []).some((rule) => patternCovers(rule, subject));
}

/** As on nats-server, a wildcard in a publication's subject is an ordinary token, and no rule matches an empty one. */
export function isPublicationAllowed(permission: SubjectPermission, subject: string): boolean {
  const tokens = subject.split('.');
  if (tokens.includes('')) return permission.allow === undefined;
  return isSubjectAllowed(permission, tokens.map((token) => (token === '>' ? '*' : token)).join('.'));
}

/** nats-server keeps these reply subjects and this queue group for itself, and denies them to every client. */
export const RESERVED_REPLY = /^(_R_\.|(_GR_|\$JS\.ACK)\..)/;
export const RESERVED_QUEUE = '_sys_';

/** Whether an allowed wildcard subscription may match denied subjects, so that its messages must be filtered. */
export function needsDenyFilter(permission: SubjectPermission | undefined, pattern: string): boolean {
  return (permission?.deny ?? []).length > 0 && hasWildcard(pattern);
}
