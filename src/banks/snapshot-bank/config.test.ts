import { resolveSnapshotConfig } from './config.js';

const nodes = ['n1', 'n2'];

test('has a default for every key', () => {
  expect(resolveSnapshotConfig({}, nodes)).toEqual({
    balances: { n1: 100, n2: 100 },
    manual: false,
    late: [],
    labels: { n1: 1, n2: 2 },
  });
});

test("uses the scenario's values", () => {
  const given = { initialBalance: { n1: 5, n2: 0 }, manual: true, late: ['n2'], labels: { n1: 0, n2: 10 } };
  expect(resolveSnapshotConfig(given, nodes)).toEqual({
    balances: { n1: 5, n2: 0 },
    manual: true,
    late: ['n2'],
    labels: { n1: 0, n2: 10 },
  });
});

test.each([
  [{ initialBalance: { n1: 5 } }, 'initialBalance has no entry for n2: add one for each node'],
  [{ initialBalance: { n1: 5, n2: 5, n3: 5 } }, 'initialBalance refers to the unknown node n3: the nodes are n1, n2'],
  [{ initialBalance: 2 ** 52 }, 'the total of all balances is too large to represent exactly: keep it below 2^53'],
  [{ late: ['n3'] }, 'late refers to the unknown node n3: the nodes are n1, n2'],
  [{ labels: { n1: 4 } }, 'labels has no entry for n2: add one for each node'],
])('rejects %j with a reason', (given, message) => {
  expect(() => resolveSnapshotConfig(given, nodes)).toThrow(message);
});
