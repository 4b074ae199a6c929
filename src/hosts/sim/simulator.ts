import { constants } from 'node:os';
import type { ExitStatus, Host, HostListener } from '../host.js';
import type { NodeProgram } from '../node-api/program.js';
import { keyedRandom } from '../node-api/random.js';
import type { LinkStalls } from '../node-api/stalls.js';
import { startBuiltInNode } from './built-in-node.js';
import { createSimulatedClock, type SimulatedClock } from './clock.js';
import { createSimulatedDisk, type SimulatedDisk } from './disk.js';
import { createEventQueue } from './event-queue.js';
import type { IncarnationContext, LaunchedProgram, MachineNetwork, SimulatedCode } from './incarnation.js';
import { createNodeScheduler, type NodeScheduler } from './node-scheduler.js';

export interface SimulatorOptions {
  seed: number;
  /** What each node or client process runs: a built-in program, or the user's command. */
  programs: Readonly<Record<string, NodeProgram<never> | LaunchedProgram>>;
  /** Maximum time that a delivered message waits in a node's inbox before it is consumed, in ns. */
  inbox: number;
  /** Creates the machines' network. Only the users' programs can have sockets, so by default there is none. */
  connect?: ((ports: NetworkPorts) => MachineNetwork) | undefined;
  /** Where goroutines stall. By default they do not. */
  stalls?: LinkStalls;
  /** Called whenever a node asks to be woken after `delay` ns. A link reports only the earliest timer of its program. */
  onTimer?: ((delay: number) => void) | undefined;
  /** Called before the simulator waits for a user's program. `isStartup` marks the first step of a native one, which may be long. */
  onStep?: IncarnationContext['onStep'];
  /** Whether a crash may lose unsynced writes. By default it may. */
  powerLoss?: boolean;
  /**
   * Whether the end of a process leaves unsynced writes in the cache, where a later power loss finds them. The next
   * incarnation may then write to the same pages, so the cache is modelled in whole pages.
   */
  keepsCache?: boolean;
  /** See SimulatedClock. */
  epoch?: number | undefined;
}

export interface NetworkPorts extends Pick<Host, 'now' | 'schedule'> {
  /** Returns undefined once the simulator is closed. */
  listener(): HostListener | undefined;
}

export interface Simulator extends Host {
  kind: 'sim';
  readonly network: MachineNetwork;
  machineOf(node: string): Readonly<Machine>;
  /** `program` is for a machine that `programs` does not list. */
  start(node: string, incarnation: number, program?: LaunchedProgram): void;
  replaceListener(listener: HostListener): void;
  /** Crashes a machine's program, if it has one, without notifying the listener. A power loss drops unsynced writes. */
  halt(node: string, losesPower: boolean, stream?: number): void;
  /** Advances virtual time until `done()` returns true or no actions are left. Throws NotSimulableError. */
  run(done: () => boolean): void;
  /** Ends the remaining incarnations without notifying the listener, so that their processes can be reused. */
  close(): void;
  /** Returns whether the run was aborted because a process did not finish a step. */
  hasHung(): boolean;
  /** The output of the incarnations that have ended and printed anything. */
  readonly output: readonly NodeOutput[];
}

/** What one incarnation of the user's program printed. Lines are stamped with virtual time where it is known. */
export interface NodeOutput {
  node: string;
  incarnation: number;
  text: string;
  /** Set for a log that covers all incarnations of a machine. It is relative to the run's folder. */
  file?: string;
}

/** How long a node that exits after a disk error takes to start again, in ns. Its disk may still be failing. */
const REBOOT_TIME = 100e6;

const NO_NETWORK: MachineNetwork = { detach() {}, pause() {}, flushTraffic() {} };

/**
 * Runs nodes in virtual time. It is deterministic: the same seed and programs produce the same listener calls. A node
 * does not consume a message on delivery: each waits in a FIFO inbox for a random time.
 */
