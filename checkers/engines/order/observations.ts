import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import type { Findings } from '../../base/checker.js';

/**
 * Writes alone are valid in any order, so a history needs an observation to be able to fail: a completed operation whose
 * result or success depends on the state. Without one, this turns a pass into unknown. `expected` names such operations.
 */
export function requireObservation(findings: Findings, hasObservation: boolean, expected: string): Findings {
  if (hasObservation || !(findings.counts.operations > 0)) return findings;
  const why = `no ${expected} succeeded, so nothing observed the state and the check could not have failed`;
  return { ...findings, unjudged: [...(findings.unjudged ?? []), { rule: 'no-order', reason: 'vacuous', why }] };
}

const BLIND_WRITES: readonly number[] = [OBJECT_OP.write, OBJECT_OP.append, OBJECT_OP.enqueue];
const OBSERVERS = { register: 'read or cas', map: 'get', mutex: 'acquire or release', queue: 'dequeue or drain' };

/** One observed key is enough, because a test may end before it has read its latest keys. */
export function requireObjectObservation(findings: Findings, { kind, operation, end }: ObjectLog): Findings {
  const hasObservation = operation.some((one, index) => end[index] >= 0 && !BLIND_WRITES.includes(one));
  return requireObservation(findings, hasObservation, OBSERVERS[kind]);
}
