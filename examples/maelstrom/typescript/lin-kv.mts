// The lin-kv workload. The node passes every request on to the lin-kv service, and its reply or error back to the client.
import { type LinKvProtocol, serve } from 'touchstone/node';

serve<LinKvProtocol>((node) => ({
  read(request) {
    const { key } = request.body;
    node.send('lin-kv', { type: 'read', key }, (reply) => node.reply(request, reply.body));
  },
  write(request) {
    const { key, value } = request.body;
    node.send('lin-kv', { type: 'write', key, value }, (reply) => node.reply(request, reply.body));
  },
  cas(request) {
    const { key, from, to } = request.body;
    node.send('lin-kv', { type: 'cas', key, from, to }, (reply) => node.reply(request, reply.body));
  },
}));
