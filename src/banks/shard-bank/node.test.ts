import { createTestContext } from '../../../test/support/node-api/test-context.js';
import { createMemoryDisk } from '../../hosts/node-api/memory-disk.js';
import type { Body } from '../../hosts/node-api/message.js';
import { configureClusterBank } from '../common/cluster/config.js';
import { program } from './node.js';

test('ignores a duplicate of a request that has a confirmation limit, even after a restart', () => {
  const replies: Body[] = [];
  const context = createTestContext('n1', {
    nodes: ['n1'],
    sends: (_from, _dest, body) => void replies.push(body),
    records() {},
    timers: [],
  });
  const syncs: (() => void)[] = [];
  const disk = createMemoryDisk((done) => void syncs.push(done));
  for (const msgIds of [
    [1, 1],
    [1, 2],
  ]) {
    const incarnation = program({ ...context, disk }, configureClusterBank({ items: 10 }, ['n1']));
    for (const msgId of msgIds) {
      const transfer = { type: 'transfer', tx: 'c1-1', from: '1', to: '2', amount: 1, confirm_within_ms: 50 };
      incarnation.transfer!({ src: 'c1', dest: 'n1', body: { ...transfer, msg_id: msgId } });
      while (syncs.length > 0) syncs.shift()!();
    }
  }
  expect(replies).toMatchObject([
    { result: 'applied', in_reply_to: 1 },
    { result: 'applied', in_reply_to: 2 },
  ]);
});
