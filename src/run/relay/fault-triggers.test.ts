import { createMachineRoute } from '../../features/simulators/network/routes.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { FaultCondition, MessageInfo } from '../../system/faults/fault.js';
import { createFaultDecider, type KeyedFault } from './fault-decisions.js';
import { createFaultTriggers } from './fault-triggers.js';

function setup(when: FaultCondition) {
  const plan: KeyedFault = { number: 1, key: '1', order: 0, fault: 'crash', options: {}, trigger: { when } };
  const fired: object[] = [];
  const triggers = createFaultTriggers([plan], {
    ...createEventQueue(),
    ...createFaultDecider(1, { nodes: ['n1', 'n2'], clients: [] }),
    isActive: () => false,
    begin: (_plan, participants) => fired.push(participants),
    crashesSender: () => false,
    missed: () => {},
  });
  triggers.start({ from: 0, to: Infinity });
  return { plan, triggers, fired };
}

const vote: MessageInfo = { from: 'n1', to: 'n2', type: 'vote', nth: 1 };

test('"arrived" matches the delivery, and not the send', () => {
  const { plan, triggers, fired } = setup({ message: 'vote', arrived: true });
  expect(triggers.matchMessage(plan, vote)).toBeUndefined();
  triggers.onDelivery({ ...vote, type: 'ping' }, 1, 1);
  triggers.onDelivery(vote, 1, 2);
  expect(fired).toEqual([{ sender: 'n1', receiver: 'n2' }]);
});

test('"handling" matches only the calls that this delivery causes in this incarnation', () => {
  const { triggers, fired } = setup({ disk: 'sync', handling: 'vote' });
  triggers.onDelivery(vote, 1, 2);
  triggers.onDelivery({ ...vote, type: 'append' }, 1, 3);
  triggers.onDiskCall('n2', 'sync', 1, 3);
  triggers.onDiskCall('n2', 'sync', 1, undefined);
  triggers.onDiskCall('n2', 'sync', 2, 2);
  expect(fired).toEqual([]);
  triggers.onDiskCall('n2', 'sync', 1, 2);
  expect(fired).toEqual([{ sender: 'n1', receiver: 'n2' }]);
});

test.each(['became leader', 'became \\w+ at term [3-9]$'])('%s matches a line once it is complete', (prints) => {
  const { triggers, fired } = setup({ prints, nth: 2 });
  triggers.onPrint('n1', 1, 'became leader at term 3\r\nidle\nbecame le');
  triggers.onPrint('n2', 1, 'ader at term 4\n');
  triggers.onPrint('n1', 1, 'ader at term 5');
  expect(fired).toEqual([]);
  triggers.onPrint('n1', 1, '\n');
  expect(fired).toEqual([{ sender: 'n1' }]);
});

test('only data ends a silence', () => {
  const { plan, triggers } = setup({ packet: 'data', silence: 100 });
  const matched: number[] = [];
  let time = 0;
  const route = createMachineRoute('n1', 'n2', {
    ...createEventQueue(),
    seed: 1,
    now: () => time,
    decide: (packet) => void (triggers.matchMessage(plan, packet) && matched.push(time)),
  });
  const data = { kind: 'data', bytes: new Uint8Array(1) } as const;
  for (time of [10, 90, 170, 280, 290, 400]) route.planArrivals(time === 280 ? { kind: 'credit', size: 1 } : data);
  expect(matched).toEqual([290, 400]);
});

test('a stall triggers a fault until the episode ends', () => {
  const { triggers, fired } = setup({ stall: true, node: 'n2' });
  triggers.onStall('n1');
  triggers.onStall('n2');
  triggers.stop();
  triggers.onStall('n2');
  expect(fired).toEqual([{ sender: 'n2' }]);
});
