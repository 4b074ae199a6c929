import {
  createScriptInputs,
  createStatement,
  createStubbedModel,
  type StubbedService,
} from '../../../../test/support/fake-service/script-model.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { scriptPairOf } from '../observe/pair-scripts.js';
import { listSpecialRaces, observeSpecialStates, type SpecialStates } from './special-races.js';

const UPDATE = createStatement('UPDATE accounts');
const SHOP = 'add: {http: POST /add, args: {amount: {int: [1, 9]}}}, show: {http: GET /show}, list: {http: GET /list}';

/** Each request sends `accesses`. */
function listRaces(
  operations: string,
  pair: string[],
  states: Partial<SpecialStates> = {},
  accesses: TrafficExchange[] = [UPDATE],
) {
  const inputs = createScriptInputs(operations);
  const model = createStubbedModel(inputs, () => () => ({ accesses }));
  const none = { firstWrites: new Map(), writers: [], remembered: new Map(), limits: new Map() };
  return listSpecialRaces(inputs, pair, scriptPairOf(inputs, pair).listTrialScripts(), model, {
    ...none,
    ...states,
  });
}

/** Returns the arguments of the two requests, by the kind of their race. */
function listArguments(definition: string, accesses?: TrafficExchange[]) {
  const races = listRaces(`move: {http: POST /move, ${definition}}`, ['move', 'move'], {}, accesses);
  return Object.fromEntries(
    races.map(({ kind, trialScripts }) => [kind, trialScripts[0].together.map((step) => Object(step).do.move)]),
  );
}

test('an ordinary pair has no special race', () => {
  expect([listRaces(SHOP, ['add', 'add']), listRaces(SHOP, ['add', 'show'])]).toEqual([[], []]);
});

test.each([
  ['add', 'INSERT accounts', ['cold']],
  ['list', 'INSERT accounts', ['cold']],
  ['show', 'INSERT cache', ['cold']],
  ['add', 'INSERT cache', []],
  ['list', 'INSERT cache', []],
])('add + %s, if the first read sends %s, gets %j', (other, label, kinds) => {
  const firstWrites = new Map([['show', [createStatement(label)]]]);
  expect(listRaces(SHOP, ['add', other], { firstWrites }).map(({ kind }) => kind)).toEqual(kinds);
});

test('only an update with itself is raced near its limit', () => {
  const limit = { preparing: [{ do: 'add' }], together: [{ do: 'add' }, { do: 'add' }] };
  const limits = new Map([['add', limit]]);
  expect(listRaces(SHOP, ['add', 'add'], { limits })).toMatchObject([{ kind: 'limit', trialScripts: [limit] }]);
  expect(listRaces(SHOP, ['add', 'show'], { limits })).toEqual([]);
});

describe('two arguments are swapped', () => {
  test('if they have the same range', () => {
    const [first, second] = listArguments(
      'args: {amount: {int: [10, 50]}, source: {int: [1, 3]}, target: {int: [1, 3]}}',
    ).swapped;
    expect(first.source).not.toBe(first.target);
    expect(second).toEqual({ ...first, source: first.target, target: first.source });
    expect(listArguments('args: {account: {int: [1, 3]}, amount: {int: [10, 50]}}')).toEqual({});
  });

  test('if they are constants of one type, and the request writes one table twice', () => {
    const twice = [1, 2].map((id) => ({ ...UPDATE, request: `UPDATE accounts WHERE id = ${id}` }));
    expect(listArguments('args: {source: 1, target: 2}', twice)).toEqual({
      swapped: [
        { source: 1, target: 2 },
        { source: 2, target: 1 },
      ],
    });
    expect(listArguments('args: {source: 1, target: 2}')).toEqual({});
    expect(listArguments('args: {source: 1, isUrgent: true}', twice)).toEqual({});
  });
});

describe('two requests share an idempotency key', () => {
  test('that is an argument of the kind "tx"', () => {
    const [first, second] = listArguments('args: {key: tx, amount: {int: [1, 9]}}').sameKey;
    expect([first.key, second]).toEqual(['tx-10000000', first]);
  });

  test('that is a unique argument, if the traffic has such a header', () => {
    const request = createStatement('POST /move', { protocol: 'http', request: 'POST /move (idempotency-key: 1) {}' });
    const [first, second] = listArguments('args: {key: unique}', [request]).sameKey;
    expect(second).toEqual(first);
    expect(listArguments('args: {key: unique}')).toEqual({});
  });
});

describe('a read that answers from memory', () => {
  const remembered = new Map([['add', ['show']]]);

  test('follows each trial of the update with itself or with that read', () => {
    for (const other of ['add', 'show'])
      expect(listRaces(SHOP, ['add', other], { remembered })).toMatchObject([
        { kind: 'memory', readsAfter: [{ client: 'c1', do: 'show' }] },
      ]);
    expect(listRaces(SHOP, ['add', 'list'], { remembered })).toEqual([]);
  });

  test('follows updates with different arguments, which show whose value was kept', () => {
    const [{ trialScripts }] = listRaces(SHOP, ['add', 'add'], { remembered });
    for (const { together } of trialScripts) expect(Object(together[0]).do).not.toEqual(Object(together[1]).do);
  });

  test.each([
    ['{db: {use: redis}}', ['show', 'list']],
    ['{}', undefined],
  ])('is looked for only if the service has a store (%s)', async (groups, reads) => {
    const inputs = createScriptInputs(SHOP, groups);
    function start(): StubbedService {
      let total = 0;
      return (name) => (name === 'add' && ++total > 3 ? { effect: 'refused' } : { result: { total } });
    }
    const { remembered, limits } = await observeSpecialStates(inputs, createStubbedModel(inputs, start));
    expect([remembered.get('add'), [...limits.keys()]]).toEqual([reads, ['add']]);
  });
});
