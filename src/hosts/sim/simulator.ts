import { decodeMessage, type Envelope } from '../../node-api/envelope.js';
import { type ClockSkew, skewedTime } from '../../node-api/machine-faults.js';
import type { NodeProgram } from '../../node-api/program.js';
import { integerIn, keyedRandom } from '../../node-api/random.js';
import type { Host, HostListener } from '../host.js';
import { createNodeRuntime } from '../node-runtime.js';
import { createSimulatedDisk, type SimulatedDisk } from './disk.js';
import { createEventQueue } from './event-queue.js';

export interface SimulatorOptions {
  seed: number;
  /** The program that each node runs. */
  programs: Readonly<Record<string, NodeProgram<never>>>;
  /** Maximum time that a delivered message waits in a node's inbox before it is consumed, in ns. */
  inbox: number;
}

export interface Simulator extends Host {
  kind: 'sim';
  /** Advances virtual time until `done()` returns true or no actions are left. */
  run(done: () => boolean): void;
}

/** After `kill soon`, a node makes at most this many more context calls and runs for at most this many more ns. */
const MAX_CALLS_BEFORE_CRASH = 4;
const MAX_CRASH_DELAY = 2_000_000;

/**
 * Runs nodes in this process, in virtual time. It is deterministic: the same seed and programs produce the same listener
 * calls. A node does not consume a message on delivery: each waits in a FIFO inbox for a random time.
 */
export function createSimulator(options: SimulatorOptions, listener: HostListener): Simulator {
  const queue = createEventQueue();
  const running = new Map<string, SimulatedNode>();
  const machines = new Map<string, Machine>();

  function machineOf(node: string): Machine {
    let machine = machines.get(node);
    if (machine === undefined) {
      const disk = createSimulatedDisk(node, options.seed, queue, (incarnation, kind, fields) =>
        listener.disk?.(node, incarnation, kind, fields),
      );
      machine = { disk, skew: undefined, skewedAt: 0 };
      machines.set(node, machine);
    }
    return machine;
  }

  function start(node: string, incarnation: number): void {
    const machine = machineOf(node);
    const lag = keyedRandom(options.seed, 'inbox lag', `${node}.${incarnation}`);
    const alive = () => running.get(node) === instance;
    /** Guards each context call that has an effect, so that `kill soon` can crash the node between any two. */
    const allowCall = (): boolean => {
      if (!alive()) return false;
      if (instance.callsLeft === undefined || instance.callsLeft-- > 0) return true;
      crash(node, instance);
      return false;
    };
    /** Runs program code unless the incarnation has ended. If the node is paused, defers it until the node resumes. */
    const runCallback = (action: () => void): void => {
      if (!alive()) return;
      if (instance.paused) return void instance.deferred.push(action);
      try {
        action();
      } catch (error) {
        if (!alive()) return;
        running.delete(node);
        machine.disk.close();
        const stderrTail = error instanceof Error ? error.message : String(error);
        listener.exited(node, incarnation, { code: 1, signal: null, planned: false, stderrTail });
      }
    };
    const runtime = createNodeRuntime(node, options.programs[node]!, {
      publish: (to, body, seq, seen) =>
        allowCall() && listener.published(node, incarnation, to, { src: node, dest: to, body }, { seq, seen }),
      report: (event, seq, seen) => allowCall() && listener.reported(node, incarnation, event, { seq, seen }),
      setTimer(ms, action) {
        const wait = Math.round((ms * 1e6) / (1 + (machine.skew?.drift ?? 0)));
        return queue.schedule(queue.now() + wait, () => runCallback(action));
      },
      now: () => (machine.skew === undefined ? queue.now() : skewedTime(queue.now(), machine.skewedAt, machine.skew)),
      disk: machine.disk.open(incarnation, allowCall, runCallback),
    });
    const instance: SimulatedNode = {
      incarnation,
      paused: false,
      callsLeft: undefined,
      deferred: [],
      busyUntil: 0,
      runCallback,
      consume(delivery, payload) {
        const wait = integerIn(lag(delivery), 0, options.inbox);
        instance.busyUntil = Math.max(instance.busyUntil, queue.now() + wait);
        queue.schedule(instance.busyUntil, () => runCallback(() => runtime.consume(delivery, decodeMessage(payload))));
      },
    };
    running.set(node, instance);
    queue.schedule(queue.now(), () => alive() && listener.started(node, incarnation));
  }

  /** Ends an incarnation with a simulated power failure. */
  function crash(node: string, instance: SimulatedNode): void {
    if (running.get(node) !== instance) return;
    running.delete(node);
    machineOf(node).disk.crash();
    const status = { code: null, signal: 'SIGKILL', planned: true };
    queue.schedule(queue.now(), () => listener.exited(node, instance.incarnation, status));
  }

  /** Crashes the node after a small random number of context calls, or after MAX_CRASH_DELAY at the latest. */
  function crashSoon(node: string, instance: SimulatedNode): void {
    const calls = integerIn(keyedRandom(options.seed, 'fall', node)(instance.incarnation), 0, MAX_CALLS_BEFORE_CRASH);
    if (calls === 0 || instance.paused) return crash(node, instance);
    instance.callsLeft ??= calls;
    queue.schedule(queue.now() + MAX_CRASH_DELAY, () => crash(node, instance));
  }

  return {
    kind: 'sim',
    now: queue.now,
    schedule: queue.schedule,
    start,
    end(node, incarnation, how) {
      const instance = running.get(node);
      if (instance?.incarnation !== incarnation) return;
      if (how === 'kill') return crash(node, instance);
      if (how === 'kill soon') return crashSoon(node, instance);
      running.delete(node);
      machineOf(node).disk.close();
      const status = { code: null, signal: 'SIGTERM', planned: true };
      queue.schedule(queue.now(), () => listener.exited(node, incarnation, status));
    },
    pause(node, incarnation, paused) {
      const instance = running.get(node);
      if (instance?.incarnation !== incarnation) return;
      instance.paused = paused;
      if (!paused) for (const action of instance.deferred.splice(0)) instance.runCallback(action);
    },
    setClock: (node, skew) => void Object.assign(machineOf(node), { skew, skewedAt: queue.now() }),
    setDisk: (node, faults) => void Object.assign(machineOf(node).disk.faults, faults),
    deliver(node, incarnation, delivery, payload) {
      const instance = running.get(node);
      if (instance?.incarnation === incarnation) instance.consume(delivery, payload);
    },
    run(done) {
      while (!done() && queue.step());
    },
  };
}

/** The state of a node's machine, which persists across incarnations. */
interface Machine {
  disk: SimulatedDisk;
  skew: ClockSkew | undefined;
  skewedAt: number;
}

interface SimulatedNode {
  incarnation: number;
  paused: boolean;
  /** Context calls left before a pending crash. Undefined if no crash is pending. */
  callsLeft: number | undefined;
  /** Callbacks deferred while the node is paused. */
  deferred: (() => void)[];
  runCallback(action: () => void): void;
  /** The time at which the latest delivery will be consumed. */
  busyUntil: number;
  consume(delivery: number, payload: Uint8Array | Envelope): void;
}
