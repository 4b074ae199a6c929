import type { HostListener } from '../host.js';
import { decodeEvent, decodeMessage } from '../node-api/envelope.js';
import type { NodeProgram } from '../node-api/program.js';
import { createSimulator } from './simulator.js';

/** Starts and initializes one node. `trace` collects what the listener is notified of. */
function setup(program: NodeProgram<unknown>, seed = 1) {
  const trace: string[] = [];
  const listener: HostListener = {
    started: (_, incarnation) => host.deliver('n1', incarnation, 1, bytes({ type: 'init', msg_id: 0, ...init })),
    published: (_node, incarnation, to, payload) => {
      const { type } = decodeMessage(payload).body;
      if (type !== 'init_ok') trace.push(`${incarnation} sends ${type} to ${to}`);
    },
    reported: (_node, incarnation, payload) => {
      const { kind, ...fields } = decodeEvent(payload);
      trace.push(`${incarnation} reports ${[kind, ...Object.values(fields)].join(' ')}`);
      if (kind === 'mark') host.end('n1', incarnation, 'kill');
    },
    exited: (_, incarnation, { signal }) => trace.push(`${incarnation} ended by ${signal}`),
    disk: (_node, incarnation, kind, fields) =>
      trace.push(`${incarnation} disk ${kind} ${Object.values(fields).join(' ')}`),
    broken: (problem) => trace.push(problem),
  };
  const host = createSimulator({ seed, programs: { n1: program as NodeProgram<never> }, inbox: 0 }, listener);
  const init = { node_id: 'n1', node_ids: ['n1', 'n2'], config: {}, seed };
  const bytes = (body: object) => Buffer.from(JSON.stringify({ src: 'harness', dest: 'n1', body }));
  const run = () => host.run(() => false);
  host.start('n1', 1);
  return { host, trace, run };
}

describe('a crash triggered by a local event', () => {
  test('suppresses a message that is sent after the event', () => {
    const { trace, run } = setup((node) => {
      node.record('mark');
      node.send('n2', { type: 'act' });
      return {};
    });
    run();
    expect(trace).toEqual(['1 reports mark', '1 ended by SIGKILL']);
  });

  test('keeps a message that was sent before the event', () => {
    const { trace, run } = setup((node) => {
      node.send('n2', { type: 'act' });
      node.record('mark');
      throw new Error('thrown after the crash, so it must not be reported');
    });
    run();
    expect(trace).toEqual(['1 sends act to n2', '1 reports mark', '1 ended by SIGKILL']);
  });
});

test('"kill soon" can crash a node between any two context calls', () => {
  const callsMade = Array.from({ length: 40 }, (_, seed) => {
    const { host, trace, run } = setup((node) => {
      node.after(10, () => {
        for (let call = 1; call <= 9; call++) node.record('step', { call });
      });
      return {};
    }, seed);
    host.schedule(9_999_000, () => host.end('n1', 1, 'kill soon'));
    run();
    expect(trace[trace.length - 1]).toBe('1 ended by SIGKILL');
    return trace.filter((line) => line.includes('step')).length;
  });
  expect([...new Set(callsMade)].sort()).toEqual([0, 1, 2, 3]);
});

test('clock skew affects both the time that a node reads and its timers', () => {
  const { host, trace, run } = setup((node) => {
    node.after(100, () => node.now());
    return {};
  });
  host.setClock!('n1', { by: -30e6, drift: 0.25 });
  run();
  // On a clock that runs 25% fast, 100 ms pass in 80 ms. It reads 70 ms because it was set back by 30 ms.
  expect(trace).toEqual(['1 reports timer 1', '1 reports now 70000000']);
  expect(host.now()).toBe(80e6);
});

test('a timer that came due during a pause can still be canceled', () => {
  const { host, trace, run } = setup((node) => {
    node.after(5, () => later.cancel());
    const later = node.after(10, () => node.record('canceled'));
    node.after(15, () => node.record('kept'));
    return {};
  });
  host.schedule(1e6, () => host.pause('n1', 1, true));
  host.schedule(50e6, () => host.pause('n1', 1, false));
  run();
  expect(trace.filter((line) => /canceled|kept/.test(line))).toEqual(['1 reports kept']);
});

test('a paused node runs its due timers when it resumes', () => {
  const { host, trace, run } = setup((node) => {
    node.after(5, () => node.record('tick', { at: node.now() }));
    return {};
  });
  host.schedule(1e6, () => host.pause('n1', 1, true));
  host.schedule(50e6, () => host.pause('n1', 1, false));
  run();
  expect(trace).toEqual(['1 reports timer 1', '1 reports now 50000000', '1 reports tick 50000000']);
});
