import { type BankLayout, clusterIndexOf } from './bank-layout.js';

/**
 * Tracks which clusters may own each account, according to an assignment output. There can be several, because
 * programs differ: PrintReshard migrates in some of them, and some keep their moves from one set to the next.
 */
export interface PossibleOwners {
  /** Returns the indexes of the clusters that may own the account now. */
  now(account: string): readonly number[];
  /** Returns those that may have owned it at any time. */
  ever(account: string): readonly number[];
  set(account: string, clusters: readonly number[]): void;
  /** Records that accounts may have moved, and that the output does not show which. */
  forget(): void;
  isForgotten(): boolean;
  startSet(): void;
}

export function createPossibleOwners(bank: BankLayout): PossibleOwners {
  const allClusters = Array.from({ length: bank.config.clusters }, (_, i) => i);
  const now = new Map<string, readonly number[]>();
  const ever = new Map<string, readonly number[]>();
  let isForgotten = false;
  const lookUp = (owners: typeof now) => (account: string) =>
    isForgotten ? allClusters : (owners.get(account) ?? [clusterIndexOf(account, bank)]);
  const union = (a: readonly number[], b: readonly number[]) => [...new Set([...a, ...b])];
  return {
    now: lookUp(now),
    ever: lookUp(ever),
    set(account, clusters) {
      now.set(account, union(clusters, []));
      ever.set(account, union(lookUp(ever)(account), clusters));
    },
    forget: () => void (isForgotten = true),
    isForgotten: () => isForgotten,
    startSet() {
      for (const [account, clusters] of ever) now.set(account, clusters);
    },
  };
}
