import { clusterBankBalances, configureClusterBank } from './config.js';

const nodes = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

test('divides nodes and accounts in order, by default into clusters of three nodes', () => {
  const config = configureClusterBank({}, nodes(9));
  expect(config.groups).toEqual({
    g1: { nodes: ['n1', 'n2', 'n3'], accounts: ['1..3000'] },
    g2: { nodes: ['n4', 'n5', 'n6'], accounts: ['3001..6000'] },
    g3: { nodes: ['n7', 'n8', 'n9'], accounts: ['6001..9000'] },
  });
  const uneven = configureClusterBank({ clusters: 2, items: 5, initialBalance: 7 }, nodes(3));
  expect(uneven.groups).toEqual({
    g1: { nodes: ['n1'], accounts: ['1..2'] },
    g2: { nodes: ['n2', 'n3'], accounts: ['3..5'] },
  });
  expect(clusterBankBalances(uneven)).toEqual({ 1: 7, 2: 7, 3: 7, 4: 7, 5: 7 });
});

test.each([
  [{ clusters: 4 }, 3, 'cannot divide 3 nodes into 4 clusters'],
  [{ clusters: 2, items: 1 }, 6, 'cannot divide 1 accounts among 2 clusters'],
  [{ heartbeatMs: 50, patienceMs: 60 }, 3, 'patienceMs must be at least twice heartbeatMs (100)'],
])('rejects %j for %i nodes', (given, count, why) => {
  expect(() => configureClusterBank(given, nodes(count))).toThrow(why);
});
