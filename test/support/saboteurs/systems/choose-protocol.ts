import type { Blueprint, OperationBlueprint } from './blueprint.js';
import type { Choices } from './choices.js';

/** Returns the system, with a variant of its protocol if that is a lock, a lease or a snapshot. */
export function chooseProtocolVariant(choices: Choices, system: Blueprint): Blueprint {
  if (system.data === 'lock' || system.data === 'lease') return chooseLockVariant(choices, system);
  if (system.data !== 'snapshots' || choices.chance('markers', 0.35)) return system;
  return {
    ...system,
    algorithm: choices.oneOf('algorithm', ['colors', 'counters', 'collector', 'stop-the-world'] as const),
    tolerates: choices.chance('reordering', 0.5) ? { reordering: true } : {},
  };
}

function chooseLockVariant(choices: Choices, system: Blueprint): Blueprint {
  const kind = choices.weighted('capacity', { exclusive: 3, semaphore: 2, shared: 2, both: 1 });
  if (kind === 'exclusive') return system;
  const variant: Blueprint = {
    ...system,
    ...(kind !== 'shared' && { permits: choices.oneOf('permits', [2, 3, 5]) }),
    ...(kind !== 'semaphore' && { sharedField: choices.oneOf('shared field', ['shared', 'peek']) }),
    // Without a fencing token, a holder must not enter after its lease has run out.
    has: { ...system.has, instantSections: false },
  };
  if (system.data === 'lease' || choices.chance('held by nodes', 0.7)) return variant;
  const { key } = system.operations[0]!.args;
  const describe = (kind: string, name: string): OperationBlueprint => ({
    kind,
    name,
    rename: {},
    args: {
      ...(key !== undefined && { key }),
      ...(kind === 'acquire' && variant.sharedField !== undefined && { [variant.sharedField]: 'boolean' }),
    },
  });
  return { ...variant, operations: [describe('acquire', 'borrow'), describe('release', 'give_back')] };
}
