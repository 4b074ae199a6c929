import type { History } from '../../src/history/history.js';
import { MICRO_OP, type Transactions } from '../../src/history/transactions/model.js';
import type { MissedHazard } from '../base/hazards.js';
import type { OpenBank } from '../evidence/bank/calls.js';

/** Isolation is at risk only if two transactions run at the same time, use the same key, and one of them writes it. */
export function describeMissedConflict({ header }: History): MissedHazard {
  const hasManyAccounts = header.groups !== undefined && Object.keys(header.accounts).length > 100;
  return {
    why: 'no two transactions with a conflict on a key ran at the same time',
    settings: { workload: { clients: 5, think: '0ms', ...(hasManyAccounts && { keys: { zipf: 2 } }) } },
  };
}

/** One transaction's use of a key, from its invocation to its completion. */
type KeyUse = [key: number | string, isWrite: boolean, invoked: number, completed: number];

export function hasConcurrentConflict({ count, first, key, micro, invoked, completed }: Transactions): boolean {
  function* listUses(): Iterable<KeyUse> {
    for (const t of Array.from({ length: count }, (_, i) => i).sort((a, b) => invoked[a] - invoked[b])) {
      const writes = new Map<number, boolean>();
      for (let op = first[t]; op < first[t + 1]; op++)
        writes.set(key[op], writes.get(key[op]) || micro[op] === MICRO_OP.write);
      for (const [used, isWrite] of writes)
        yield [used, isWrite, invoked[t], completed[t] < 0 ? Infinity : completed[t]];
    }
  }
  return hasOverlap(listUses());
}

export function hasConcurrentBankConflict({ calls }: OpenBank): boolean {
  const uses = calls.flatMap((call) => {
    const accounts =
      call.is === 'read' ? call.balances.map(([account]) => account) : call.legs.map(({ account }) => account);
    const isWrite = call.is === 'applied' || call.is === 'in-doubt';
    return accounts.map((account): KeyUse => [account, isWrite, call.invoke, call.end]);
  });
  return hasOverlap(uses);
}

/** `uses` must be in the order of invocation. */
function hasOverlap(uses: Iterable<KeyUse>): boolean {
  const usedUntil = new Map<KeyUse[0], number>();
  const writtenUntil = new Map<KeyUse[0], number>();
  for (const [key, isWrite, invoked, completed] of uses) {
    if (invoked < ((isWrite ? usedUntil : writtenUntil).get(key) ?? -1)) return true;
    usedUntil.set(key, Math.max(usedUntil.get(key) ?? -1, completed));
    if (isWrite) writtenUntil.set(key, Math.max(writtenUntil.get(key) ?? -1, completed));
  }
  return false;
}
