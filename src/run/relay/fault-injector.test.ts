import type { EventLine } from '../../history/event.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { NodeAction, PlannedFault } from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import { createFaultInjector } from './fault-injector.js';
import { createRoleTracker } from './roles.js';

const targets = { nodes: ['n1', 'n2', 'n3'], clients: ['c1'], roles: ['holder', 'sender', 'receiver'] };

function planned(trigger: PlannedFault['trigger'], name: string, value: unknown, lasts?: number): PlannedFault {
  const options = FAULTS[name]!.resolve(value, {}, targets);
  return { number: 1, fault: name, options, trigger, ...(lasts !== undefined && { lasts }) };
}

/** Creates an injector in virtual time. `trace` lists its events and actions, with times in ms. */
function setup(faults: PlannedFault[], seed = 1) {
  const queue = createEventQueue();
  const trace: string[] = [];
  const events: EventLine[] = [];
  const ms = () => `${Math.floor(queue.now() / 1e6)}ms`;
  const roles = createRoleTracker({ holder: { gained: 'enter', lost: 'leave' } }, targets.nodes);
  const injector = createFaultInjector(faults, seed, {
    now: queue.now,
    schedule: queue.schedule,
    record(event) {
      events.push(event);
      trace.push(`${ms()} ${event.k} ${event.fault}`);
    },
    targets,
    roles,
    onFaultEnd() {},
    apply: (action: NodeAction, immediately) =>
      trace.push(`${ms()} ${action.do} ${'node' in action ? action.node : ''}${immediately ? ' immediately' : ''}`),
  });
  /** Makes the same calls as the relay. */
  const report = (node: string, kind: string) => {
    roles.beforeEvent(node, kind);
    injector.onReport(node, kind);
    roles.afterEvent(node, kind);
  };
  const at = (time: number, action: () => void) => queue.schedule(time * 1e6, action);
  const run = () => {
    while (queue.step());
  };
  return { injector, trace, events, roles, report, at, run };
}

test("an event trigger fires only on the named node's nth event", () => {
  const { report, run, trace } = setup([planned({ when: { event: 'enter', node: 'n2', nth: 2 } }, 'crash', 'n3', 5e6)]);
  report('n2', 'enter');
  report('n1', 'enter');
  report('n2', 'leave');
  expect(trace).toEqual([]);
  report('n2', 'enter');
  report('n2', 'enter');
  run();
  expect(trace).toEqual(['0ms begin 1', '0ms kill n3 immediately', '5ms end 1', '5ms start n3']);
});

test('steps begin and end a fault, and one that never found its role holder is recorded as missed', () => {
  const [, ...faults] = ['', 'n1', 'holder'].map((node, i) => ({
    ...planned({ step: true }, 'crash', node === '' ? 'n1' : node),
    number: i,
  }));
  const { injector, run, trace } = setup(faults);
  injector.start();
  expect(trace).toEqual([]);
  injector.step('begin', 1);
  injector.step('begin', 2);
  injector.step('end', 1);
  injector.step('end', 2);
  run();
  expect(trace).toEqual(['0ms begin 1', '0ms kill n1', '0ms end 1', '0ms start n1', '0ms missed 2']);
});

test('without a node or nth, every matching event fires the fault unless it is still active', () => {
  const { report, at, run, trace } = setup([planned({ when: { event: 'enter' } }, 'pause', 'n1', 5e6)]);
  at(1, () => report('n1', 'enter'));
  at(2, () => report('n2', 'enter'));
  at(9, () => report('n3', 'enter'));
  run();
  expect(trace.filter((line) => line.includes('begin'))).toEqual(['1ms begin 1', '9ms begin 1']);
});

test.each([
  ['spares a client if it names no message', {}, []],
  ["affects a client if it names the client's message", { message: 'transfer_ok' }, ['c1']],
  ['affects a client if it names the client', { to: 'c1' }, ['c1']],
  ['spares a client if it names another message', { message: 'GRANT' }, []],
])('a message fault %s', (_, when, affected) => {
  const { injector } = setup([planned({ when }, 'loss', 1)]);
  const reply = { from: 'n1', type: 'transfer_ok', nth: 1 };
  const lost = ['c1', 'harness'].filter((to) => injector.onSend({ ...reply, to }).some(({ drop }) => drop));
  expect(lost).toEqual(affected);
});

