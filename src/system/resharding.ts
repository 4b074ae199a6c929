import type { NewEvent } from '../history/event.js';
import type { MigrationArguments } from './clients/migration.js';
import type { RunPlacement } from './clients/placement.js';

/** What a scenario's `move` and `reshard` ask of a system whose accounts can migrate. */

export interface ReshardOptions {
  /** A cluster may hold (1 + imbalance) times the average number of accounts. Default: 0.05. */
  imbalance?: number | undefined;
  /** The maximum number of moves. Default: no limit. */
  maxMoves?: number | undefined;
  /** The number of cross-shard transactions that a move must save to be worth making. An integer. Default: 0. */
  minGain?: number | undefined;
  /** The same problem, options and seed always give the same plan. Default: 1. */
  seed?: number | undefined;
}

export const DEFAULT_IMBALANCE = 0.05;

/** How many of the most recent transactions a plan is based on, unless the user says otherwise. */
export const DEFAULT_RESHARD_WINDOW = 100_000;

export interface MoveRequest {
  accounts: string[];
  to: string;
  /** If true, all clients learn the new owners at once. Otherwise they learn them from redirects. */
  notifyClients?: boolean;
}

export interface ReshardRequest extends Omit<ReshardOptions, 'seed'>, Pick<MoveRequest, 'notifyClients'> {
  /** How many of the most recent transfers the plan is based on. */
  last?: number;
  planOnly?: boolean;
}

/**
 * Plans and performs the moves of a run, and records them in its history. It does one thing at a time: a caller must
 * wait for `done` before the next call.
 */
export interface Resharder {
  /** Moves the accounts to one cluster, from wherever they are. */
  move(request: MoveRequest, done: () => void): void;
  /** Plans from the run's transfers so far, then executes the plan unless the request is `planOnly`. */
  reshard(request: ReshardRequest, done: () => void): void;
}

export interface ResharderPorts {
  seed: number;
  accounts: readonly string[];
  placement: RunPlacement;
  /** The accounts of each transfer that has been invoked, oldest first. */
  transfers: readonly (readonly string[])[];
  /** Performs one migration as the client `admin`. */
  migrate(
    at: string,
    migration: MigrationArguments,
    done: (end?: { kind: string; repliers?: readonly string[] | undefined }) => void,
  ): void;
  wait(ns: number, then: () => void): void;
  /** Returns the event's index. */
  record(event: NewEvent): number;
}
