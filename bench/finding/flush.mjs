// broadcast: once a second, a node sends each peer the messages that the peer has not acknowledged.
import { bug, me, ok, send, serve } from './stdio-node.mjs';

const seen = new Set();
const owed = {};

function start() {
  setInterval(() => {
    for (const [peer, messages] of Object.entries(owed)) {
      if (messages.length) send(peer, { type: 'batch', messages });
      if (bug === 'never-resends') owed[peer] = [];
    }
  }, 1000);
}

serve(start, {
  topology: (request, client) => ok(client, request),
  broadcast(request, client) {
    seen.add(request.message);
    for (const peer of me.peers) {
      (owed[peer] ??= []).push(request.message);
      if (bug === 'overflow' && owed[peer].length > 1024) owed[peer].shift();
    }
    ok(client, request);
  },
  read: (request, client) => ok(client, request, { messages: [...seen] }),
  batch({ messages }, src) {
    for (const message of messages) seen.add(message);
    send(src, { type: 'got', messages });
  },
  got({ messages }, src) {
    owed[src] = owed[src].filter((m) => !messages.includes(m));
  },
});
