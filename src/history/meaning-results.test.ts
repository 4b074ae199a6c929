import { translateResult } from './meaning-results.js';
import type { OperationMeaning } from './meaning-spec.js';

const WORDS: OperationMeaning = {
  rename: { result: 'state' },
  results: { booked: 'applied', short: 'refused', queued: 'unknown' },
};
const SERVICE: OperationMeaning = { isService: true, results: {} };
const BY_STATUS: OperationMeaning = { isService: true, results: { 201: 'applied', 409: 'refused' } };

test.each<[Record<string, unknown>, OperationMeaning, string]>([
  [{ state: 'booked' }, WORDS, 'applied'],
  [{ state: 'short' }, WORDS, 'refused'],
  [{ state: 'queued' }, WORDS, 'unknown'],
  [{ state: 'refused' }, WORDS, 'unknown "refused"'],
  [{ state: 'constructor' }, WORDS, 'unknown "constructor"'],
  [{}, WORDS, 'unknown nothing'],
  [{ result: 'refused' }, { results: {} }, 'refused'],
  [{}, { results: {} }, 'applied'],
  [{ ok: false }, { results: {} }, 'none'],
  [{ status: 204, body: null }, SERVICE, 'applied'],
  [{ status: 202, body: {} }, SERVICE, 'unknown 202'],
  [{ status: 422, body: { message: 'no' } }, SERVICE, 'none'],
  [{ status: 409, body: 'short' }, BY_STATUS, 'refused'],
  [{ status: 400, body: null }, BY_STATUS, 'none'],
  [{ status: 200, body: null }, BY_STATUS, 'unknown 200'],
  [{ status: 409, body: { status: 'short' } }, { ...WORDS, isService: true, rename: { result: 'status' } }, 'refused'],
  [{ status: 409, body: { state: 'locked' } }, { ...WORDS, isService: true }, 'unknown "locked"'],
])('%j under %j is %s', (result, meaning, expected) => {
  const { fields, effect, unknownWord } = translateResult(result, meaning);
  expect([effect === 'as-stated' ? fields.result : effect, unknownWord ?? []].flat().join(' ')).toBe(expected);
});

test.each<[Record<string, unknown>, Record<string, string>]>([
  [{ status: 200, body: { ann: 3 } }, { balances: 'body' }],
  [{ status: 200, body: { data: { all: { ann: 3 } } } }, { balances: 'data.all' }],
  [{ status: 200, body: { all: { ann: 3 } } }, { balances: 'body.all' }],
  [{ $result: [{ id: 'ann', balance: 3 }] }, { balances: 'body', 'balances.account': 'id' }],
])('finds the balances in %j with %j', (result, rename) => {
  expect(translateResult(result, { isService: true, rename }).fields.balances).toEqual({ ann: 3 });
});
