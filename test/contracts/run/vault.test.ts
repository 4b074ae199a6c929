import { runVault, type VaultKind } from '../../support/run/vault.js';

/** Returns the first seed from 1 to `count` that loses an acknowledged write. */
function firstLoss(kind: VaultKind, count: number): number | undefined {
  for (let seed = 1; seed <= count; seed++) if (runVault(kind, seed).lost.length > 0) return seed;
  return undefined;
}

test('acknowledging before the sync loses acknowledged writes', () => {
  expect(firstLoss('answers-first', 1000)).toBeLessThanOrEqual(1000);
});

test('appending after a torn record loses the later writes', () => {
  expect(firstLoss('keeps-torn-tail', 1000)).toBeLessThanOrEqual(1000);
});

test('syncing before acknowledging loses nothing', () => {
  expect(firstLoss('syncs-first', 100)).toBeUndefined();
});