export function createSimulator(options: SimulatorOptions, listener: HostListener): Simulator {
  const { seed, stalls = { longest: 0, listed: [] } } = options;
  const queue = createEventQueue();
  const running = new Map<string, SimulatedNode>();
  const machines = new Map<string, Machine>();
  const output: NodeOutput[] = [];
  let hasHung = false;
  let isHealed = false;
  let isClosed = false;
  /** Thrown by `run` rather than where it occurs, because that may be inside a call from the listener. */
  let failure: { error: unknown } | undefined;

  const ports = { now: queue.now, schedule: queue.schedule, listener: () => (isClosed ? undefined : listener) };
  const network = options.connect?.(ports) ?? NO_NETWORK;

  function machineOf(node: string): Machine {
    let machine = machines.get(node);
    if (machine === undefined) {
      const disk = createSimulatedDisk(
        node,
        seed,
        queue,
        (incarnation, kind, fields) => {
          const instance = running.get(node);
          if ((kind === 'failed' || kind === 'nospace') && instance !== undefined) instance.hasDiskError = true;
          if (!isClosed) listener.disk?.(node, incarnation, kind, fields);
        },
        (call) => {
          const instance = running.get(node);
          // The last stores to a memory map arrive after the incarnation's end, too late to trigger a fault.
          if (instance !== undefined) listener.diskCalled?.(node, call, instance.incarnation, instance.code.handling());
        },
        { keepsCache: options.keepsCache },
      );
      const clock = createSimulatedClock(queue, keyedRandom(seed, 'uptime', node)(0), options.epoch);
      machine = { disk, clock, bootedAt: 0 };
      machines.set(node, machine);
    }
    return machine;
  }

  function start(node: string, incarnation: number, program = options.programs[node]!): void {
    const { disk, clock, bootedAt } = machineOf(node);
    const isAlive = () => running.get(node) === instance;
    const scheduler = createNodeScheduler(queue, {
      node,
      incarnation,
      seed,
      inbox: options.inbox,
      code: () => instance.code,
      isAlive,
      crash: () => crash(node, instance),
    });
    const { allowCall, runCallback } = scheduler;
    const context: IncarnationContext = {
      node,
      incarnation,
      seed,
      clock,
      disk,
      network,
      stalls,
      onStep: options.onStep,
      isHealed: () => isHealed,
      stalled: (stall) => listener.stalled?.(node, incarnation, stall),
      printed: (text) => isAlive() && listener.printed?.(node, incarnation, text),
      now: queue.now,
      after(delay, action) {
        options.onTimer?.(delay);
        return scheduler.after(delay, action);
      },
      allowCall,
      runCallback,
      publish: (to, payload, order) => allowCall() && listener.published(node, incarnation, to, payload, order),
      report: (payload, order) => allowCall() && listener.reported(node, incarnation, payload, order),
      exit: (status) => exit(node, instance, status),
      misbehaved: (why) => listener.misbehaved?.(node, incarnation, why),
      hang(why) {
        hasHung = true;
        listener.broken(`${node} ${why}`);
      },
      fail: (error) => void (failure ??= { error }),
      saveOutput: (text) => void output.push({ node, incarnation, text }),
    };
    const instance: SimulatedNode = {
      incarnation,
      code:
        typeof program === 'function'
          ? startBuiltInNode(program, context)
          : program.start(context, Math.max(0, bootedAt - queue.now())),
      scheduler,
      hasDiskError: false,
    };
    running.set(node, instance);
    machineOf(node).latestCode = instance.code;
    queue.schedule(bootedAt, () => isAlive() && listener.started(node, incarnation));
  }

  /** Ends an incarnation. Returns false if it has already ended. */
  function remove(node: string, instance: SimulatedNode, losesPower = false): boolean {
    if (running.get(node) !== instance) return false;
    running.delete(node);
    instance.code.end?.();
    network.detach(node, losesPower);
    return true;
  }

  /** Ends an incarnation whose code has exited on its own. After a disk error, a deliberate exit counts as a crash. */
  function exit(node: string, instance: SimulatedNode, status: ExitStatus): void {
    if (!remove(node, instance)) return;
    // The cause may be a split that has not been recorded yet.
    network.flushTraffic();
    const machine = machineOf(node);
    if (!instance.hasDiskError || isSegmentationFault(status)) {
      machine.disk.end('none', 'exit');
      return listener.exited(node, instance.incarnation, status);
    }
    if (options.keepsCache) machine.disk.end('none', 'exit');
    else machine.disk.end(options.powerLoss === false ? 'none' : 'anything');
    machine.bootedAt = queue.now() + REBOOT_TIME;
    listener.exited(node, instance.incarnation, { ...status, afterDiskError: true });
  }

  /** Ends an incarnation without warning. */
  function crash(node: string, instance: SimulatedNode): void {
    const losesPower = instance.losesPower ?? options.powerLoss !== false;
    if (!remove(node, instance, losesPower)) return;
    machineOf(node).disk.end(losesPower ? 'anything' : instance.losesPower === false ? 'none yet' : 'none');
    const status = { code: null, signal: 'SIGKILL', planned: true };
    queue.schedule(queue.now(), () => listener.exited(node, instance.incarnation, status));
  }

  return {
    kind: 'sim',
    network,
    now: queue.now,
    schedule: queue.schedule,
    listTimers: (only) =>
      [...running].flatMap(([node, { scheduler }]) => ((only ?? node) === node ? scheduler.listTimers() : [])),
    countSteps: queue.countScheduled,
    start,
    machineOf,
    replaceListener: (next) => void (listener = next),
    halt(node, losesPower, stream) {
      const instance = running.get(node);
      if (instance !== undefined) remove(node, instance, losesPower);
      else network.detach(node, losesPower);
      machineOf(node).disk.end(losesPower ? 'data' : 'none', 'crash', stream);
    },
    end(node, incarnation, how, losesPower) {
      const instance = running.get(node);
      if (instance?.incarnation !== incarnation) return;
      instance.losesPower ??= losesPower;
      if (how === 'kill') return crash(node, instance);
      if (how === 'kill soon') return instance.scheduler.crashSoon();
      // Its own reply has ended the run, and its exit comes next.
      if (instance.code.isFailing?.()) return;
      remove(node, instance);
      machineOf(node).disk.end('none', 'exit');
      const status = { code: null, signal: 'SIGTERM', planned: true };
      queue.schedule(queue.now(), () => listener.exited(node, incarnation, status));
    },
    pause(node, incarnation, paused) {
      const instance = running.get(node);
      if (instance?.incarnation !== incarnation) return;
      instance.scheduler.setPaused(paused);
      network.pause(node, paused);
      if (!paused) instance.scheduler.runDeferred();
    },
    explainMissingReply: (node) => machineOf(node).latestCode?.explainMissingReply?.(),
    flushTraffic: network.flushTraffic,
    endStalls: () => void (isHealed = true),
    setClock: (node, skew) => machineOf(node).clock.setSkew(skew),
    setDisk: (node, faults) => void Object.assign(machineOf(node).disk.faults, faults),
    deliver(node, incarnation, delivery, payload) {
      const instance = running.get(node);
      if (instance?.incarnation === incarnation) instance.scheduler.deliver(delivery, payload);
    },
    run(done) {
      while (failure === undefined && !done() && queue.step());
      if (failure !== undefined) throw failure.error;
    },
    close() {
      isClosed = true;
      for (const [node, instance] of running) remove(node, instance);
    },
    hasHung: () => hasHung,
    output,
  };
}

/** The native link reports a signal as a shell does. Go catches this one, prints that line, and exits with 2. */
function isSegmentationFault({ code, signal, stderrTail = '' }: ExitStatus): boolean {
  const isCaughtByGo = code === 2 && stderrTail.includes('SIGSEGV: segmentation violation');
  return signal === 'SIGSEGV' || code === 128 + constants.signals.SIGSEGV || isCaughtByGo;
}

/** The state of a node's machine, which persists across incarnations. */
interface Machine {
  disk: SimulatedDisk;
  clock: SimulatedClock;
  /** The earliest time at which the next incarnation can begin. */
  bootedAt: number;
  /** The code of the latest incarnation, which may have ended. */
  latestCode?: SimulatedCode;
}

interface SimulatedNode {
  incarnation: number;
  code: SimulatedCode;
  scheduler: NodeScheduler;
  hasDiskError: boolean;
  /** Set once a fault has decided it. The crash may follow a few calls later. */
  losesPower?: boolean | undefined;
}
