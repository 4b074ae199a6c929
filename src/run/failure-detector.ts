import type { Timer } from '../node-api/program.js';

/**
 * Finds nodes that have gone silent, such as one whose handler threw where its client library swallows that: its process
 * lives, and hears nothing any more. A node that was asked something and has said nothing for `timeout` is asked for a
 * sign of life, which it owes whatever else it waits for. It is found silent when it has given none for `patience`, not
 * counting any time at which a fault can be the reason.
 */
export interface FailureDetector {
  /** A client's request has been delivered to it. */
  requestDelivered(node: string): void;
  /** It said something, whatever it was. */
  heardFrom(node: string): void;
  /** Its process has ended by itself. What comes of that for the others shows in what they are about, and in one operation more. */
  died(node: string): void;
  /** Whether it was asked for a sign of life, and has given none. */
  isSuspected(node: string): boolean;
  /** Whether it has been found silent, and is. */
  isSilent(node: string): boolean;
  /** A sentence about all that were found silent, in the order in which they were; undefined: there was none. */
  describe(): string | undefined;
}

export interface FailureDetectorPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** ns. */
  timeout: number;
  gracePeriod: number;
  /** Asks it for a sign of life. */
  ping(node: string): void;
  /** Whether nothing that the scenario does to it, or to others, can keep it from answering now. */
  isUndisturbed(node: string): boolean;
  isAlive(node: string): boolean;
  /** `since`: when it said its last word, in ns. */
  onSilent(node: string, since: number): void;
}

/** Looks at a node during its patience. A machine that was asleep for an hour counts as one look. */
const CHECKS = 20;

/** How many are named besides the first. */
const MAX_NAMED = 4;

export function createFailureDetector(ports: FailureDetectorPorts): FailureDetector {
  const { now, schedule, timeout, gracePeriod } = ports;
  const lastHeard = new Map<string, number>();
  /** Those who were asked something and have said nothing since. */
  const waits = new Map<string, Wait>();
  const silent = new Map<string, number>();

  function suspect(node: string, wait: Wait): void {
    wait.checks = 0;
    ports.ping(node);
    scheduleCheck(node, wait);
  }

  function scheduleCheck(node: string, wait: Wait): void {
    wait.timer = schedule(now() + gracePeriod / CHECKS, () => {
      // There is nothing to wait for where the process is gone, and no fault has taken it.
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
      if (waits.has(node)) return;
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
      waits.set(node, { timer: schedule(now() + 2 * timeout, () => declareSilent(node)), checks: CHECKS });
    },
    isSuspected: (node) => waits.get(node)?.checks !== undefined,
    isSilent: (node) => waits.get(node)?.checks === CHECKS,
    describe() {
      const [first, ...others] = [...silent.keys()];
      if (first === undefined) return undefined;
      const named = others.slice(0, MAX_NAMED);
      const more = others.length > MAX_NAMED ? ` and ${others.length - MAX_NAMED} more` : '';
      const rest = named.length === 0 ? '' : `; nor ${others.length === 1 ? 'has' : 'have'} ${named.join(', ')}${more}`;
      return `${first} ${formatSilentSince(silent.get(first)!)}${rest}`;
    },
  };
}

interface Wait {
  timer: Timer;
  /** How often it was looked at since it was asked for a sign of life; undefined: it was not yet. */
  checks: number | undefined;
}

/** The rest of a sentence about a node. */
export function formatSilentSince(ns: number): string {
  return `has not answered since ${(ns / 1e9).toFixed(3)} s`;
}
