import type { SocketAddress } from './packets.js';

/** The local address of a connection. `reuse` has its SO_REUSEADDR and SO_REUSEPORT, which only the link interprets. */
export interface PortHolder {
  at: SocketAddress;
  reuse: number;
}

/** A machine's connections in TIME_WAIT. The link knows those of the running program, and asks for the others. */
export interface TimeWaitTable {
  /** Call when an end closes before its peer. */
  add(holder: PortHolder): void;
  /** Call when an end is reset. */
  delete(holder: PortHolder): void;
  onProgramEnd(losesPower: boolean): void;
  /** Returns the holders that earlier programs have left on a port. */
  listInherited(port: number): PortHolder[];
}

const TIME_WAIT_LENGTH = 60e9;

export function createTimeWaitTable(now: () => number): TimeWaitTable {
  /** In the order of their ends. */
  const entries = new Map<PortHolder, { until: number; program: number }>();
  let program = 0;

  function dropExpired(): void {
    for (const [holder, { until }] of entries) {
      if (until > now()) return;
      entries.delete(holder);
    }
  }

  return {
    add(holder) {
      dropExpired();
      entries.set(holder, { until: now() + TIME_WAIT_LENGTH, program });
    },
    delete: (holder) => void entries.delete(holder),
    onProgramEnd(losesPower) {
      program++;
      if (losesPower) entries.clear();
    },
    listInherited(port) {
      dropExpired();
      return [...entries].flatMap(([holder, entry]) =>
        holder.at.port === port && entry.program < program ? holder : [],
      );
    },
  };
}
