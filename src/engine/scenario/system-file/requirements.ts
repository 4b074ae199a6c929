import { RECORDED_OBJECT_OPERATIONS } from '../../../../checkers/linearizability/recorded-objects.js';
import { areReadsSnapshots } from '../../../../checkers/snapshot-consistency/bank-reads.js';
import type { SystemSpec } from '../../../history/header.js';
import type { System } from '../../../systems/api/system.js';

/** The sections without which a checker can never reach a verdict. The system needs at least one from each list. */
const REQUIRED_SECTIONS: Readonly<Record<string, readonly (readonly (keyof SystemSpec)[])[]>> = {
  'mutual-exclusion': [['mutualExclusion']],
  'lamport-clock': [['lamportClock']],
  'causal-delivery': [['delivery']],
  'snapshot-consistency': [['snapshots'], ['transit']],
  'exactly-once': [['postings', 'hashChain', 'writeSets']],
  'hash-chain': [['hashChain']],
  recency: [['recency']],
};

/** The operations that a checker recognizes by name. The system needs at least one operation from each list. */
const REQUIRED_OPERATIONS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  set: [['add', 'broadcast'], ['read']],
  counter: [['add'], ['read']],
  'unique-ids': [['generate']],
};

const GUIDE = 'see docs/own-system.md';

/** Returns what a system file must add for a built-in checker to work, or undefined if nothing is known to be missing. */
export function findUnmetRequirement(
  checker: string,
  { model }: Record<string, unknown>,
  { spec, operations }: Pick<System, 'spec' | 'operations'>,
): string | undefined {
  if (checker === 'snapshot-consistency' && areReadsSnapshots({ spec })) return undefined;
  const sections = REQUIRED_SECTIONS[checker]?.find((names) => names.every((name) => spec[name] === undefined));
  if (sections !== undefined) return `a section "${sections[0]}"; ${GUIDE}`;
  if (checker === 'linearizability' && model === undefined)
    return 'a model, as in {linearizability: {model: register}}';
  const needsTransactions =
    model === 'multi-register' ||
    (checker === 'serializability' &&
      !('transfer' in operations) &&
      spec.totals === undefined &&
      spec.observation === 'balance-only');
  const kind = (RECORDED_OBJECT_OPERATIONS as Record<string, object | undefined>)[String(model)];
  const required = needsTransactions ? [['txn']] : kind ? [Object.keys(kind)] : (REQUIRED_OPERATIONS[checker] ?? []);
  const missing = required.find((names) => !names.some((name) => Object.hasOwn(operations, name)));
  return missing && `an operation named ${missing.join(' or ')}; ${GUIDE}`;
}
