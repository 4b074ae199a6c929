import { createTestPlacement } from '../../../test/support/run/placement.js';
import { linKvSystem } from '../../features/maelstrom/workloads/lin-kv.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { ClientSession, OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import { createRequestGenerator } from './requests.js';
import { runWorkload, type WorkloadPorts } from './workload.js';

const operation = (name: string): ClientOperation => ({
  says: name,
  arguments: {},
  draw: ({ draw, amount }) => ({ amount: amount[0] + Math.floor(draw('amount') * (amount[1] - amount[0] + 1)) }),
  request: () => ({ type: name }),
  outcome: () => ({ result: {} }),
});
const loop: ScenarioWorkload = {
  clients: 3,
  operations: 20,
  mix: { pay: 3, look: 1 },
  amount: [1, 6],
  pace: 'even',
  think: { constant: 0 },
  route: 'own',
};

function setup() {
  const queue = createEventQueue();
  const requested = new Map<string, OperationRequest[]>();
  const clients = new Map<string, Pick<ClientSession, 'perform'>>();
  const events: string[] = [];
  const context: WorkloadPorts = {
    clients,
    recordWarmedUp: () => events.push('warmed up'),
    recordSkipped: (count, why) => events.push(`${count} skipped: ${why}`),
    beginEpisode() {},
    endEpisode: (then) => then(),
    stopIfViolated: () => false,
    seed: 7,
    nodes: ['n1', 'n2'],
    accounts: ['1', '2', '3'],
    placement: createTestPlacement({ nodes: ['n1'], accounts: ['1..2'] }, { nodes: ['n2'], accounts: ['3'] }),
    operations: { pay: operation('pay'), look: operation('look') },
    now: queue.now,
    schedule: queue.schedule,
  };
  for (const name of ['c1', 'c2', 'c3']) {
    requested.set(name, []);
    clients.set(name, {
      perform(request, done) {
        requested.get(name)!.push(request);
        queue.schedule(queue.now() + 1e6, () => done({ kind: 'ok', result: {}, invoke: 0, row: 0, tx: undefined }));
      },
    });
  }
  return { queue, requested, context, clients, events };
}

test('divides the operations among the clients, and finishes when all have completed', () => {
  const { queue, requested, context } = setup();
  let done = 0;
  runWorkload(loop, context, () => done++);
  while (queue.step());
  expect([...requested.values()].map((requests) => requests.length)).toEqual([7, 7, 6]);
  expect(done).toBe(1);
  expect(requested.get('c3')!.every(({ at }) => at === 'n1')).toBe(true);
});

test('generates each operation from only its client and ordinal', () => {
  const { queue, requested, context } = setup();
  runWorkload({ ...loop, route: 'any' }, context, () => {});
  while (queue.step());
  const alone = Array.from({ length: 7 }, (_, n) =>
    createRequestGenerator({ ...loop, route: 'any' }, context).generate('c1', 0, n),
  );
  expect(requested.get('c1')).toEqual(alone);
  expect(new Set(alone.map(({ at }) => at))).toEqual(new Set(['n1', 'n2']));
  expect(new Set(alone.map(({ name }) => name))).toEqual(new Set(['pay', 'look']));
});

test.each([
  [{ pay: 3, look: 1 }, ['look']],
  [{ pay: 3, look: 0 }, ['pay']],
])('with the mix %j, the readers of a period send %j', (mix, names) => {
  const { context } = setup();
  const operations = { pay: operation('pay'), look: { ...operation('look'), readOnly: true } };
  const periods = [{ from: 10, to: 20, think: loop.think, contend: false, readers: 1 }];
  const { generate } = createRequestGenerator({ ...loop, mix, periods }, { ...context, operations });
  const namesAt = (index: number, time: number) => [
    ...new Set(Array.from({ length: 20 }, (_, n) => generate(`c${index + 1}`, index, n, time).name)),
  ];
  expect(namesAt(0, 10)).toEqual(names);
  expect(namesAt(1, 10)).toContain('pay');
  expect(namesAt(0, 20)).toContain('pay');
});

/** Generates 200 operations of lin-kv, which `complete` answers at once. */
function runOnRegisters(adaptive: boolean, complete: (request: OperationRequest) => Partial<OperationCompletion>) {
  const workload = { ...loop, mix: { read: 1, write: 1, cas: 4 }, adaptive };
  const requests = createRequestGenerator(workload, { ...setup().context, operations: linKvSystem.operations });
  return Array.from({ length: 200 }, (_, n) => {
    const request = requests.generate('c1', 0, n);
    const completion = { result: {}, ...complete(request) } as OperationCompletion;
    requests.observe('c1', request, completion);
    return { ...request, kind: completion.kind };
  });
}

test.each([
  [false, 0.1, 0.3],
  [true, 0.6, 0.85],
])('with adaptive: %s, between %d and %d of the cas succeed', (adaptive, least, most) => {
  const store = new Map<unknown, unknown>();
  const operations = runOnRegisters(adaptive, ({ name, arguments: { key, value, from, to } }) => {
    if (name === 'cas' && store.get(key) !== from) return { kind: 'fail', errorCode: 22 };
    if (name !== 'read') store.set(key, value ?? to);
    return { kind: 'ok', result: name === 'read' ? { value: store.get(key) ?? null } : {} };
  }).filter(({ name }) => name === 'cas');
  const share = operations.filter(({ kind }) => kind === 'ok').length / operations.length;
  expect(share).toBeGreaterThan(least);
  expect(share).toBeLessThan(most);
});

