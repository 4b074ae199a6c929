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

test('finds the cluster that lists an account by name or in a range', () => {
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

test('without groups, all nodes hold all accounts, or each holds its own if the spec has transit', () => {
  const { spec } = minimalHeader();
  const transit = { message: 'PAY', debit: 'debit', credit: 'credit' };
  const all = holdersOf({ nodes: ['n1', 'n2'], spec });
  const own = holdersOf({ nodes: ['n1', 'n2'], spec: { ...spec, transit } });
  expect([all.ofAccount('x'), all.ofNode('n2'), all.ofNode('c1')]).toEqual([0, 0, -1]);
  expect([own.ofAccount('n2'), own.ofNode('n2'), own.ofAccount('x')]).toEqual([1, 1, -1]);
});

test('creates one role per cluster', () => {
  const leader = { gained: 'leads', lost: 'resigns' };
  const spec = { ...minimalHeader().spec, roles: { leader } };
  expect(rolesOf({ spec })).toEqual({ leader });
  expect(rolesOf({ spec, groups: TWO_GROUPS })).toEqual({
    'leader of g1': { ...leader, among: ['n1', 'n2'] },
    'leader of g2': { ...leader, among: ['n3'] },
  });
});

test.each([
  ['format 1 with groups', { format: 1 as const }, /a format 1 history must not have "groups"/],
  ['format 2 without groups', { groups: undefined }, /a format 2 history must have "groups"/],
  ['a node in no group', { nodes: ['n1', 'n2', 'n3', 'n4'] }, /node n4 is not in any group/],
  [
    'a node in two groups',
    { groups: { ...TWO_GROUPS, g3: { nodes: ['n1'], accounts: [] } } },
    /node n1 is in groups g1 and g3/,
  ],
  ['an undeclared node in a group', { nodes: ['n1', 'n2'] }, /a group lists n3, which is not in "nodes"/],
  ['an account in no group', { accounts: { 6001: 10 } }, /account 6001 is not in any group/],
  [
    'an account in two groups',
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['fees'] } } },
    /account fees is listed twice, in g1 and g2/,
  ],
  [
    "an account that is also in another group's range",
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['17'] } } },
    /account 17 is listed twice, in g1 and g2/,
  ],
  [
    'overlapping ranges',
    { groups: { ...TWO_GROUPS, g2: { nodes: ['n3'], accounts: ['2999..4000'] } } },
    /account 2999 is listed twice, in g1 and g2/,
  ],
  ['a range in "accounts"', { accounts: { '1..6': 10 } }, /"accounts" must list each account separately/],
  ...['3-4', '3...4', '4..3'].map((range): [string, Partial<Header>, RegExp] => [
    `the malformed range ${range}`,
    { accounts: { 3: 10 }, groups: { g1: { nodes: ['n1', 'n2', 'n3'], accounts: ['1..2', range] } } },
    new RegExp(`account 3 is not in any group, and "${range}" is neither an account nor a range`),
  ]),
])('rejects %s', (_, header, message) => expect(() => parseHeaderWith(header)).toThrow(message));
