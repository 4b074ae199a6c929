// The g-set workload. Each node regularly sends its whole set to the others, so a lost message does no harm.
import { type GSetProtocol, serve } from 'touchstone/node';

type Protocol = GSetProtocol & { messages: { merge: { elements: unknown[] } } };

const GOSSIP_MS = 200;

serve<Protocol>((node) => {
  const elements = new Set<unknown>();

  function gossip(): void {
    for (const peer of node.peers) node.send(peer, { type: 'merge', elements: [...elements] });
    node.after(GOSSIP_MS, gossip);
  }

  gossip();

  node.state(() => ({ elements }));

  return {
    add(request) {
      elements.add(request.body.element);
      node.reply(request, { type: 'add_ok' });
    },
    merge({ body }) {
      for (const element of body.elements) elements.add(element);
    },
    read(request) {
      node.reply(request, { type: 'read_ok', value: [...elements] });
    },
  };
});
