import type { History } from '../../src/history/history.js';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';
import { historyOfStoreCalls, type StoreCall } from '../support/checkers/store-histories.js';

export function historyOfLedgerCalls(calls: readonly StoreCall[], accounts: Record<string, number>): History {
  const totals = { read: 'read', transfer: 'transfer' };
  const spec = { ...minimalHeader().spec, observation: 'balance-only', open: true, totals } as const;
  return historyOfStoreCalls(calls, { spec, accounts });
}

/**
 * Simulates a causally consistent ledger, whose size and faults depend on the seed. Its three replicas accept transfers
 * independently and gossip, one is cut off at times, and a client moves only to a replica that has all it has seen.
 */
export function generateCausalLedger(seed: number, operations: number): History {
  const random = randomSequence(keyedRandom(seed, 'ledger', 'causal'));
  const pick = <Item>(items: readonly Item[]) => items[integerIn(random(), 0, items.length - 1)];
  const names = [...'abcdefghij'].slice(0, pick([2, 3, 3, 5, 10]));
  const gossipRate = pick([0.3, 1, 1]);
  const fullReadRate = pick([0, 0.5, 1, 1]);
  const doubtRate = pick([0, 0, 0.05]);
  const replicas = [0, 1, 2].map(() => new Set<{ from: string; to: string; amount: number }>());
  const clients = Array.from({ length: pick([3, 6, 10, 20]) }, (_, i) => ({
    name: `c${i + 1}`,
    node: i % 3,
    seen: [...replicas[0]],
  }));
  const calls: StoreCall[] = [];
  let isolated = -1;
  for (let i = 0; i < operations; i++) {
    if (random() < 0.02) isolated = pick([-1, -1, -1, 0, 1, 2]);
    const [source, target, wanted] = [0, 1, 2].map(() => pick([0, 1, 2]));
    if (random() < gossipRate && source !== isolated && target !== isolated)
      for (const transfer of replicas[source]) replicas[target].add(transfer);
    const client = pick(clients);
    if (client.seen.every((transfer) => replicas[wanted].has(transfer))) client.node = wanted;
    const replica = replicas[client.node];
    const common = { client: client.name, at: `n${client.node + 1}` };
    const balanceOf = (account: string) =>
      [...replica].reduce(
        (sum, { from, to, amount }) => sum + amount * (Number(to === account) - Number(from === account)),
        1000,
      );
    const from = pick(names);
    if (random() < 0.5) {
      const transfer = { from, to: pick(names.filter((name) => name !== from)), amount: integerIn(random(), 1, 10) };
      const outcome = random() < doubtRate ? 'info' : 'ok';
      if (outcome === 'ok' || random() < 0.5) replica.add(transfer);
      calls.push({
        ...common,
        request: { do: 'transfer', tx: `t${i}`, ...transfer },
        result: { result: 'applied' },
        outcome,
      });
    } else if (random() < fullReadRate) {
      const balances = Object.fromEntries(names.map((name) => [name, balanceOf(name)]));
      calls.push({ ...common, request: { do: 'read' }, result: { balances } });
    } else calls.push({ ...common, request: { do: 'balance', account: from }, result: { balance: balanceOf(from) } });
    client.seen = [...replica];
  }
  return historyOfLedgerCalls(calls, Object.fromEntries(names.map((name) => [name, 1000])));
}
