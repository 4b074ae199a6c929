/**
 * A file that Touchstone writes has a digest of its load and faults. The parser drops a digest that still matches, so the file gives
 * the same history as the run that it was saved from. A digest that remains marks a file that the user has edited.
 */
import { createHash } from 'node:crypto';

type Fields = Record<string, unknown>;

export function withPlanDigest(document: Fields): Fields {
  const isOurs = document.generated === true || document.kept !== undefined;
  // A file that expects a violation cannot pass because an edit has disabled its faults.
  const expectsViolation = 'fail' in Object(document.expect);
  if (!isOurs || expectsViolation || document.digest !== undefined) return document;
  return { ...document, digest: digestScenarioPlan(document) };
}

export function withoutMatchingDigest(document: Fields): Fields {
  const { digest, ...rest } = document;
  return digest !== undefined && digest === digestScenarioPlan(document) ? rest : document;
}

/** Covers what no flag changes. Without faults, a user may well write the same workload, so the title then counts too. */
export function digestScenarioPlan({ scenario, nodes, workload, steps, network, faults }: Fields): string {
  const plan = [Object(nodes).count, workload, steps, network, faults ?? (steps === undefined && scenario)];
  // The parser turns a number into a name, and a percentage into a fraction, where it expects one.
  const text = JSON.stringify(plan, (key, value) => (key === 'optional' && value ? undefined : value))
    .replaceAll('"', '')
    .replace(/([\d.]+)%/g, (_, percent) => String(percent / 100));
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
