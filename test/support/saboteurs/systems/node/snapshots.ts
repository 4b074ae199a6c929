import type { Command, Outcome, StartService } from './service.js';

/** Each node has one account, and the nodes take Chandy-Lamport snapshots. */
export const startSnapshots: StartService = (node, { names, sabotage }, balances) => {
  let balance = balances[node.id]!;
  let credits = 0;
  const results = new Map<string, string>();
  /** By snapshot and sender: the amount that is recorded so far on each channel that is still open. */
  const recordings = new Map<unknown, Map<string, number>>();

  function begin(snapshot: unknown): void {
    if (recordings.has(snapshot)) return;
    recordings.set(snapshot, new Map(node.peers.map((peer) => [peer, 0])));
    node.record(names.record!, { snapshot, balance });
    for (const peer of node.peers) node.send(peer, { type: names.marker!, snapshot });
  }

  function send({ tx, to, amount }: Command['args']): string {
    if (amount > balance) return 'refused';
    balance -= amount;
    node.send(to, { type: names.coins!, amount, ...(tx !== undefined && { tx }) });
    return 'applied';
  }

  function execute({ id, kind, args }: Command): Outcome {
    if (kind === 'balance') return { fields: { balance } };
    if (kind === 'send') return { fields: { result: results.getOrInsertComputed(args.tx ?? id, () => send(args)) } };
    begin(args.snapshot);
    return { fields: {} };
  }

  return {
    execute: (command, respond) => respond(execute(command)),
    handlers: {
      [names.coins!]({ src, body }) {
        const amount = body.amount as number;
        balance += ++credits % 7 === 0 && sabotage === 'applies an update twice' ? 2 * amount : amount;
        if (sabotage === 'skips a message') return;
        for (const channels of recordings.values())
          if (channels.has(src)) channels.set(src, channels.get(src)! + amount);
      },
      [names.marker!]({ src, body: { snapshot } }) {
        begin(snapshot);
        const channels = recordings.get(snapshot)!;
        node.record(names.channel!, { snapshot, from: src, amount: channels.get(src) });
        channels.delete(src);
      },
    },
  };
};
