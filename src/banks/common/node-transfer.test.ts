import { createTestPlacement } from '../../../test/support/run/placement.js';
import { nodeTransferOperation } from './node-transfer.js';

const send = nodeTransferOperation('send', 'send an amount');

test('generates a transfer to a node other than the contacted one, if there is one', () => {
  const generate = (sample: number, nodes: string[]) =>
    send.draw({
      at: 'n2',
      client: 'c1',
      ordinal: 0,
      nodes,
      accounts: [],
      placement: createTestPlacement().latest,
      amount: [1, 6],
      draw: (purpose) => (purpose === 'to' ? sample : 0.5),
    });
  expect([generate(0, ['n1', 'n2', 'n3']), generate(0.99, ['n1', 'n2', 'n3'])]).toEqual([
    { to: 'n1', amount: 4 },
    { to: 'n3', amount: 4 },
  ]);
  expect(generate(0, ['n2'])).toEqual({ to: 'n2', amount: 4 });
});

test('a transfer gets a new transaction ID unless the step names one', () => {
  expect(send.request({ to: 'n2', amount: 4 }, 'c1-1', {}).tx).toBe('c1-1');
  expect(send.request({ to: 'n2', amount: 4, tx: 'a' }, 'c1-2', {}).tx).toBe('a');
});
