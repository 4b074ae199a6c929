import type { Host, HostListener } from '../../../hosts/host.js';
import { createAdapterNodes } from './adapter-nodes.js';

test("the simulator starts and ends a client program, but no process for a member's adapter", () => {
  const simulator = {
    now: () => 0,
    schedule: (_time: number, action: () => void) => action(),
    start: jest.fn(),
    end: jest.fn(),
  };
  const listener = { started: jest.fn(), exited: jest.fn() };
  const nodes = createAdapterNodes(
    ['n1'],
    () => simulator as unknown as Host,
    listener as unknown as HostListener,
    () => {},
  );
  for (const name of ['n1', 'c1']) {
    nodes.start(name, 1);
    nodes.end(name, 1, 'kill');
  }
  expect(simulator.start.mock.calls).toEqual([['c1', 1]]);
  expect(simulator.end.mock.calls).toEqual([['c1', 1, 'kill']]);
  expect(listener.started.mock.calls).toEqual([['n1', 1]]);
  expect(listener.exited.mock.calls).toEqual([['n1', 1, expect.objectContaining({ planned: true })]]);
});
