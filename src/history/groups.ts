import { GROUPED_HISTORY_FORMAT, type Header, type RoleSpec } from './header.js';

/** Which cluster holds each account at the start of the run. Clusters are identified by their index in `names`. */
export interface AccountHolders {
  readonly names: readonly string[];
  /** The nodes of each cluster. */
  readonly nodes: readonly (readonly string[])[];
  /** Returns the cluster of a node, or -1 if it is in none. `ofAccount` does the same for an account. */
  ofNode(node: string): number;
  ofAccount(account: string): number;
}

/**
 * Returns the clusters from the header's `groups`. Without `groups`, all nodes form one cluster that holds every
 * account. The exception is a system with `transit`: there each node is its own cluster and holds the account with its
 * name.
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
  /** The nodes that can hold the role. If absent, any node can. */
  among?: readonly string[];
}

/**
 * Returns the roles by the names that faults use. With clusters, there is one role per cluster, such as `leader of g1`.
 */
export function rolesOf({
  groups,
  spec: { roles = {}, members },
}: Pick<Header, 'groups' | 'spec'>): Record<string, ScopedRole> {
  const shards = groups
    ? Object.entries(groups).map(([group, { nodes }]) => [group, nodes] as const)
    : members?.shards && Object.entries(members.shards);
  if (shards === undefined) return roles;
  const named = Object.entries(roles).flatMap(([name, role]) =>
    shards.map(([group, nodes]) => [`${name} of ${group}`, { ...role, among: nodes }]),
  );
  return Object.fromEntries(named);
}

/** Validates the header's `groups`. Returns a problem and a hint, or undefined if they are valid. */
export function validateGroups({ format, groups, nodes, accounts }: Header): [string, string] | undefined {
  if ((groups === undefined) !== (format !== GROUPED_HISTORY_FORMAT))
    return groups === undefined
      ? [`a format ${format} history must have "groups"`, 'list the nodes and accounts of each cluster under "groups"']
      : [`a format ${format} history must not have "groups"`, `set "format" to ${GROUPED_HISTORY_FORMAT}`];
  if (groups === undefined) return undefined;
  const entries = Object.entries(groups);
  const unknownNode = entries.flatMap(([, group]) => group.nodes).find((name) => !nodes.includes(name));
  const hint = 'every node must be in exactly one group';
  if (unknownNode !== undefined) return [`a group lists ${unknownNode}, which is not in "nodes"`, hint];
  for (const node of nodes) {
    const owners = entries.flatMap(([name, group]) => group.nodes.filter((member) => member === node).map(() => name));
    const where = owners.length === 0 ? 'not in any group' : `in groups ${owners.join(' and ')}`;
    if (owners.length !== 1) return [`node ${node} is ${where}`, hint];
  }
  return validateAccounts(entries, Object.keys(accounts));
}

function validateAccounts(
  groups: [string, { accounts: readonly string[] }][],
  accounts: string[],
): [string, string] | undefined {
  const { duplicate, find } = createAccountIndex(groups.map(([, group]) => group.accounts));
  const hint = 'every account must be in exactly one group (write a range as 1..2500)';
  if (duplicate !== undefined) {
    const holders = groups
      .filter(([, group]) => createAccountIndex([group.accounts]).find(duplicate) >= 0)
      .map(([name]) => name);
    return [`account ${duplicate} is listed twice, in ${holders.join(' and ')}`, hint];
  }
  const account = accounts.find((name) => find(name) < 0);
  if (account === undefined) return undefined;
  const problem = `account ${account} is not in any group`;
  if (parseRange(account, 0) !== undefined)
    return [problem, '"accounts" must list each account separately (ranges are allowed only in "groups")'];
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

/** Account names that differ only in a trailing number, such as `item1..item3000`. */
interface AccountRange {
  prefix: string;
  first: number;
  last: number;
  group: number;
}

/**
 * Indexes the accounts of all clusters. `find` returns an account's cluster, and `duplicate` is a name listed twice.
 */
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

  // A name may be listed before the range that contains it, so check the names again.
  for (const name of byName.keys()) if (inRange(name) >= 0) duplicate = name;
  return { find, duplicate };
}

/** Splits a name into a prefix and a trailing number without leading zeros. */
const NUMBERED = /^(|.*\D)(0|[1-9]\d{0,14})$/s;

function parseRange(text: string, group: number): AccountRange | undefined {
  const [from, to, ...more] = text.split('..').map((end) => NUMBERED.exec(end));
  if (!from || !to || more.length > 0 || from[1] !== to[1]) return undefined;
  return { prefix: from[1]!, first: Number(from[2]), last: Number(to[2]), group };
}
