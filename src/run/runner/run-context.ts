import type { NewEvent } from '../../history/event.js';
import type { Header } from '../../history/header.js';
import type { Host } from '../../hosts/host.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { RunPlacement } from '../../system/clients/placement.js';
import type { System } from '../../system/system.js';
import type { RunPhase } from './phase.js';

/** What the runner offers to the components of a run. */
export interface RunContext {
  readonly scenario: Scenario;
  readonly system: System;
  readonly header: Header;
  readonly host: Host;
  /** Like `host.schedule`, but does not count the time for which the machine lags. */
  readonly scheduleTimeout: Host['schedule'];
  readonly placement: RunPlacement;
  /** The numbers of the faults that have fired so far. */
  readonly firedFaults: Set<number>;
  /** Appends an event to the history and returns its index. Once the run has finished, it does nothing and returns -1. */
  record(event: NewEvent): number;
  /** Shows a sentence to the user at once. It is no part of the history. */
  notify(text: string): void;
  phase(): RunPhase;
  /** Enters a later phase. It does nothing if the run has already reached or passed that phase. */
  advanceTo(phase: RunPhase): void;
  /** Skips to `stopping` because the run cannot produce a verdict. It does nothing if the run is already stopping. */
  abort(problem: string): void;
  /** Like `abort`, for traffic beyond the harness's limits. The history records that, and the run stops after the current step. */
  abortOnFlood(why: string): void;
  /** Like `abort`, for a run that has met a limit. It is undecided, and not broken. */
  giveUp(why: string): void;
}
