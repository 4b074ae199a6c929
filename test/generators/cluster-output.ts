import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';

/** The shape of a generated input for paxos-bank or shard-bank, and of a correct output for it. */
export interface ClusterOutputShape {
  system: 'paxos-bank' | 'shard-bank';
  transfers: number;
  /** The number of accounts in use, spread over the three clusters. Few accounts cause many refusals. */
  accounts: number;
  /** The order of execution: that of the input, one in which a transfer moves up to 20 places, or any. */
  execution: 'input' | 'nearby' | 'shuffled';
  /** The order in which the outcomes are printed. With `none`, the output has only the final balances. */
  outcomes: 'input' | 'execution' | 'none';
}

const ACCOUNTS_PER_CLUSTER = { 'paxos-bank': 3000, 'shard-bank': 1000 };
const DISPLACEMENT = { input: 0, nearby: 20, shuffled: 1e9 };

/** Generates one set of concurrent transfers, executes it on a plain bank, and prints the result. */
export function generateClusterOutput(shape: ClusterOutputShape, seed: number): { input: string; output: string } {
  const random = randomSequence(keyedRandom(seed, 'transfers', 'outputs'));
  const below = (count: number) => integerIn(random(), 0, count - 1);
  const size = ACCOUNTS_PER_CLUSTER[shape.system];
  const accountAt = (index: number) => (index % 3) * size + Math.floor(index / 3) + 1;
  const transfers = Array.from({ length: shape.transfers }, (_, position) => {
    const sender = below(shape.accounts);
    const from = accountAt(sender);
    const to = accountAt((sender + 1 + below(shape.accounts - 1)) % shape.accounts);
    const amount = 1 + below(9);
    const time = position + random() * DISPLACEMENT[shape.execution];
    return { from, to, amount, time, tuple: `(${from}, ${to}, ${amount})`, status: 'failed: insufficient balance' };
  });
  const executed = transfers.toSorted((a, b) => a.time - b.time);
  const balances = new Map<number, number>();
  for (const transfer of executed) {
    const { from, to, amount } = transfer;
    if ((balances.get(from) ?? 10) < amount) continue;
    balances.set(from, (balances.get(from) ?? 10) - amount).set(to, (balances.get(to) ?? 10) + amount);
    transfer.status = 'success';
  }
  const printed = { input: transfers, execution: executed, none: [] }[shape.outcomes];
  const rows = Array.from({ length: 9 }, (_, node) => {
    const own = [...balances].filter(([account]) => Math.floor((account - 1) / size) === Math.floor(node / 3));
    return `Node ${node + 1}: ${own.map((pair) => pair.join('=')).join(', ') || '(No modified items)'}`;
  });
  return {
    input: transfers.map(({ tuple }, i) => `${i === 0 ? 1 : ''},"${tuple}",\n`).join(''),
    output: `${['Set 1', ...printed.map(({ tuple, status }) => `${tuple} ${status}`), ...rows].join('\n')}\n`,
  };
}

/** Adds 1 to the balance of account 1 on the given nodes. */
export function withWrongBalance(output: string, nodes: readonly number[]): string {
  const balance = new RegExp(`(?<=^Node (?:${nodes.join('|')}):.* 1=)\\d+`, 'gm');
  return output.replace(balance, (value) => String(Number(value) + 1));
}
