/** The keys of `mutualExclusion` for a semaphore, a shared lock, and a lock that clients hold. */

import type { SystemSpec } from '../../history/header.js';
import { countContendingClients, type MutualExclusionSpec } from '../../history/lock-spec.js';
import { meaningOf } from '../../history/meaning.js';
import type { System } from '../../system/system.js';
import type { SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

const pathOf = (key: string) => ['mutualExclusion', key];

/** Why each of these keys cannot be checked if sections may overlap. */
const EXCLUSIVE_KEYS = {
  token: 'fencing tokens order holders that follow each other',
  order: "Lamport's algorithm admits one node at a time",
};

export function validateLockCapacity(source: SystemFileSource, { mutualExclusion, checks = [] }: SystemDocument): void {
  const { permits, shared, ...section } = mutualExclusion!;
  if (permits === 1 && shared !== undefined)
    return source.report({
      path: pathOf('permits'),
      message: 'with one permit, no shared sections may overlap',
      expected: 'the greatest number of shared sections, or no "permits" for any number',
    });
  if ((permits ?? 1) === 1 && shared === undefined) return;
  const cause = shared === undefined ? 'permits' : 'shared';
  for (const [key, why] of Object.entries(EXCLUSIVE_KEYS))
    if (key in section)
      source.report({
        path: pathOf(key),
        key: true,
        message: `${why}, but "${cause}" lets sections overlap`,
        expected: `either "${key}" or "${cause}"`,
      });
  for (const [i, check] of checks.entries())
    if (Object(check).linearizability?.model === 'mutex')
      source.report({
        path: ['checks', i],
        message: `the model mutex admits one holder, but mutualExclusion has "${cause}"`,
        expected: 'the check mutual-exclusion in its place',
      });
}

/** Validates a section without `enter`. */
export function validateClientLock(source: SystemFileSource, spec: SystemSpec, operations: readonly string[]): void {
  const meanings = operations.map((name) => meaningOf(spec, name));
  const keys = Object.keys(spec.mutualExclusion!).filter((key) => key !== 'permits' && key !== 'shared');
  if (!meanings.includes('acquire') || !meanings.includes('release'))
    source.report({
      path: ['mutualExclusion'],
      message: '"enter" is missing',
      expected: 'the event that begins a critical section, or operations that mean acquire and release',
    });
  else
    for (const key of keys)
      source.report({
        path: pathOf(key),
        key: true,
        message: `"${key}" is about the events of nodes, but "enter" is missing`,
        expected: `"enter", or only "permits" and "shared"${key === 'key' ? '. The argument "key" of acquire and release names the lock' : ''}`,
      });
}

/** The usual number of nodes in derived and generated scenarios, and the greatest. */
const USUAL_NODES = 3;
const MAX_NODES = 11;

/**
 * Returns the defaults with which a lock gets more contenders than it admits. A node may serve one section at a time, so a semaphore
 * also needs more nodes than permits, unless the file says how many there are.
 */
export function compileLockContention(
  { nodeCounts, servers, session, extends: base }: SystemDocument,
  lock: MutualExclusionSpec | undefined,
): Pick<System, 'defaultClients' | 'searchSetups' | 'edgeSetups'> {
  const clients = countContendingClients(lock);
  if (clients === 1) return {};
  const defaultClients = (nodeCount: number) => Math.max(nodeCount, clients);
  const nodes = (lock!.permits ?? 1) + 1;
  const keepsNodes = (nodeCounts ?? servers ?? base) !== undefined || lock!.enter === undefined;
  if (keepsNodes || nodes <= USUAL_NODES || nodes >= MAX_NODES) return { defaultClients };
  const anyNode = session !== undefined;
  return {
    defaultClients,
    searchSetups: [
      { nodes, weight: 3, anyNode },
      { nodes: nodes + 1, anyNode },
    ],
    edgeSetups: [{ nodes }, { nodes: MAX_NODES }],
  };
}
