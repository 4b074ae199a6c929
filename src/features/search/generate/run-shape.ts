import type { Scenario } from '../../../scenario/scenario.js';
import { hidesHandlers } from '../../simulators/native/native-nodes.js';

/** The length and load of generated runs. They follow from what a run costs on its host, and from what a pilot can see there. */
export interface RunShape {
  subject: 'nodes' | 'realMembers' | 'simulatedMembers';
  /** A run's time scale is the measured one times one of these. By default it is drawn from the nodes' timers. */
  scaleFactors?: number[];
  /**
   * How long faults go on, in time scales: one of `choices` if that fits into `maxMs`, and at least `min`. By default, `maxMs`
   * follows from the nodes' idle work.
   */
  storm: { min: number; choices?: number[]; maxMs?: number };
  /** The choices for the number of storms in a run, each an episode. By default there is one, and no episodes. */
  episodes?: number[];
  /** The time between two faults, relative to the usual one. The default is 1. */
  faultGap?: number;
  /** The number of operations in a run of concurrent requests. The default is CONTENTION_OPERATIONS. */
  contentionOperations?: number;
  /** The limits that slow operations need. The system's own count only if they are longer. */
  minLimitsMs?: Record<'timeout' | 'patience' | 'settle' | 'quiet', number>;
  /** The share of the storms that have an exclusive outage. */
  exclusiveShare: number;
  /** Whether the simulator knows which message has caused a disk call. */
  seesHandlers?: boolean;
  /** Whether a run can afford minutes in which members only wait. */
  hasCheapTime?: boolean;
  /** The patience, unless ten time scales are longer. By default it grows with the nodes' timers and the run's length. */
  patienceMs?: number;
  load: {
    /** The choices for the number of operations per time scale, on a system that answers at once. */
    operationsPerScale: number[];
    /** A longer time scale gets more operations in proportion. */
    longestScaleMs?: number;
    minClients: number;
    /** The choices for the number of operations during an outage under heavy load. By default there is no such outage. */
    backlog?: number[];
    /** Whether the clients are those for nodes that fail over, even if no pilot has seen a failover. */
    assumesFailover: boolean;
    /** Whether a refused request goes on to other nodes. Otherwise clients send more requests if some nodes refuse them. */
    redirects?: boolean;
    /** Whether the workloads are `adaptive`. */
    isAdaptive?: boolean;
    /** The share of the runs whose amounts follow the initial balances, unless their setup has amounts. The default is 0. */
    largeAmountShare?: number;
  };
}

export const CONTENTION_OPERATIONS = 200;

export function shapeNodeRuns(pilot: Scenario): RunShape {
  return {
    subject: 'nodes',
    storm: { min: 8, choices: [12, 18, 24] },
    exclusiveShare: 0.3,
    seesHandlers: !hidesHandlers(pilot),
    // A search against a model can refute a history only if few of its operations overlap.
    load: {
      operationsPerScale: pilot.definition.model ? [2, 3, 6] : [4, 8, 16],
      minClients: 1,
      assumesFailover: false,
    },
  };
}

export function shapeRealServerRuns(): RunShape {
  return {
    subject: 'realMembers',
    // The reaction time of servers is known only roughly, so outages must be both shorter and longer than it.
    scaleFactors: [0.5, 1, 1, 1.5],
    storm: { min: 5 },
    exclusiveShare: 0.3,
    // The faults of servers end only when they have recovered.
    patienceMs: 30_000,
    // In real time, a run costs its length and not its operations.
    load: {
      operationsPerScale: [200, 400, 800],
      minClients: 6,
      assumesFailover: true,
      redirects: true,
      largeAmountShare: 0.6,
    },
  };
}

export function shapeSimulatedServerRuns(): RunShape {
  const real = shapeRealServerRuns();
  return {
    ...real,
    subject: 'simulatedMembers',
    // Simulated servers take CPU time even to start and to recover, so a run should have many faults.
    storm: { ...real.storm, choices: [8, 12], maxMs: 12_000 },
    episodes: [3, 4, 5],
    // The servers get time to recover between episodes.
    faultGap: 0.6,
    hasCheapTime: true,
    // An operation costs several ms, so it should have an effect. Idle time costs too, so slow servers still get several per second.
    load: {
      ...real.load,
      operationsPerScale: [10, 20, 30],
      longestScaleMs: 3000,
      backlog: [300, 600],
      isAdaptive: true,
    },
  };
}
