import { type Access, bankModel, type Payment, type QueueOp, queueModel, registerModel } from './models.js';

// The search and its twin step through the same models: what is wrong here, they agree on.

test.each<[held: string | null, Access, next: (string | null)[]]>([
  [null, { finds: null }, [null]],
  ['x', { finds: null }, []],
  ['x', { finds: 'x', leaves: 'y' }, ['y']],
  ['x', { finds: 'y', leaves: 'z' }, []],
  ['x', { misses: 'x' }, []],
  ['x', { misses: 'y' }, ['x']],
  ['x', { adds: 'y' }, ['xy']],
  [null, { adds: 'y' }, ['y']],
])('a register that holds %j: %j', (held, op, next) => expect(registerModel([]).step(held, op)).toEqual(next));

test.each<[values: string[], QueueOp, next: string[][]]>([
  [['x'], { is: 'enqueue', value: 'y' }, [['x', 'y']]],
  [['x', 'y'], { is: 'dequeue', value: 'x' }, [['y']]],
  [['x', 'y'], { is: 'dequeue', value: 'y' }, []],
  [[], { is: 'dequeue', value: undefined }, [[]]],
  [['x'], { is: 'dequeue', value: undefined }, []],
  [['x', 'y'], { is: 'take' }, [['y']]],
])('a queue of %j: %j', (values, op, next) => expect(queueModel.step(values, op)).toEqual(next));

const [UNCHANGED, ALL_PAID] = [
  [3, 1],
  [0, 4],
];

test.each<[Pick<Payment, 'amount' | 'result' | 'mayFail'>, next: number[][]]>([
  [{ amount: 3, result: 'applied' }, [ALL_PAID]],
  [{ amount: 4, result: 'applied' }, []],
  [{ amount: 3, result: 'refused' }, []],
  [{ amount: 4, result: 'refused' }, [UNCHANGED]],
  [{ amount: 3, result: 'untold' }, [ALL_PAID]],
  [{ amount: 4, result: 'untold' }, [UNCHANGED]],
  [{ amount: 3, result: 'untold', mayFail: true }, [UNCHANGED, ALL_PAID]],
  [{ amount: 3, result: 'applied', mayFail: true }, [ALL_PAID]],
])('an account that holds 3 pays %j', (payment, next) => {
  expect(bankModel(['a', 'b'], []).step(UNCHANGED, { is: 'pay', from: 'a', to: 'b', ...payment })).toEqual(next);
});

test('an account that may owe money pays whatever it holds', () => {
  const payment: Payment = { is: 'pay', from: 'a', to: 'b', amount: 4, result: 'applied' };
  expect(bankModel(['a', 'b'], [], true).step(UNCHANGED, payment)).toEqual([[-1, 5]]);
});
