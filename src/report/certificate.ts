import type { Verdict, Violation } from '../../checkers/base/verdict.js';

/** The longest certificate that `--json` includes in full. `check --certificate` writes longer ones. */
const MAX_PRINTED_ENTRIES = 10_000;

/**
 * Returns the verdict unchanged if its certificate is short. Otherwise replaces the certificate's lists with a note.
 */
export function withShortCertificate(check: Verdict): Verdict {
  const { certificate } = check;
  if (typeof certificate !== 'object' || certificate === null) return check;
  const entries = Object.values(certificate).reduce((sum, value) => sum + (Array.isArray(value) ? value.length : 0), 0);
  if (entries <= MAX_PRINTED_ENTRIES) return check;
  const kept = Object.fromEntries(Object.entries(certificate).filter(([, value]) => !Array.isArray(value)));
  return {
    ...check,
    certificate: { ...kept, omitted: `${entries} entries; use check --certificate FILE to write them` },
  };
}

/** The most proof steps that the terminal report prints for one violation. */
const MAX_PROOF_STEPS = 4;

/** Formats the steps of a violation with their events, if they are few, and a certificate backs them or nothing else explains it. */
export function formatShortProof(
  checks: readonly Verdict[],
  checker: string,
  { steps }: Violation,
  isOnlyExplanation = false,
): string[] {
  const isProved = checks.some((check) => check.checker === checker && check.certificate !== undefined);
  if (!(isProved || isOnlyExplanation) || steps.length < 2 || steps.length > MAX_PROOF_STEPS) return [];
  return steps.map(
    ({ why, events }) => `- ${why}${events.length === 0 ? '' : ` (${events.map((row) => `#${row}`).join(', ')})`}`,
  );
}
