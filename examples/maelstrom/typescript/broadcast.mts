// The broadcast workload. The first node relays every message, so a message takes at most two hops.
import { type BroadcastProtocol, serve } from 'touchstone/node';

type Protocol = BroadcastProtocol & { messages: { gossip: { messages: unknown[] }; gossip_ok: object } };

const GOSSIP_MS = 100;

serve<Protocol>((node) => {
  const [hub] = [node.id, ...node.peers].sort();
  const neighbors = node.id === hub ? node.peers : [hub];
  const messages = new Set<unknown>();
  /** The messages that each neighbor has not acknowledged yet. */
  const outboxes = new Map(neighbors.map((neighbor) => [neighbor, new Set<unknown>()]));

  function learn(message: unknown, source: string): void {
    if (messages.has(message)) return;
    messages.add(message);
    for (const [neighbor, outbox] of outboxes) {
      if (neighbor !== source) outbox.add(message);
    }
  }

  function gossip(): void {
    for (const [neighbor, outbox] of outboxes) {
      if (outbox.size === 0) continue;
      const batch = [...outbox];
      node.send(neighbor, { type: 'gossip', messages: batch }, () => {
        for (const message of batch) outbox.delete(message);
      });
    }
    node.after(GOSSIP_MS, gossip);
  }

  gossip();

  node.state(() => ({ messages, outboxes }));

  return {
    topology(request) {
      node.reply(request, { type: 'topology_ok' });
    },
    broadcast(request) {
      learn(request.body.message, request.src);
      node.reply(request, { type: 'broadcast_ok' });
    },
    gossip(request) {
      for (const message of request.body.messages) learn(message, request.src);
      node.reply(request, { type: 'gossip_ok' });
    },
    read(request) {
      node.reply(request, { type: 'read_ok', messages: [...messages] });
    },
  };
});
