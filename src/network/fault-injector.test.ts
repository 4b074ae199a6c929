import type { NodeAction, PlannedFault } from '../faults/fault.js';
import { FAULTS } from '../faults/registry.js';
import type { EventLine } from '../history/event.js';
import { createEventQueue } from '../hosts/sim/event-queue.js';
import { createFaultInjector } from './fault-injector.js';
import { createRoleTracker } from './roles.js';

const targets = { nodes: ['n1', 'n2', 'n3'], clients: ['c1'], roles: ['holder'] };

function planned(trigger: PlannedFault['trigger'], name: string, value: unknown, lasts?: number): PlannedFault {
  const options = FAULTS[name]!.resolve(value, {}, targets);
  return { number: 1, fault: name, options, trigger, ...(lasts !== undefined && { lasts }) };
}

/** Faults over time; `told` is what they record and do, with the time in ms. */
function setup(faults: PlannedFault[], seed = 1) {
  const queue = createEventQueue();
  const trace: string[] = [];
  const events: EventLine[] = [];
  const ms = () => `${Math.floor(queue.now() / 1e6)}ms`;
  const roles = createRoleTracker({ holder: { gained: 'enter', lost: 'leave' } });
  const injector = createFaultInjector(faults, seed, {
    now: queue.now,
    schedule: queue.schedule,
    record(row) {
      events.push(row);
      trace.push(`${ms()} ${row.k} ${row.fault}`);
    },
    targets,
    roles,
    onFaultEnd() {},
    apply: (action: NodeAction, immediately) =>
      trace.push(`${ms()} ${action.do} ${'node' in action ? action.node : ''}${immediately ? ' exactly' : ''}`),
  });
  /** As the relay does it. */
  const report = (node: string, kind: string) => {
    roles.beforeEvent(node, kind);
    injector.onReport(node, kind);
    roles.afterEvent(node, kind);
  };
  const at = (time: number, action: () => void) => queue.schedule(time * 1e6, action);
  const run = () => {
    while (queue.step());
  };
  return { disturbances: injector, told: trace, rows: events, roles, report, at, run };
}

test('a fault begins exactly at the nth event of a node, and only there', () => {
  const {
    report,
    run,
    told: trace,
  } = setup([planned({ when: { event: 'enter', node: 'n2', nth: 2 } }, 'crash', 'n3', 5e6)]);
  report('n2', 'enter');
  report('n1', 'enter');
  report('n2', 'leave');
  expect(trace).toEqual([]);
  report('n2', 'enter');
  report('n2', 'enter');
  run();
  expect(trace).toEqual(['0ms begin 1', '0ms kill n3 exactly', '5ms end 1', '5ms start n3']);
});

test('a step begins a fault and another ends it; one that still waits for the bearer of its role is missed', () => {
  const [, ...faults] = ['', 'n1', 'holder'].map((node, i) => ({
    ...planned({ step: true }, 'crash', node === '' ? 'n1' : node),
    number: i,
  }));
  const { disturbances: injector, run, told: trace } = setup(faults);
  injector.start();
  expect(trace).toEqual([]);
  injector.step('begin', 1);
  injector.step('begin', 2);
  injector.step('end', 1);
  injector.step('end', 2);
  run();
  expect(trace).toEqual(['0ms begin 1', '0ms kill n1', '0ms end 1', '0ms start n1', '0ms missed 2']);
});

test('without a node and a number, every such event begins it, unless it lasts still', () => {
  const { report, at, run, told: trace } = setup([planned({ when: { event: 'enter' } }, 'pause', 'n1', 5e6)]);
  at(1, () => report('n1', 'enter'));
  at(2, () => report('n2', 'enter'));
  at(9, () => report('n3', 'enter'));
  run();
  expect(trace.filter((line) => line.includes('begin'))).toEqual(['1ms begin 1', '9ms begin 1']);
});

