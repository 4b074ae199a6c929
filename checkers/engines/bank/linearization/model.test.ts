import { mergeLegs, transferLegs } from '../../../evidence/bank/legs.js';
import { createBankModel, type TransferOp } from './model.js';

const UNCHANGED = [3, 1];
const ALL_TRANSFERRED = [0, 4];

test.each<[Pick<TransferOp, 'result' | 'mayFail'> & { amount: number }, next: number[][]]>([
  [{ amount: 3, result: 'applied' }, [ALL_TRANSFERRED]],
  [{ amount: 4, result: 'applied' }, []],
  [{ amount: 3, result: 'refused' }, []],
  [{ amount: 4, result: 'refused' }, [UNCHANGED]],
  [{ amount: 3, result: 'unknown' }, [ALL_TRANSFERRED]],
  [{ amount: 4, result: 'unknown' }, [UNCHANGED]],
  [{ amount: 3, result: 'unknown', mayFail: true }, [UNCHANGED, ALL_TRANSFERRED]],
  [{ amount: 3, result: 'applied', mayFail: true }, [ALL_TRANSFERRED]],
])('steps an account with balance 3 by the transfer %j', ({ amount, ...outcome }, next) => {
  expect(
    createBankModel(['a', 'b'], []).step(UNCHANGED, {
      is: 'transfer',
      legs: transferLegs('a', 'b', amount),
      ...outcome,
    }),
  ).toEqual(next);
});

test.each<[changes: number[], result: TransferOp['result'], next: number[][]]>([
  [[-3, -1, 4], 'applied', [[0, 0, 4]]],
  [[-3, -1, 4], 'refused', []],
  [[-1, -2, 3], 'applied', []],
  [[-1, -2, 3], 'refused', [[3, 1, 0]]],
  // The fourth leg is on the first account again.
  [[-5, 0, 3, 2], 'applied', [[0, 1, 3]]],
  [[2], 'applied', [[5, 1, 0]]],
  [[2], 'refused', []],
])('steps the balances 3, 1 and 0 by the legs %j, %s', (changes, result, next) => {
  const legs = mergeLegs(changes.map((change, i) => ({ account: 'abc'[i % 3], change })));
  expect(createBankModel(['a', 'b', 'c'], []).step([3, 1, 0], { is: 'transfer', legs, result })).toEqual(next);
});

test('applies an uncovered transfer if overdrafts are allowed', () => {
  const transfer: TransferOp = { is: 'transfer', legs: transferLegs('a', 'b', 4), result: 'applied' };
  expect(createBankModel(['a', 'b'], [], true).step(UNCHANGED, transfer)).toEqual([[-1, 5]]);
});
