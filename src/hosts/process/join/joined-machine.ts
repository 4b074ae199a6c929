import type { NatsClient } from '../../../nats/client.js';
import { joinSubjects } from '../../../nats/join-users.js';
import type { ExitStatus } from '../../host.js';
import type { NodeLauncher } from '../node-launcher.js';
import { openControlChannel } from './control-channel.js';
import { type MachineCommand, parseMachineReport } from './messages.js';

/** The harness's handle on a `touchstone join` process, which starts and signals one node on its behalf. */
export interface JoinedMachine extends NodeLauncher {
  /** Returns whether its heartbeats are late. */
  isOverdue(): boolean;
  /** Tells `join` that the run is over. */
  dismiss(): void;
}

export interface JoinedMachineOptions {
  run: string;
  node: string;
  machine: string;
  /** False on the user's broker, whose login must not be sent. The joining side has its own. */
  sendsCredentials: boolean;
  onReady(): void;
  onOverdueChange(): void;
  /** Called before the node's exit is reported, so that the exit is not taken for the node's fault. */
  onLost(problem: string): void;
}

const SILENCE_LIMIT_MS = 10_000;
const LOST_STATUS: ExitStatus = { code: null, signal: 'machine lost', planned: true };

export function connectJoinedMachine(client: NatsClient, options: JoinedMachineOptions): JoinedMachine {
  const { run, node, machine, sendsCredentials } = options;
  const { up, down } = joinSubjects(run, node);
  /** The exit callbacks of the incarnations that are running. */
  const running = new Map<number, (status: ExitStatus) => void>();
  let isLost = false;
  const channel = openControlChannel<MachineCommand>(client, {
    inbox: up,
    outbox: down,
    silenceLimitMs: SILENCE_LIMIT_MS,
    onOpen: options.onReady,
    onOverdueChange: options.onOverdueChange,
    onLost: lose,
    onMessage(data) {
      const report = parseMachineReport(data);
      if (report?.type === 'leave') lose('its join command was stopped');
      else if (report !== undefined) reportExit(report.incarnation, report.status);
    },
  });

  function reportExit(incarnation: number, status: ExitStatus): void {
    const onExit = running.get(incarnation);
    running.delete(incarnation);
    onExit?.(status);
  }

  function dismiss(): void {
    channel.send({ type: 'end', wasLost: isLost });
    channel.close();
  }

  function lose(why: string): void {
    isLost = true;
    dismiss();
    options.onLost(`lost the machine of ${node} (${machine}): ${why}`);
    for (const incarnation of [...running.keys()]) reportExit(incarnation, LOST_STATUS);
  }

  return {
    isRemote: true,
    isOverdue: channel.isOverdue,
    dismiss,
    start(incarnation, credentials, onExit) {
      running.set(incarnation, onExit);
      const login = sendsCredentials ? credentials : undefined;
      if (isLost) setImmediate(reportExit, incarnation, LOST_STATUS);
      else channel.send({ type: 'start', incarnation, login });
      return {
        pid: undefined,
        stop: () => channel.send({ type: 'stop', incarnation }),
        kill: () => channel.send({ type: 'kill', incarnation }),
        pause: (on) => channel.send({ type: 'pause', incarnation, on }),
        throttle: (on) => channel.send({ type: 'throttle', incarnation, on }),
      };
    },
  };
}
