import { createTestPlacement } from '../../../test/support/run/placement.js';
import type { OperationStep, ScenarioStep } from '../../scenario/scenario.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { ClientSession, OperationCompletion } from '../../system/clients/session.js';
import { runSteps } from './steps.js';

/** Runs steps in virtual time, where each operation takes 10 ns. Returns what started when. */
function timeline(steps: readonly ScenarioStep[]): string[] {
  const trace: string[] = [];
  const pending: { at: number; then: () => void }[] = [];
  let now = 0;
  const wait = (ns: number, then: () => void) => void pending.push({ at: now + ns, then });
  const session = (client: string): Pick<ClientSession, 'perform'> => ({
    perform({ name }, done) {
      trace.push(`${now} ${client} ${name}`);
      wait(10, () => done({} as OperationCompletion));
    },
  });
  const sessions = new Map(['c1', 'c2'].map((client) => [client, session(client)]));
  const operations = { read: {} as ClientOperation, pay: {} as ClientOperation };
  const toggleFault = (what: string, fault: number) => void trace.push(`${now} fault ${fault} ${what}s`);
  const ports = {
    now: () => now,
    meetsExpectation: () => true,
    recordRetry: () => {},
    sessions,
    operations,
    placement: createTestPlacement(),
    wait,
    untilSettled: () => {},
    probe: () => {},
    until: () => {},
    onStuck: () => {},
    toggleFault,
    awaitFaults: (then: () => void) => then(),
    onStepDone: () => {},
  };
  runSteps(steps, ports, () => trace.push(`${now} done`));
  while (pending.length > 0) {
    const next = pending.reduce((a, b) => (b.at < a.at ? b : a));
    pending.splice(pending.indexOf(next), 1);
    now = next.at;
    next.then();
  }
  return trace;
}

const step = (client: string, operation: string, after?: number): OperationStep => ({
  client,
  at: 'n1',
  operation,
  arguments: {},
  ...(after !== undefined && { after }),
  where: '1:1',
});

test('runs steps in order', () => {
  const steps = [step('c1', 'pay'), { wait: 5 }, step('c2', 'read')];
  expect(timeline(steps)).toEqual(['0 c1 pay', '15 c2 read', '25 done']);
});

test('begins and ends faults between steps', () => {
  const steps: ScenarioStep[] = [
    step('c1', 'pay'),
    { disturb: 'begin', fault: 2 },
    step('c1', 'read'),
    { disturb: 'end', fault: 2 },
  ];
  expect(timeline(steps)).toEqual(['0 c1 pay', '10 fault 2 begins', '10 c1 read', '20 fault 2 ends', '20 done']);
});

test('starts each "together" operation after its delay, or later if its client is busy', () => {
  const group = { together: [step('c1', 'pay'), step('c2', 'pay', 3), step('c1', 'read', 4), step('c1', 'pay', 12)] };
  expect(timeline([group, step('c2', 'read')])).toEqual([
    '0 c1 pay',
    '3 c2 pay',
    '10 c1 read',
    '20 c1 pay',
    '30 c2 read',
    '40 done',
  ]);
});

test('runs the "together" operations of one client in order', () => {
  const group = { together: [step('c1', 'pay'), step('c2', 'pay'), step('c1', 'read')] };
  expect(timeline([group])).toEqual(['0 c1 pay', '0 c2 pay', '10 c1 read', '20 done']);
});
