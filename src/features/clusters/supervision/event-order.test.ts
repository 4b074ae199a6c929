import { minimalHeader } from '../../../history/io/hand-written.js';
import { createEventOrder } from './event-order.js';

function createOrder() {
  const order = createEventOrder({ ...minimalHeader(), nodes: ['n1', 'n2'] });
  const parse = (body: string) => {
    const [member, kind, id] = body.split(' ');
    return { member: member!, fields: { kind, id }, body };
  };
  return (...events: string[]) => order(events.map(parse)).map(({ body }) => body);
}

test("puts a send before its receipt, and keeps each member's order", () => {
  expect(createOrder()('n1 recv a', 'n1 send b', 'n2 send a', 'n2 recv b')).toEqual([
    'n2 send a',
    'n1 recv a',
    'n1 send b',
    'n2 recv b',
  ]);
});

test('waits one poll for a send', () => {
  const order = createOrder();
  expect(order('n1 recv a', 'n1 recv b')).toEqual([]);
  expect(order('n2 send a')).toEqual(['n2 send a', 'n1 recv a', 'n1 recv b']);
});