test.each([
  ['names no message', {}, []],
  ['names their message', { message: 'transfer_ok' }, ['c1']],
  ['names a client', { to: 'c1' }, ['c1']],
  ['names another message', { message: 'GRANT' }, []],
])('a fault of messages strikes those of clients only where it %s', (_, when, affected) => {
  const { disturbances: injector } = setup([planned({ when }, 'loss', 1)]);
  const reply = { from: 'n1', type: 'transfer_ok', nth: 1 };
  const lost = ['c1', 'harness'].filter((to) => injector.onSend({ ...reply, to }).some(({ drop }) => drop));
  expect(lost).toEqual(affected);
});

describe('roles', () => {
  test('the bearer is whoever came to it last and bears it still', () => {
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

  test('a fault at a role names the node in its row', () => {
    const {
      disturbances: injector,
      report,
      at,
      run,
      rows: events,
      told: trace,
    } = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    injector.start();
    at(1, () => report('n2', 'enter'));
    run();
    expect(trace).toEqual(['5ms begin 1', '5ms kill n2']);
    expect(JSON.parse(String(events[0]!.body))).toEqual({ name: 'crash', options: { nodes: ['n2'] } });
  });

  test('where nobody bears it at that time, the fault waits', () => {
    const { disturbances: injector, report, at, run, told: trace } = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    injector.start();
    at(7, () => report('n3', 'enter'));
    run();
    expect(trace).toEqual(['7ms begin 1', '7ms kill n3 exactly']);
  });

  test('a fault that has waited in vain, or whose event found nobody, is recorded as missed', () => {
    const waits = setup([planned({ at: 5e6 }, 'crash', 'holder')]);
    waits.disturbances.start();
    waits.at(9, () => waits.disturbances.heal());
    waits.run();
    const event = setup([planned({ when: { event: 'leave' } }, 'crash', 'holder')]);
    event.report('n1', 'leave');
    expect([waits.told, event.told]).toEqual([['9ms missed 1'], ['0ms missed 1']]);
  });

  test('who gives a role up bears it until that was acted on', () => {
    const { report, told: trace } = setup([planned({ when: { event: 'leave' } }, 'crash', 'holder')]);
    report('n1', 'enter');
    report('n1', 'leave');
    expect(trace).toEqual(['0ms begin 1', '0ms kill n1 exactly']);
  });
});

describe('faults at random', () => {
  const given = {
    every: { uniform: ['1ms', '9ms'] },
    of: { crash: 1, partition: 2 },
    for: { uniform: ['1ms', '20ms'] },
  };
  const runWithSeed = (seed: number) => {
    const fixture = setup([planned({ at: 0 }, 'random', given)], seed);
    fixture.disturbances.start();
    fixture.at(200, () => fixture.disturbances.heal());
    fixture.run();
    return fixture;
  };

  test('are recorded like any other, each with a number and what a scenario would say', () => {
    const { rows: events } = runWithSeed(3);
    const begun = events.filter(({ k }) => k === 'begin');
    const ended = events.filter(({ k }) => k === 'end');
    expect(begun.map(({ fault }) => fault)).toEqual(begun.map((_, n) => n + 1));
    expect(ended.map(({ fault }) => fault!).sort((a, b) => a - b)).toEqual(begun.map(({ fault }) => fault));
    expect(begun.length).toBeGreaterThan(20);
    const [first, ...spawned] = begun.map(({ body }) => JSON.parse(String(body)));
    expect(first.name).toBe('random');
    for (const { name, entry } of spawned) expect(Object.keys(entry)).toEqual([name]);
  });

  test('follow from the seed', () => {
    expect(runWithSeed(3).rows).toEqual(runWithSeed(3).rows);
    expect(runWithSeed(3).rows).not.toEqual(runWithSeed(4).rows);
  });

  test('end when all faults heal', () => {
    const { told: trace } = runWithSeed(5);
    expect(trace.filter((line) => Number.parseInt(line, 10) > 200)).toEqual([]);
  });
});
