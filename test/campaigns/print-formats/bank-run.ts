import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';

/** What one node shows for an account. The balance is undefined if the node is down and does not respond. */
export interface ShownBalance {
  node: number;
  balance: number | undefined;
}

/** One node's modified accounts, or undefined if it does not respond. */
export interface ShownDatabase {
  node: number;
  cluster: number;
  balances: { account: string; balance: number }[] | undefined;
}

export type BankRunStep =
  | { kind: 'set'; number: number }
  | { kind: 'transfer'; from: string; to: string; amount: number; isApplied: boolean }
  | { kind: 'read'; account: string; balance: number }
  | { kind: 'fail'; node: number }
  | { kind: 'balance'; account: string; replicas: ShownBalance[] }
  | { kind: 'db'; rows: ShownDatabase[] };

export interface BankRun {
  system: string;
  input: string;
  steps: BankRunStep[];
  /** Whether the input has the print commands. Otherwise someone typed them after each set. */
  arePrintsRequested: boolean;
}

export function createRandomChoices(seed: number, purpose: string) {
  const random = randomSequence(keyedRandom(seed, purpose, 'print-formats'));
  const upTo = (max: number) => integerIn(random(), 0, max);
  return { upTo, oneOf: <T>(list: readonly T[]): T => list[upTo(list.length - 1)] };
}
export type RandomChoices = ReturnType<typeof createRandomChoices>;

const EDITIONS = [
  { system: 'paxos-bank', size: 3, clusters: [['1', '2', '3', '41'], ['3001', '4650'], ['6001']] },
  { system: 'shard-bank', size: 3, clusters: [['2', '6', '100', '501'], ['1001', '1650'], ['2800']] },
  { system: 'paxos-bank', size: 5, clusters: [['A', 'B', 'C', 'E', 'F', 'J']] },
];

/**
 * Generates an input and a correct sequential run of it. Every amount is even, like the initial balance, so no execution
 * of the input gives an odd balance.
 */
export function generateBankRun(seed: number): BankRun {
  const { upTo, oneOf } = createRandomChoices(seed, 'run');
  const { system, size, clusters } = EDITIONS[oneOf([0, 0, 1, 1, 2])];
  const accounts = clusters.flat();
  const nodes = Array.from({ length: size * clusters.length }, (_, i) => i + 1);
  const clusterOf = (node: number) => Math.ceil(node / size);
  const holds = (node: number, account: string) => clusters[clusterOf(node) - 1].includes(account);
  const arePrintsRequested = upTo(2) > 0;
  const doDownNodesRespond = upTo(1) === 0;
  const steps: BankRunStep[] = [];
  const rows: string[] = [];
  const balances = new Map<string, number>();
  /** The node that is down, and the balances when it failed. */
  let down: { node: number; balances: Map<string, number> } | undefined;
  const stateOf = (node: number) => (node !== down?.node ? balances : doDownNodesRespond ? down.balances : undefined);

  function addTransfer(): string {
    const from = oneOf(accounts);
    const to = oneOf(accounts.filter((account) => account !== from));
    const amount = 2 * (1 + upTo(5));
    const isApplied = (balances.get(from) ?? 10) >= amount;
    if (isApplied) balances.set(from, (balances.get(from) ?? 10) - amount).set(to, (balances.get(to) ?? 10) + amount);
    steps.push({ kind: 'transfer', from, to, amount, isApplied });
    return `"(${from}, ${to}, ${amount})"`;
  }

  function addPrint(): string {
    if (upTo(2) === 0) {
      const shown = nodes.map((node) => {
        const state = stateOf(node);
        const own = state && accounts.filter((account) => holds(node, account) && state.has(account));
        return {
          node,
          cluster: clusterOf(node),
          balances: own?.map((account) => ({ account, balance: state!.get(account)! })),
        };
      });
      steps.push({ kind: 'db', rows: shown });
      return 'PrintDB';
    }
    const account = oneOf([...balances.keys()]);
    const replicas = nodes
      .filter((node) => holds(node, account))
      .map((node) => ({ node, balance: stateOf(node) && (stateOf(node)!.get(account) ?? 10) }));
    steps.push({ kind: 'balance', account, replicas });
    return `PrintBalance(${/\d/.test(account) ? account : account.charCodeAt(0) - 64})`;
  }

  const sets = clusters.length === 1 ? 1 : 1 + upTo(1);
  for (let number = 1; number <= sets; number++) {
    if (system === 'paxos-bank') balances.clear();
    down = undefined;
    steps.push({ kind: 'set', number });
    const live = nodes.map((node) => `${system === 'shard-bank' ? 'S' : 'n'}${node}`).join(', ');
    // Whatever the first set did, the first transfer of a run is applied, so there is something to print.
    rows.push(`${number},${addTransfer()},"[${live}]"`);
    while (balances.size === 0) rows.push(`,${addTransfer()},`);
    for (let left = 1 + upTo(4); left > 0; left--) {
      const choice = upTo(7);
      if (choice === 0 && system === 'paxos-bank') {
        const account = oneOf(accounts);
        steps.push({ kind: 'read', account, balance: balances.get(account) ?? 10 });
        rows.push(`,(${account}),`);
      } else if (choice === 1 && down === undefined && number === sets) {
        down = { node: oneOf(nodes), balances: new Map(balances) };
        steps.push({ kind: 'fail', node: down.node });
        rows.push(`,F(n${down.node}),`);
      } else rows.push(`,${choice === 2 && arePrintsRequested ? addPrint() : addTransfer()},`);
    }
    for (let left = 1 + upTo(2); left > 0; left--) {
      const command = addPrint();
      if (arePrintsRequested) rows.push(`,${command},`);
    }
  }
  return { system, input: `Set Number,Transactions,Live Nodes\n${rows.join('\n')}\n`, steps, arePrintsRequested };
}

/** Returns a copy of a run in which one printed balance is off by one, which no execution can produce. */
export function withImpossibleBalance(run: BankRun, seed: number): BankRun {
  const { oneOf } = createRandomChoices(seed, 'change');
  const steps = structuredClone(run.steps);
  const shown = steps.flatMap((step): { balance: number | undefined }[] => {
    if (step.kind === 'db') return step.rows.flatMap(({ balances = [] }) => balances);
    return step.kind === 'balance' ? step.replicas : step.kind === 'read' ? [step] : [];
  });
  const changed = oneOf(shown.filter(({ balance }) => balance !== undefined));
  changed.balance! += oneOf([-1, 1]);
  return { ...run, steps };
}
