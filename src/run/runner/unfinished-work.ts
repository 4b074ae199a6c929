import type { PlacementMap } from '../../system/clients/placement.js';
import type { RunClients } from './clients.js';
import { type DumpedState, oldestVersion } from './final-reads.js';

/**
 * Returns true if the dumps of a quiet system suggest that it has only paused: a transaction is undecided, replicas
 * differ, one of them lacks an acknowledged transfer, or a migrated account is not on exactly its owner's nodes. If that
 * is a bug, it will still be there later.
 */
export function suggestsUnfinishedWork(
  dumped: DumpedState,
  { acknowledged, unresolved, migrations }: Pick<RunClients, 'acknowledged' | 'unresolved' | 'migrations'>,
  { holders }: Pick<PlacementMap, 'holders'>,
): boolean {
  if (dumped.hasHeldChanges || unresolved.length > 0) return true;
  if (migrations.accounts().some((account) => dumped.accounts.get(account)?.length !== holders(account).length))
    return true;
  for (const [first, ...others] of dumped.accounts.values())
    if (others.some(({ version, balance }) => version !== first!.version || balance !== first!.balance)) return true;
  // Without versions, a lagging replica looks like any other.
  return [...acknowledged].some(
    ([account, version]) => Number.isFinite(version) && (oldestVersion(dumped, account) ?? version) < version,
  );
}
