/** The scenarios whose growth is measured. Each axis has one number, and everything else stays fixed unless it must follow. */

export interface BankProfile {
  /** A mutant that fails throughout a run without faults, so that a longer run has more violations. */
  mutant: string;
  /** The smaller size along that axis. Ten times as many take a few CPU seconds. */
  operations: number;
  /** The usual number of nodes, and the smaller size along that axis. */
  nodes: [usual: number, few: number];
  config: object;
  mix: object;
  /** Returns the `i`th step, without its client. `account` replaces the name of an account or a node. */
  step(i: number, account?: string): object;
}

const sharded = (mutant: string): BankProfile => ({
  mutant,
  operations: 60,
  nodes: [6, 4],
  config: { clusters: 2, items: 1000, initialBalance: 10_000 },
  mix: { transfer: 3, balance: 1 },
  step: (i, account) => ({
    at: undefined,
    transfer: { from: account ?? 1 + (i % 500), to: 1000 - (i % 500), amount: 1 },
  }),
});

export const BANK_PROFILES: Readonly<Record<string, BankProfile>> = {
  bank: {
    mutant: 'follower-read',
    operations: 150,
    nodes: [3, 3],
    config: { accounts: 5, initialBalance: 10_000 },
    mix: { transfer: 2, balance: 1, read: 1 },
    step: (i, account = 'a1') =>
      i % 2 === 0 ? { transfer: { from: account, to: 'a2', amount: 1 } } : { balance: { account } },
  },
  'branch-bank': {
    mutant: 'amount-rounded',
    operations: 200,
    nodes: [3, 2],
    config: { initialBalance: 100_000 },
    mix: { deposit: 2, withdraw: 1, query: 1 },
    step: (i, node) => ({ ...(node && { at: node }), ...(i % 2 === 0 ? { deposit: { amount: 11 } } : { query: {} }) }),
  },
  'mutex-ledger': {
    mutant: 'wrong-receiver',
    operations: 200,
    nodes: [3, 2],
    config: { initialBalance: 10_000 },
    mix: { transfer: 3, balance: 1 },
    step: (_, account = 'n2') => ({ at: 'n1', transfer: { to: account, amount: 1 } }),
  },
  'paxos-bank': sharded('twice-on-backups'),
  'shard-bank': sharded('twice-on-backups'),
  'snapshot-bank': {
    mutant: 'credited-twice',
    operations: 200,
    nodes: [3, 2],
    config: { initialBalance: 10_000 },
    mix: { send: 1, snapshot: 1 },
    step: (i, account) => ({
      at: 'n1',
      ...(i % 2 === 0 || account ? { send: { to: account ?? 'n2', amount: 1 } } : { snapshot: {} }),
    }),
  },
};

export interface GrowthAxis {
  /** The smaller of the two sizes. */
  size(profile: BankProfile): number;
  /** The largest size that a scenario allows. */
  maxSize: number;
  /** The keys that the scenario has besides those of its bank. */
  keys(profile: BankProfile, size: number): { nodes?: number } & Record<string, unknown>;
  /** True if the scenario is refused, so that it has no history. */
  isRefused?: boolean;
}

const workloadOf = ({ mix }: BankProfile, keys: object) => ({ workload: { clients: 3, mix, route: 'any', ...keys } });

const listOf = <Item>(length: number, create: (i: number) => Item) => Array.from({ length }, (_, i) => create(i));

/** Half of the faults have a time, and half wait for a request. */
function createFault({ mix }: BankProfile, i: number): object {
  if (i % 2 === 1) return { when: { message: Object.keys(mix)[0], nth: Math.ceil(i / 8) }, delay: '1ms' };
  return { at: `${1000 + i * 5}ms`, for: '5ms', partition: { isolate: `n${(i % 3) + 1}` } };
}

export const GROWTH_AXES: Readonly<Record<string, GrowthAxis>> = {
  operations: {
    maxSize: 10_000_000,
    size: ({ operations }) => operations,
    keys: (profile, operations) => workloadOf(profile, { operations }),
  },
  clients: {
    maxSize: 1000,
    size: () => 20,
    keys: (profile, clients) =>
      workloadOf(profile, { clients, operations: clients * 3, think: { uniform: ['0ms', `${clients * 20}ms`] } }),
  },
  nodes: {
    maxSize: 100,
    size: ({ nodes: [, few] }) => few,
    keys: (profile, nodes) => ({ nodes, ...workloadOf(profile, { operations: 40 }) }),
  },
  faults: {
    maxSize: 12_000,
    size: ({ operations }) => operations * 2,
    keys: (profile, count) => ({
      ...workloadOf(profile, { operations: count / 4, rate: 40 }),
      faults: listOf(count, (i) => ({ ...createFault(profile, i), optional: true })),
    }),
  },
  steps: {
    maxSize: 12_000,
    size: ({ operations }) => operations,
    keys: ({ step }, count) => ({
      steps: [{ wait: '2s' }, ...listOf(count, (i) => ({ client: 'c1', at: `n${(i % 3) + 1}`, ...step(i) }))],
    }),
  },
  mistakes: {
    maxSize: 12_000,
    size: () => 1000,
    keys: ({ step }, count) => ({ steps: listOf(count, (i) => step(i, `x${i}`)) }),
    isRefused: true,
  },
};

/** JSON is YAML too. */
export function writeGrowthScenario(bank: string, axis: string, size: number, isFailing: boolean): string {
  const profile = BANK_PROFILES[bank]!;
  const { nodes: count = profile.nodes[0], ...keys } = GROWTH_AXES[axis]!.keys(profile, size);
  const nodes = { count, run: isFailing ? { mutant: profile.mutant } : 'reference' };
  const network = { delay: { exponential: '2ms' } };
  return JSON.stringify({ system: bank, seed: 1, nodes, network, config: profile.config, ...keys });
}