test.each([
  [true, 11, 1],
  [true, 22, 5],
  [false, 11, 5],
])('with adaptive: %s, requests that fail with error %d use %d keys', (adaptive, errorCode, count) => {
  const operations = runOnRegisters(adaptive, () => ({ kind: 'fail', errorCode }));
  expect(new Set(operations.map(({ arguments: { key } }) => key)).size).toBe(count);
});

test("contacts a holder of the operation's first account", () => {
  const { context } = setup();
  const move: ClientOperation = {
    ...operation('move'),
    arguments: { properties: { from: { format: 'account' }, to: { format: 'account' } } },
    draw: ({ accounts, draw }) => ({ from: accounts[Math.floor(draw('from') * 3)], to: '1' }),
  };
  const generated = Array.from({ length: 20 }, (_, n) =>
    createRequestGenerator({ ...loop, mix: { move: 1 } }, { ...context, operations: { move } }).generate('c1', 0, n),
  );
  const pairs = generated.map(({ at, arguments: { from } }) => `${from} ${at}`);
  expect([...new Set(pairs)].sort()).toEqual(['1 n1', '2 n1', '3 n2']);
});

test('finishes immediately if there are no operations', () => {
  const { context } = setup();
  let done = 0;
  runWorkload({ ...loop, operations: 0 }, context, () => done++);
  expect(done).toBe(1);
});

describe('a timed workload', () => {
  const { operations: _operations, ...unbounded } = loop;

  /** Runs a workload to its end. Operations take 1 ms, unless `replaced` has another client of that name. */
  function run(timing: Partial<ScenarioWorkload>, replaced: Record<string, ClientSession['perform']> = {}) {
    const { queue, requested, context, clients, events } = setup();
    for (const [name, perform] of Object.entries(replaced)) clients.set(name, { perform });
    runWorkload({ ...unbounded, ...timing }, context, () => events.push(`done at ${queue.now() / 1e6} ms`));
    while (queue.step());
    const requests = [...requested.values()].flat();
    return {
      events,
      count: requests.length,
      intended: requests.map(({ intended }) => intended! / 1e6).sort((a, b) => a - b),
    };
  }

  test('starts operations on schedule, and lasts for its whole duration', () => {
    expect(run({ rate: 100, warmup: 25e6, duration: 30e6 })).toMatchObject({
      intended: [5, 15, 25, 35, 45],
      events: ['warmed up', 'done at 55 ms'],
    });
  });

  test('counts operations only after the warm-up', () => {
    expect(run({ warmup: 9.5e6, operations: 4 })).toMatchObject({ count: 34, events: ['warmed up', 'done at 12 ms'] });
    expect(run({ rate: 100, warmup: 20e6, operations: 2 }).intended).toEqual([0, 10, 20, 30]);
  });

  test('skips and counts the backlog at the end of the warm-up and of the duration', () => {
    expect(run({ rate: 1e7, warmup: 1.5e6, duration: 10e6 }).events).toEqual([
      '14994 skipped: the rate was not reached',
      'warmed up',
      '99970 skipped: the rate was not reached',
      'done at 12.0002 ms',
    ]);
  });

  test('runs a fixed number of operations even if they are late', () => {
    expect(run({ rate: 1e7, operations: 30 })).toMatchObject({ count: 30, events: ['done at 10.0002 ms'] });
  });

  test('gives operations to the other clients while one is stuck', () => {
    expect(run({ rate: 100, operations: 5 }, { c1: () => {} }).intended).toEqual([10, 20, 30, 40]);
  });

  test('counts the operations that clients miss because they are down', () => {
    const down: ClientSession['perform'] = (_request, done) => done();
    expect(run({ rate: 100, operations: 5 }, { c1: down }).events).toEqual([
      '1 skipped: their clients were down',
      'done at 41 ms',
    ]);
    expect(run({ rate: 100, duration: 1e9 }, { c1: down, c2: down, c3: down }).events).toEqual([
      '100 skipped: their clients were down',
      'done at 20 ms',
    ]);
  });

  test('ends although operations take no time', () => {
    const instant: ClientSession['perform'] = (_request, done) =>
      done({ kind: 'ok', result: {}, invoke: 0, row: 0, tx: undefined });
    expect(run({ duration: 10e6 }, { c1: instant }).events).toEqual(['done at 10 ms']);
  });

  test('reports its progress, and leaves no timer when it is cancelled', () => {
    const { queue, context, events } = setup();
    const running = runWorkload({ ...unbounded, rate: 1, warmup: 5e9, duration: 30e9 }, context, () =>
      events.push('done'),
    );
    while (queue.now() < 2e9) queue.step();
    expect(running.stage()).toBe('warm-up: 2 of 5 s');
    while (queue.now() < 8e9) queue.step();
    expect(running.stage()).toBe('3 of 30 s');
    running.cancel();
    while (queue.step());
    expect(queue.now()).toBeLessThan(9e9);
    expect(events).toEqual(['warmed up']);
  });
});
