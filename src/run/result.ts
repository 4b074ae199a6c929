import type { Verdict } from '../../checkers/base/verdict.js';
import type { RunVerdict } from '../../checkers/verdict/obligations/conclude.js';
import type { CapturedTraffic } from '../history/exchange.js';
import type { History } from '../history/history.js';
import type { NodeOutput } from '../hosts/sim/simulator.js';
import type { Scenario } from '../scenario/scenario.js';
import type { SnapshotUse } from './launcher.js';

/** What a caller may ask of a testbed. The core only passes these on, so a testbed may extend them with options of its own. */
export interface TestbedOptions {
  /** Decodes and saves the traffic between servers even if the run passes. */
  keepsTraffic?: boolean | undefined;
  /** Asks a simulation for its `traffic`, which a search has no time for. */
  capturesTraffic?: boolean | undefined;
  /** The file for the packets of a simulation. */
  pcap?: string | undefined;
  /** Lets simulated machines be restored from snapshots. */
  snapshots?: SnapshotUse | undefined;
}

/** What a run yields besides its history. */
export interface RunOutcome {
  /** For each scenario step, the number of events that had been recorded when it finished. */
  stepRows: readonly number[];
  /** What servers sent each other, if it was captured and decoded. */
  traffic?: CapturedTraffic;
  /** Why the run was aborted: the harness or broker failed, or a node did not start. */
  broken?: string | undefined;
  /** Describes the unresponsive nodes or client that made the run end early. */
  silent?: string | undefined;
  /** Set if the run is broken because a simulated program did not finish a step. Such a run is slow to repeat. */
  hung?: true | undefined;
  /** Set if its processes have served other scenarios too, so that its seed alone does not repeat its history. */
  isExcerpt?: true;
  /** What the user's programs printed in a simulation. */
  output?: readonly NodeOutput[];
}

/** The result of running and checking one scenario. */
export interface RunResult extends RunOutcome {
  scenario: Scenario;
  seed: number;
  host: 'sim' | 'nats';
  /** Path of the history file. Undefined if the history was kept in memory. */
  history?: string;
  /** The serialized history, if it was kept in memory. */
  bytes?: Uint8Array;
  /** The parsed history. */
  log?: History;
  checks: Verdict[];
  /** Steps and final balances that differ from the scenario's expectations. */
  unmet: UnmetExpectation[];
  verdict: RunVerdict;
  /** Whether the verdict and the violated rules match the scenario's expectations. */
  asExpected: boolean;
}

/** A failed expectation of a step or of `finally`. Unlike a violation, it comes from the user, not from a checker. */
export interface UnmetExpectation {
  where: string;
  summary: string;
  /** Indices of the relevant events. */
  events: number[];
  /** The requirement that the step names. */
  requirement?: string;
}

export function hasFailedRun({ verdict, unmet }: RunResult): boolean {
  return verdict.verdict === 'fail' || unmet.length > 0;
}
