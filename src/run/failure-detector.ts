import type { Timer } from '../hosts/node-api/program.js';

/**
 * Detects nodes that have gone silent. For example, a client library may swallow an exception from a handler, leaving a
 * live process that no longer receives messages.
 *
 * A node that publishes nothing for `timeout` after a request becomes suspected and is pinged. It must reply to a ping even
 * while it waits for other nodes. It is declared silent if it publishes nothing for another `gracePeriod`, not counting
 * time during which a fault could explain the silence.
 */
export interface FailureDetector {
  /** Call when a client's request is delivered to the node. */
  requestDelivered(node: string): void;
  /** Call when the node publishes anything. */
  heardFrom(node: string): void;
  /**
   * Call when the node exits unexpectedly. It is declared silent after two timeouts, so the effect on others is
   * recorded. If it was the last node, only the messages in flight are waited for.
   */
  died(node: string): void;
  /** Returns whether the node has been pinged and has published nothing since. */
  isSuspected(node: string): boolean;
  /** Returns whether the node has died or been declared silent, and has published nothing since. */
  isSilent(node: string): boolean;
  /** Describes the nodes that were declared silent, in that order. Returns undefined if there are none. */
  describe(): string | undefined;
}

export interface FailureDetectorPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** In ns, as is `gracePeriod`. */
  timeout: number;
  gracePeriod: number;
  /** Sends the node a message that it must reply to. */
  ping(node: string): void;
  /** A node that cannot be pinged is never suspected, because it may be waiting for others. The default is true. */
  canPing?(node: string): boolean;
  /** Returns true if no fault, on this node or elsewhere, could currently keep it from replying. */
  isUndisturbed(node: string): boolean;
  isAlive(node: string): boolean;
  /** See Supervisor.hasNodeLeft. */
  hasNodeLeft(): boolean;
  /** Returns when the last message in flight arrives. */
  latestDue(): number;
  /** `since` is the time of the node's last publication, in ns. */
  onSilent(node: string, since: number): void;
}

/**
 * The grace period is counted in checks, not elapsed time, so that suspending the machine for an hour costs one check.
 */
const CHECKS = 20;

/** How long a client process may take to report the last reply of the last node, in ns. */
const REPORT_GRACE = 200e6;

/** How many silent nodes `describe` names after the first. */
const MAX_NAMED = 4;

export function createFailureDetector(ports: FailureDetectorPorts): FailureDetector {
  const { now, schedule, timeout, gracePeriod } = ports;
  const lastHeard = new Map<string, number>();
  /** Nodes that have received a request and published nothing since. */
  const waits = new Map<string, Wait>();
  const silent = new Map<string, number>();

  function suspect(node: string, wait: Wait): void {
    wait.checks = 0;
    ports.ping(node);
    scheduleCheck(node, wait);
  }

  function scheduleCheck(node: string, wait: Wait): void {
    wait.timer = schedule(now() + gracePeriod / CHECKS, () => {
      // If the process is gone and no fault killed it, there is no point in waiting.
      if (ports.isUndisturbed(node)) wait.checks = ports.isAlive(node) ? wait.checks! + 1 : CHECKS;
      if (wait.checks! < CHECKS) scheduleCheck(node, wait);
      else declareSilent(node);
    });
  }

  function declareSilent(node: string): void {
    const since = lastHeard.get(node) ?? 0;
    silent.set(node, since);
    ports.onSilent(node, since);
  }

  return {
    requestDelivered(node) {
      if (waits.has(node) || ports.canPing?.(node) === false) return;
      const wait: Wait = { timer: schedule(now() + timeout, () => suspect(node, wait)), checks: undefined };
      waits.set(node, wait);
    },
    heardFrom(node) {
      lastHeard.set(node, now());
      waits.get(node)?.timer.cancel();
      waits.delete(node);
    },
    died(node) {
      const wait = waits.get(node);
      if (wait?.checks === CHECKS) return;
      wait?.timer.cancel();
      const effectsEnd = ports.hasNodeLeft() ? Infinity : Math.max(now(), ports.latestDue()) + REPORT_GRACE;
      waits.set(node, {
        timer: schedule(Math.min(now() + 2 * timeout, effectsEnd), () => declareSilent(node)),
        checks: CHECKS,
      });
    },
    isSuspected: (node) => waits.get(node)?.checks !== undefined,
    isSilent: (node) => waits.get(node)?.checks === CHECKS,
    describe() {
      const [first, ...others] = [...silent.keys()];
      if (first === undefined) return undefined;
      const named = others.slice(0, MAX_NAMED);
      const more = others.length > MAX_NAMED ? ` and ${others.length - MAX_NAMED} more` : '';
      const rest = named.length === 0 ? '' : `; also silent: ${named.join(', ')}${more}`;
      return `${first} ${formatSilentSince(silent.get(first)!)}${rest}`;
    },
  };
}

interface Wait {
  timer: Timer;
  /** Checks counted since the ping. Undefined before the ping. */
  checks: number | undefined;
}

/** Completes a sentence whose subject is the silent node. */
export function formatSilentSince(ns: number): string {
  return `has not responded since t=${(ns / 1e9).toFixed(3)} s`;
}
