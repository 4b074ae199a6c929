// The unique-ids workload. An ID is the node's ID, a name for this start and a counter, so nodes need not communicate.
import { randomUUID } from 'node:crypto';
import { serve, type UniqueIdsProtocol } from 'touchstone/node';

serve<UniqueIdsProtocol>((node) => {
  const incarnation = randomUUID();
  let count = 0;

  node.state(() => ({ incarnation, count }));

  return {
    generate(request) {
      count += 1;
      node.reply(request, { type: 'generate_ok', id: `${node.id}-${incarnation}-${count}` });
    },
  };
});
