import type { Verdict, Violation } from '../../checkers/core/verdict.js';

/** Entries of a certificate that are printed; a longer one has a place of its own (check --certificate). */
const MAX_PRINTED_ENTRIES = 10_000;

/** The verdict with its certificate, if that is short; else with what it is and how long. */
export function withShortCertificate(check: Verdict): Verdict {
  const { certificate } = check;
  if (typeof certificate !== 'object' || certificate === null) return check;
  const entries = Object.values(certificate).reduce((sum, value) => sum + (Array.isArray(value) ? value.length : 0), 0);
  if (entries <= MAX_PRINTED_ENTRIES) return check;
  const kept = Object.fromEntries(Object.entries(certificate).filter(([, value]) => !Array.isArray(value)));
  return { ...check, certificate: { ...kept, omitted: `${entries} entries; check --certificate FILE writes them` } };
}

/** Steps of an argument that a screen has room for. */
const MAX_PROOF_STEPS = 4;

/** Where a check proves what it finds: the steps of a short proof, each with its reason and its events. */
export function formatShortProof(checks: readonly Verdict[], checker: string, { steps }: Violation): string[] {
  const isProved = checks.some((check) => check.checker === checker && check.certificate !== undefined);
  if (!isProved || steps.length < 2 || steps.length > MAX_PROOF_STEPS) return [];
  return steps.map(({ why, events }) => `- ${why} (${events.map((row) => `#${row}`).join(', ')})`);
}