describe('roles', () => {
  test('the holder is the node that gained the role most recently and still has it', () => {
    const { roles, report } = setup([]);
    const holders = [roles.holder('holder')];
    for (const [node, kind] of [
      ['n1', 'enter'],
      ['n2', 'enter'],
      ['n2', 'leave'],
      ['n1', 'other'],
    ] as const) {
      report(node, kind);
      holders.push(roles.holder('holder'));
    }
    roles.nodeStopped('n1');
    expect([...holders, roles.holder('holder')]).toEqual([undefined, 'n1', 'n2', 'n1', 'n1', undefined]);
  });

  test("a fault on a role records the holder's name", () => {
    const { injector, report, at, run, events, trace } = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    injector.start();
    at(1, () => report('n2', 'enter'));
    run();
    expect(trace).toEqual(['5ms begin 1', '5ms kill n2']);
    expect(JSON.parse(String(events[0]!.body))).toEqual({ name: 'crash', options: { nodes: ['n2'] } });
  });

  test('a timed fault waits until its role has a holder', () => {
    const { injector, report, at, run, trace } = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    injector.start();
    at(7, () => report('n3', 'enter'));
    run();
    expect(trace).toEqual(['7ms begin 1', '7ms kill n3 immediately']);
  });

  test('a fault is recorded as missed if its role has no holder before healing or at its trigger event', () => {
    const waits = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    waits.injector.start();
    waits.at(9, () => waits.injector.heal());
    waits.run();
    const event = setup([planned({ when: { event: 'leave' } }, 'crash', 'holder')]);
    event.report('n1', 'leave');
    expect([waits.trace, event.trace]).toEqual([['9ms missed 1'], ['0ms missed 1']]);
  });

  test('the event that gives up a role can still trigger a fault on its holder', () => {
    const { report, trace } = setup([planned({ when: { event: 'leave' } }, 'crash', 'holder')]);
    report('n1', 'enter');
    report('n1', 'leave');
    expect(trace).toEqual(['0ms begin 1', '0ms kill n1 immediately']);
  });
});

describe('random faults', () => {
  const given = {
    every: { uniform: ['1ms', '9ms'] },
    of: { crash: 1, partition: 2 },
    for: { uniform: ['1ms', '20ms'] },
  };
  const runWithSeed = (seed: number) => {
    const fixture = setup([planned({ at: 0 }, 'random', given)], seed);
    fixture.injector.start();
    fixture.at(200, () => fixture.injector.heal());
    fixture.run();
    return fixture;
  };

  test('are recorded like other faults, each with a number and a scenario entry', () => {
    const { events } = runWithSeed(3);
    const begun = events.filter(({ k }) => k === 'begin');
    const ended = events.filter(({ k }) => k === 'end');
    expect(begun.map(({ fault }) => fault)).toEqual(begun.map((_, n) => n + 1));
    expect(ended.map(({ fault }) => fault!).sort((a, b) => a - b)).toEqual(begun.map(({ fault }) => fault));
    expect(begun.length).toBeGreaterThan(20);
    const [first, ...spawned] = begun.map(({ body }) => JSON.parse(String(body)));
    expect(first.name).toBe('random');
    for (const { name, entry } of spawned) expect(Object.keys(entry)).toEqual([name]);
  });

  test('are determined by the seed', () => {
    expect(runWithSeed(3).events).toEqual(runWithSeed(3).events);
    expect(runWithSeed(3).events).not.toEqual(runWithSeed(4).events);
  });

  test('end when all faults heal', () => {
    const { trace } = runWithSeed(5);
    expect(trace.filter((line) => Number.parseInt(line, 10) > 200)).toEqual([]);
  });
});

const ping = { from: 'n1', to: 'n2', type: 'PING', nth: 1 };

test('"after" delays a fault, which still knows the ends of its trigger', () => {
  const fault = planned({ when: { message: 'PING', after: 3e6 } }, 'crash', ['receiver'], 5e6);
  const { injector, at, run, trace } = setup([fault]);
  injector.onSend(ping);
  at(1, () => injector.onSend({ ...ping, to: 'n3' }));
  run();
  expect(trace).toEqual(['3ms begin 1', '3ms kill n2 immediately', '8ms end 1', '8ms start n2']);
});

test('"since" ignores earlier matches, also in the count for "nth"', () => {
  const fault = planned({ when: { message: 'PING', since: 2e6, nth: 2 } }, 'crash', 'sender', 1e6);
  const { injector, at, run, trace } = setup([fault]);
  injector.start();
  for (const ms of [0, 1, 2, 3, 6]) at(ms, () => injector.onSend(ping));
  run();
  expect(trace).toEqual(['3ms begin 1', '3ms kill n1 immediately', '4ms end 1', '4ms start n1']);
});

test('"until" ends a fault at the event that begins it again, and "for" limits each turn', () => {
  const fault = { ...planned({ when: { event: 'tick' } }, 'pause', 'sender', 5e6), until: { event: 'tick' } };
  const { injector, at, run, trace } = setup([fault]);
  injector.onReport('n1', 'tick');
  at(3, () => injector.onReport('n2', 'tick'));
  run();
  expect(trace.filter((line) => /begin|end/.test(line))).toEqual([
    '0ms begin 1',
    '3ms end 1',
    '3ms begin 1',
    '8ms end 1',
  ]);
});

