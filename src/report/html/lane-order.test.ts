import { untangleLanes } from './lane-order.js';

const arrows = (...routes: string[]) => routes.map((route) => ({ from: route.slice(0, 2), to: route.slice(3) }));
const LANES = ['c1', 'c2', 'n1', 'n2', 'n3'];

test('finds an order in which no arrow crosses a lane', () => {
  expect(untangleLanes(LANES, arrows('c1 n3', 'n3 n1', 'n1 n2', 'c2 n2'))).toEqual(['c1', 'n3', 'n1', 'n2', 'c2']);
});

test('keeps the given order unless another is better', () => {
  expect(untangleLanes(LANES, [])).toEqual(LANES);
  expect(untangleLanes(LANES, arrows('c2 n1', 'n1 n2', 'n1 n3', 'n1 n1'))).toEqual(LANES);
});
