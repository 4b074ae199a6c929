import type { MigrationArguments } from '../../system/clients/migration.js';
import { moveAccounts } from './move-accounts.js';

/** Moves accounts to g3. Odd ones start in g1 and even ones in g2. `migrate` may change `owners`. */
function moveToG3(count: number, migrate: (migration: MigrationArguments, owners: Map<string, string>) => boolean) {
  const accounts = Array.from({ length: count }, (_, i) => String(i + 1));
  const owners = new Map(accounts.map((account) => [account, Number(account) % 2 === 1 ? 'g1' : 'g2']));
  const trace: string[] = [];
  moveAccounts(
    accounts.map((account) => ({ account, to: 'g3' })),
    {
      placement: { ownerOf: (account) => owners.get(account) },
      migrate(migration, done) {
        trace.push(`${migration.accounts.length} from ${migration.from}`);
        const isMoved = migrate(migration, owners);
        if (isMoved) for (const account of migration.accounts) owners.set(account, migration.to);
        done(isMoved);
      },
      wait: (_, then) => then(),
    },
    (unmoved) => trace.push(`unmoved: [${unmoved.map(({ account }) => account)}]`),
  );
  return trace;
}

test('groups accounts by source, and splits large groups', () => {
  expect(moveToG3(1001, () => true)).toEqual(['500 from g1', '500 from g2', '1 from g1', 'unmoved: []']);
});

test('regroups after a refusal that names other owners', () => {
  const trace = moveToG3(5, ({ from, accounts }, owners) => {
    if (from !== 'g1' || accounts.length === 1) return true;
    owners.set('1', 'g2').set('3', 'g3');
    return false;
  });
  expect(trace).toEqual(['3 from g1', '2 from g2', '1 from g2', '1 from g1', 'unmoved: []']);
});

test('gives up on a source that keeps failing, and still moves the rest', () => {
  const trace = moveToG3(2, ({ from }) => from === 'g2');
  expect(trace).toEqual(['1 from g1', '1 from g2', '1 from g1', '1 from g1', '1 from g1', 'unmoved: [1]']);
});