test('a delayed fault is missed if the faults heal first', () => {
  const { injector, run, trace } = setup([planned({ when: { message: 'PING', after: 3e6 } }, 'crash', 'sender', 5e6)]);
  injector.onSend(ping);
  injector.heal();
  run();
  expect(trace).toEqual(['0ms missed 1']);
});

test('a disk trigger counts the matching calls after the start', () => {
  const { injector, trace } = setup([planned({ when: { disk: 'rename', nth: 2 } }, 'crash', 'all but sender')]);
  injector.triggers.onDiskCall('n1', 'rename');
  injector.start();
  injector.triggers.onDiskCall('n1', 'rename');
  injector.triggers.onDiskCall('n1', 'sync');
  expect(trace).toEqual([]);
  injector.triggers.onDiskCall('n2', 'rename');
  expect(trace).toEqual(['0ms begin 1', '0ms kill n1 immediately', '0ms kill n3 immediately']);
});

test('"busiest" follows the hub of the recent messages', () => {
  const { roles } = setup([]);
  const heartbeats = (hub: string) => {
    for (let round = 0; round < 4; round++)
      for (const node of targets.nodes.filter((other) => other !== hub)) roles.onDelivery(hub, node);
    return roles.holder('busiest');
  };
  expect(['n2', 'n3'].map(heartbeats)).toEqual(['n2', 'n3']);
});

test('a fault with "stream" makes the random choices of that position', () => {
  const dropsOf = (position: Partial<PlannedFault>) => {
    const { injector } = setup([{ ...planned({ at: 0 }, 'loss', 0.5), ...position }]);
    injector.start();
    return Array.from({ length: 40 }, (_, nth) => injector.onSend({ ...ping, nth }).length);
  };
  expect(dropsOf({ stream: 7 })).toEqual(dropsOf({ number: 7 }));
  expect(dropsOf({ stream: 7 })).not.toEqual(dropsOf({}));
});

test.each([[undefined], [{ pause: 'n1' }]])(
  'forgetting an added fault with the entry %j spares the others',
  (entry) => {
    const { injector, trace } = setup([]);
    function begin(number: number, node: string): void {
      injector.addFault({ ...planned({ step: true }, 'pause', node), number, entry });
      injector.step('begin', number);
    }
    begin(1, 'n1');
    begin(2, 'n2');
    injector.step('end', 1);
    begin(3, 'n3');
    injector.step('end', 2);
    expect(trace).toContain('0ms resume n2');
  },
);

describe('a message is tested only against the faults that it can meet', () => {
  const TRIGGERS: Record<string, (i: number) => PlannedFault['trigger']> = {
    at: (i) => ({ at: i * 10e6 }),
    nth: (i) => ({ when: { message: ping.type, nth: i + 1 } }),
    since: (i) => ({ when: { message: ping.type, nth: 1, since: i * 10e6 } }),
    step: () => ({ step: true }),
    'another message': (i) => ({ when: { message: 'pong', from: `n${i}` } }),
    'an event': (i) => ({ when: { event: 'enter', node: `n${i}` } }),
  };

  /** Sends one message for each fault, and counts how often the injector looks at a trigger. */
  function measure(triggerOf: (i: number) => PlannedFault['trigger'], length: number) {
    let lookups = 0;
    const counting: ProxyHandler<PlannedFault['trigger']> = {
      has(target, key) {
        lookups++;
        return key in target;
      },
    };
    const faults = Array.from({ length }, (_, i) => ({
      ...planned(new Proxy(triggerOf(i), counting), 'loss', 1, 5e6),
      number: i + 1,
    }));
    const { injector, at, run } = setup(faults);
    injector.start();
    const hits: number[] = [];
    for (let i = 0; i < length; i++)
      at(i * 10 + 1, () => {
        injector.step('begin', 'step' in triggerOf(i) ? i + 1 : 0);
        hits.push(injector.onSend(ping).length);
        injector.triggers.onDelivery(ping, 1, i);
        injector.onReport('n1', 'leave');
      });
    run();
    return { lookups, hits };
  }

  test.each(Object.entries(TRIGGERS))('%s', (name, triggerOf) => {
    const small = measure(triggerOf, 30);
    const large = measure(triggerOf, 300);
    expect(large.lookups).toBeLessThanOrEqual(11 * small.lookups);
    expect(large.hits).toEqual(Array(300).fill(name.startsWith('an') ? 0 : 1));
  });
});

test('faults that share a count fire at their own matches, in the order of the scenario', () => {
  const faults = [3, 1, 3, 2, 5].map((nth, i) => ({
    ...planned({ when: { message: ping.type, nth } }, 'loss', 1),
    number: i + 1,
  }));
  const { injector, trace, at, run } = setup(faults);
  injector.start();
  for (let ms = 1; ms <= 6; ms++) at(ms, () => injector.onSend(ping));
  run();
  expect(trace).toEqual(['1ms strike 2', '2ms strike 4', '3ms strike 1', '3ms strike 3', '5ms strike 5']);
});
