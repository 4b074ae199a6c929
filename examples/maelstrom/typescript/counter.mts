// The g-counter and pn-counter workloads, which have the same messages.
// Each node sums its own adds, and regularly sends the others that sum with a version.
import { type PnCounterProtocol, serve } from 'touchstone/node';

interface Share {
  version: number;
  sum: number;
}

type Protocol = PnCounterProtocol & { messages: { merge: Share } };

const GOSSIP_MS = 200;

serve<Protocol>((node) => {
  const own: Share = { version: 0, sum: 0 };
  const peerShares = new Map<string, Share>();

  function gossip(): void {
    for (const peer of node.peers) node.send(peer, { type: 'merge', ...own });
    node.after(GOSSIP_MS, gossip);
  }

  gossip();

  node.state(() => ({ own, peerShares }));

  return {
    add(request) {
      own.version += 1;
      own.sum += request.body.delta;
      node.reply(request, { type: 'add_ok' });
    },
    merge({ src, body }) {
      const knownVersion = peerShares.get(src)?.version ?? 0;
      if (body.version > knownVersion) peerShares.set(src, body);
    },
    read(request) {
      let value = own.sum;
      for (const share of peerShares.values()) value += share.sum;
      node.reply(request, { type: 'read_ok', value });
    },
  };
});
