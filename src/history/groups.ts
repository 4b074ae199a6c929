import { GROUPED_HISTORY_FORMAT, type Header, type RoleSpec } from './header.js';

/** Who holds copies of which accounts at the start. Groups are numbered in the order of `names`. */
export interface AccountHolders {
  readonly names: readonly string[];
  /** By group. */
  readonly nodes: readonly (readonly string[])[];
  /** The group of a node or an account; -1: of none. */
  ofNode(node: string): number;
  ofAccount(account: string): number;
}

/**
 * As the header says; else every node by itself holds the account of its name, where money travels with messages, or all
 * of them together hold all.
 */
export function holdersOf({ groups, nodes, spec }: Pick<Header, 'groups' | 'nodes' | 'spec'>): AccountHolders {
  if (groups !== undefined) {
    const names = Object.keys(groups);
    const byNode = new Map(names.flatMap((name, group) => groups[name]!.nodes.map((node) => [node, group])));
    const ranges = createAccountIndex(names.map((name) => groups[name]!.accounts));
    return {
      names,
      nodes: names.map((name) => groups[name]!.nodes),
      ofNode: (node) => byNode.get(node) ?? -1,
      ofAccount: (account) => ranges.find(account),
    };
  }
  const nodeIndexes = new Map(nodes.map((node, index) => [node, index]));
  if (spec.transit !== undefined) {
    const groupOf = (name: string) => nodeIndexes.get(name) ?? -1;
    return { names: nodes, nodes: nodes.map((node) => [node]), ofNode: groupOf, ofAccount: groupOf };
  }
  return { names: [''], nodes: [nodes], ofNode: (node) => (nodeIndexes.has(node) ? 0 : -1), ofAccount: () => 0 };
}

export interface ScopedRole extends RoleSpec {
  /** Who can bear it; absent: every node. */
  among?: readonly string[];
}

/** Roles by the names that faults call them. With groups each has bearers of its own: `leader of g1`. */
export function rolesOf({ groups, spec: { roles = {} } }: Pick<Header, 'groups' | 'spec'>): Record<string, ScopedRole> {
  if (groups === undefined) return roles;
  const named = Object.entries(roles).flatMap(([name, role]) =>
    Object.entries(groups).map(([group, { nodes }]) => [`${name} of ${group}`, { ...role, among: nodes }]),
  );
  return Object.fromEntries(named);
}

/** What is wrong with a header's groups, and what is expected of them; undefined: nothing. */
export function validateGroups({ format, groups, nodes, accounts }: Header): [string, string] | undefined {
  if ((groups === undefined) !== (format !== GROUPED_HISTORY_FORMAT))
    return groups === undefined
      ? [
          `this is a history of format ${format} without groups`,
          'its header should say under "groups" who holds which accounts',
        ]
      : [`this is a history of format ${format} with groups`, `with groups it has format ${GROUPED_HISTORY_FORMAT}`];
  if (groups === undefined) return undefined;
  const entries = Object.entries(groups);
  const unknownNode = entries.flatMap(([, group]) => group.nodes).find((name) => !nodes.includes(name));
  if (unknownNode !== undefined) return [`a group has ${unknownNode}, which is no node`, 'every node is in one group'];
  for (const node of nodes) {
    const owners = entries.flatMap(([name, group]) => group.nodes.filter((member) => member === node).map(() => name));
    const where = owners.length === 0 ? 'no group' : owners.join(' and in ');
    if (owners.length !== 1) return [`the node ${node} is in ${where}`, 'every node is in one group'];
  }
  return validateAccounts(entries, Object.keys(accounts));
}

function validateAccounts(
  groups: [string, { accounts: readonly string[] }][],
  accounts: string[],
): [string, string] | undefined {
  const { shared: duplicate, find } = createAccountIndex(groups.map(([, group]) => group.accounts));
  const hint = 'every account is held by one group; a range reads 1..2500';
  if (duplicate !== undefined) {
    const holders = groups
      .filter(([, group]) => createAccountIndex([group.accounts]).find(duplicate) >= 0)
      .map(([name]) => name);
    return [`the account ${duplicate} is held twice, by ${holders.join(' and by ')}`, hint];
  }
  const account = accounts.find((name) => find(name) < 0);
  if (account === undefined) return undefined;
  const problem = `the account ${account} is held by no group`;
  if (parseRange(account, 0) !== undefined)
    return [problem, '"accounts" names each by itself; ranges stand in "groups" alone'];
  const known = new Set(accounts);
  const isInvalid = (name: string) => {
    const range = parseRange(name, 0);
    return range === undefined ? !known.has(name) : range.first > range.last;
  };
  const invalid = groups.flatMap(([, group]) => group.accounts).find(isInvalid);
  return [
    invalid === undefined ? problem : `${problem}, and ${JSON.stringify(invalid)} is neither an account nor a range`,
    hint,
  ];
}

/** A run of names that differ in the number at their end. */
interface AccountRange {
  prefix: string;
  first: number;
  last: number;
  group: number;
}

/** Finds the group of an account; `shared` is a name that two of them hold. */
function createAccountIndex(accounts: readonly (readonly string[])[]) {
  const byName = new Map<string, number>();
  const byPrefix = new Map<string, AccountRange[]>();
  let duplicate: string | undefined;
  for (const [group, names] of accounts.entries()) {
    for (const name of names) {
      const range = parseRange(name, group);
      if (range === undefined) {
        if (byName.has(name)) duplicate = name;
        byName.set(name, group);
        continue;
      }
      const known = byPrefix.get(range.prefix) ?? [];
      const other = known.find(({ first, last }) => first <= range.last && range.first <= last);
      if (other !== undefined) duplicate = `${range.prefix}${Math.max(other.first, range.first)}`;
      byPrefix.set(range.prefix, [...known, range]);
    }
  }

  function find(account: string): number {
    return byName.get(account) ?? inRange(account);
  }

  function inRange(account: string): number {
    const [, prefix, digits] = NUMBERED.exec(account) ?? [];
    if (prefix === undefined) return -1;
    const number = Number(digits);
    return byPrefix.get(prefix)?.find(({ first, last }) => first <= number && number <= last)?.group ?? -1;
  }

  // A range may come after a name that is in it.
  for (const name of byName.keys()) if (inRange(name) >= 0) duplicate = name;
  return { find, shared: duplicate };
}

/** A name that ends in a whole number without zeros before it. */
const NUMBERED = /^(|.*\D)(0|[1-9]\d{0,14})$/s;

function parseRange(text: string, group: number): AccountRange | undefined {
  const [from, to, ...more] = text.split('..').map((end) => NUMBERED.exec(end));
  if (!from || !to || more.length > 0 || from[1] !== to[1]) return undefined;
  return { prefix: from[1]!, first: Number(from[2]), last: Number(to[2]), group };
}
