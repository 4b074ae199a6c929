import type { Body } from '../../../../../src/hosts/node-api/message.js';
import { type Clock, GIVE_UP_MS, type StartService } from './service.js';

interface Chat {
  origin: string;
  n: number;
  after: Clock;
}

/** Causal broadcast with vector clocks. A node broadcasts one timer period after the request. */
export const startBroadcast: StartService = (node, { names, sabotage, timerMs }) => {
  const clock: Clock = {};
  let held: Chat[] = [];
  const isReady = ({ after }: Chat) => Object.entries(after).every(([origin, n]) => (clock[origin] ?? 0) >= n);

  function deliver({ origin, n, after }: Chat): void {
    for (const [id, count] of Object.entries({ ...after, [origin]: n })) clock[id] = Math.max(clock[id] ?? 0, count);
    node.record(names.deliver!, { origin, n });
    if (sabotage === 'invents a message' && origin !== node.id && n % 5 === 0)
      node.record(names.deliver!, { origin, n: -n });
    deliverNext();
  }

  function deliverNext(): void {
    held = held.filter(({ origin, n }) => n > (clock[origin] ?? 0));
    const next = held.find(isReady);
    if (next !== undefined) deliver(next);
  }

  function broadcast(): void {
    const chat = { origin: node.id, n: (clock[node.id] ?? 0) + 1, after: { ...clock } };
    for (const peer of node.peers) node.send(peer, { type: names.chat!, ...chat });
    deliver(chat);
  }

  return {
    execute(_command, respond) {
      node.after(timerMs, broadcast);
      respond({ fields: {} });
    },
    handlers: {
      [names.chat!]({ body }) {
        const chat = body as Body & Chat;
        held.push(chat);
        deliverNext();
        if (sabotage === 'skips a message') node.after(GIVE_UP_MS, () => held.includes(chat) && deliver(chat));
      },
    },
  };
};
