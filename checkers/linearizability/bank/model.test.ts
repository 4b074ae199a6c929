import { createBankModel, type TransferOp } from './model.js';

const UNCHANGED = [3, 1];
const ALL_TRANSFERRED = [0, 4];

test.each<[Pick<TransferOp, 'amount' | 'result' | 'mayFail'>, next: number[][]]>([
  [{ amount: 3, result: 'applied' }, [ALL_TRANSFERRED]],
  [{ amount: 4, result: 'applied' }, []],
  [{ amount: 3, result: 'refused' }, []],
  [{ amount: 4, result: 'refused' }, [UNCHANGED]],
  [{ amount: 3, result: 'unknown' }, [ALL_TRANSFERRED]],
  [{ amount: 4, result: 'unknown' }, [UNCHANGED]],
  [{ amount: 3, result: 'unknown', mayFail: true }, [UNCHANGED, ALL_TRANSFERRED]],
  [{ amount: 3, result: 'applied', mayFail: true }, [ALL_TRANSFERRED]],
])('steps an account with balance 3 by the transfer %j', (transfer, next) => {
  expect(createBankModel(['a', 'b'], []).step(UNCHANGED, { is: 'transfer', from: 'a', to: 'b', ...transfer })).toEqual(
    next,
  );
});

test('applies an uncovered transfer if overdrafts are allowed', () => {
  const transfer: TransferOp = { is: 'transfer', from: 'a', to: 'b', amount: 4, result: 'applied' };
  expect(createBankModel(['a', 'b'], [], true).step(UNCHANGED, transfer)).toEqual([[-1, 5]]);
});
