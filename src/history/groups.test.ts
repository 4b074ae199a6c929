import { holdersOf, rolesOf } from './groups.js';
import type { Header } from './header.js';
import { historyFromEvents, minimalHeader } from './io/hand-written.js';

const TWO_GROUPS = {
  g1: { nodes: ['n1', 'n2'], accounts: ['1..3000', 'fees'] },
  g2: { nodes: ['n3'], accounts: ['3001..6000', 'item1..item9', '7'.repeat(16)] },
};

function parseHeaderWith(header: Partial<Header>): Header {
  return historyFromEvents({ format: 2, nodes: ['n1', 'n2', 'n3'], groups: TWO_GROUPS, ...header }, []).header;
}

test('an account is held by the group that names it, or a range that it is in', () => {
  const holders = holdersOf(parseHeaderWith({}));
  const groupsOf = (...names: string[]) => names.map((name) => holders.names[holders.ofAccount(name)]);
  expect(groupsOf('1', '3000', 'fees', '3001', 'item9', '7777777777777777')).toEqual([
    'g1',
    'g1',
    'g1',
    'g2',
    'g2',
    'g2',
  ]);
  expect(groupsOf('0', '6001', '01', 'item10', 'item', 'item01', '', 'fees1')).toEqual(Array(8).fill(undefined));
  expect(['n2', 'n3', 'n4'].map((node) => holders.ofNode(node))).toEqual([0, 1, -1]);
});

test('without groups all nodes hold all accounts, or each its own where money travels', () => {
  const { spec } = minimalHeader();
  const transit = { message: 'PAY', debit: 'debit', credit: 'credit' };
  const all = holdersOf({ nodes: ['n1', 'n2'], spec });
  const own = holdersOf({ nodes: ['n1', 'n2'], spec: { ...spec, transit } });
  expect([all.ofAccount('x'), all.ofNode('n2'), all.ofNode('c1')]).toEqual([0, 0, -1]);
  expect([own.ofAccount('n2'), own.ofNode('n2'), own.ofAccount('x')]).toEqual([1, 1, -1]);
});

test('each group has bearers of a role of its own', () => {
  const leader = { gained: 'leads', lost: 'resigns' };
  const spec = { ...minimalHeader().spec, roles: { leader } };
  expect(rolesOf({ spec })).toEqual({ leader });
  expect(rolesOf({ spec, groups: TWO_GROUPS })).toEqual({
    'leader of g1': { ...leader, among: ['n1', 'n2'] },
    'leader of g2': { ...leader, among: ['n3'] },
  });
});

test.each([
  ['format 1 with groups', { format: 1 as const }, /format 1 with groups/],
  ['format 2 without groups', { groups: undefined }, /format 2 without groups/],
  ['a node in no group', { nodes: ['n1', 'n2', 'n3', 'n4'] }, /the node n4 is in no group/],
  [
    'a node in two groups',
    { groups: { ...TWO_GROUPS, g3: { nodes: ['n1'], accounts: [] } } },
    /the node n1 is in g1 and in g3/,
  ],
  ['a node that there is not', { nodes: ['n1', 'n2'] }, /a group has n3, which is no node/],
  ['an account in no group', { accounts: { 6001: 10 } }, /the account 6001 is held by no group/],
  [
    'a name in two groups',
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['fees'] } } },
    /the account fees is held twice, by g1 and by g2/,
  ],
  [
    'a name in a range',
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['17'] } } },
    /the account 17 is held twice, by g1 and by g2/,
  ],
  [
    'ranges that overlap',
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['2999..4000'] } } },
    /the account 2999 is held twice, by g1 and by g2/,
  ],
  ['a range among the accounts', { accounts: { '1..6': 10 } }, /"accounts" names each by itself/],
  ...['3-4', '3...4', '4..3'].map((range): [string, Partial<Header>, RegExp] => [
    `the range ${range}`,
    { accounts: { 3: 10 }, groups: { g1: { nodes: ['n1', 'n2', 'n3'], accounts: ['1..2', range] } } },
    new RegExp(`the account 3 is held by no group, and "${range}" is neither an account nor a range`),
  ]),
])('refused: %s', (_, header, message) => expect(() => parseHeaderWith(header)).toThrow(message));
