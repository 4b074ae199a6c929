import { findReportedError } from '../../../src/history/error-table.js';
import type { SystemSpec } from '../../../src/history/header.js';
import { classifyReply } from './classify-reply.js';

const rows = {
  'cart is busy': 'refused',
  ROOM_TAKEN: 'refused',
  INTERNAL_SERVER_ERROR: 'unknown',
  conflict: 'refused',
  200: 'unknown',
  '-32001': 'refused',
  4001: 'refused',
};
const spec = { members: {}, errorClasses: { '*': rows } } as unknown as SystemSpec;
const failWith = (code: string) => ({ data: null, errors: [{ message: 'not reserved', extensions: { code } }] });

test.each([
  [{ data: null, errors: [{ message: 'cart is busy' }] }, 'refused'],
  [failWith('ROOM_TAKEN'), 'refused'],
  [failWith('INTERNAL_SERVER_ERROR'), 'unknown'],
  [{ ok: false, error: 'conflict' }, 'refused'],
  [{ error: { code: -32000, message: 'Conflict' } }, 'refused'],
  [{ error: { code: -32001, message: 'no' } }, 'refused'],
  [{ errors: [{ message: 'no', extensions: { code: 4001 } }] }, 'refused'],
  [{ error: { code: -32002, data: 4001 } }, 'acknowledged'],
  [[failWith('ROOM_TAKEN'), { jsonrpc: '2.0', id: 1, error: { code: -32001 } }], 'refused'],
  [[failWith('ROOM_TAKEN'), { data: { add: true } }], 'unknown'],
  [[{ data: { add: true } }, null], 'acknowledged'],
  [[{ id: 1, error: 'conflict' }], 'acknowledged'],
  [failWith('UNDECLARED'), 'acknowledged'],
  [{ errors: ['not leader'] }, 'acknowledged'],
  [{ data: { title: 'conflict', error: 'conflict' } }, 'acknowledged'],
  [{ data: { title: 'conflict' }, errors: ['deprecated'] }, 'acknowledged'],
  ['conflict', 'acknowledged'],
])('%j with the status 200 is %s', (body, expected) => {
  expect(classifyReply(spec, 'add', { status: 200, body }).class).toBe(expected);
});

describe('with errorsIn', () => {
  const errorFields = { '*': ['errorCode', 'userErrors', 'status'], add: ['problems'], list: [] };
  const classify = (body: unknown, operation = 'add') =>
    classifyReply({ ...spec, errorFields }, operation, { status: 200, body }).class;

  test.each([
    [{ data: { add: { errorCode: 'NO_STOCK' } } }, 'refused'],
    [{ data: { add: { errorCode: 'INTERNAL_SERVER_ERROR' } } }, 'unknown'],
    [{ data: { add: { errorCode: 200 } } }, 'unknown'],
    [{ data: { lines: [{ userErrors: [] }, { userErrors: [{ message: 'Internal server error' }] }] } }, 'unknown'],
    [{ data: { add: { problems: ['too many'] } } }, 'refused'],
    [{ ...failWith('INTERNAL_SERVER_ERROR'), data: { errorCode: 'NO_STOCK' } }, 'unknown'],
    [[{ data: { errorCode: 'NO_STOCK' } }, { data: { add: true } }], 'unknown'],
    [
      { data: { errorCode: null, userErrors: [], problems: {}, line: { errorCode: 0, userErrors: '' } } },
      'acknowledged',
    ],
    [{ data: { title: 'errorCode', note: 'conflict' } }, 'acknowledged'],
  ])('%j is %s', (body, expected) => expect(classify(body)).toBe(expected));

  test('an operation may add fields, or have none', () => {
    expect(classify({ problems: ['too many'] }, 'remove')).toBe('acknowledged');
    expect(classify({ jobs: [{ errorCode: 'NO_STOCK' }] }, 'list')).toBe('acknowledged');
  });
});

test.each([
  [{ errors: ['a'] }, ['a']],
  [{ error: null, body: { errors: [], error: 'a' } }, 'a'],
  [{ body: { ok: false, error: 'a' } }, 'a'],
  [{ body: { ok: false, id: 1 } }, { ok: false }],
  [{ error: 0, errors: {}, body: { ok: true, errors: false, error: '' } }, undefined],
  [{ body: null }, undefined],
  [null, undefined],
])('the error that %j reports is %j', (reply, expected) => {
  expect(findReportedError(reply)).toEqual(expected);
});
