import type { ListenAddress } from '../../../nats/listen-address.js';

/** The nodes of a run that the user starts with `touchstone join`, on this machine or on others. */
export interface ExternalNodes {
  nodes: readonly string[];
  /** Where the run's own broker listens. The default is a free loopback port. */
  listen?: ListenAddress | undefined;
  /** How long to wait for all of them to join. The default is DEFAULT_JOIN_TIMEOUT_MS. */
  timeoutMs?: number | undefined;
}

export const DEFAULT_JOIN_TIMEOUT_MS = 600_000;

/** What the user needs to start one node. The ticket is a secret, and must only be shown on the terminal. */
export interface Invitation {
  node: string;
  ticket: string;
  /** The user's program, if the run has one for this node. */
  command?: readonly string[];
  /** The system's file on this machine, unless the system is built in. */
  systemFile?: string | undefined;
}

/** The progress of joining. Only `invited` contains tickets. */
export type JoinEvent =
  | {
      kind: 'invited';
      invitations: Invitation[];
      /** The broker's URL in the tickets, followed by any others at which it may be reachable. */
      urls: readonly string[];
      /** Whether the joining side must supply its own login for the user's broker. */
      needsLogin: boolean;
      timeoutMs: number;
    }
  | { kind: 'joined'; node: string; machine: string; hasOwnProgram: boolean; missing: readonly string[] }
  | { kind: 'refused'; node: string; why: string };
