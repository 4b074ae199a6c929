import { memorySink } from '../../../history/io/recorder/sinks.js';
import type { Recorder } from '../../../history/recorder.js';
import { tryLaunchersForRun } from '../../../run/launcher.js';
import { sinkRecorderFactory } from '../../../run/recording.js';
import { startSimulation } from '../../../run/simulate.js';
import type { TestbedSimulator } from '../../../run/testbed.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { Inspection, InspectionRequest } from '../adapter/api/inspection.js';
import type { ClusterSimulator } from '../simulated/cluster-simulator.js';

/** Just after an event of the history, or a time in ns. */
export type RunMoment = { event: number } | { time: number };

export interface InspectedRun {
  /** The history up to the moment, or all of it if the run ended before that. */
  bytes: Uint8Array;
  events: number;
  /** In ns. */
  time: number;
  /** Absent if the run ended before the moment. */
  inspection?: Inspection;
  broken?: string | undefined;
}

/** Simulates a scenario with members up to a moment, and then runs a command. Throws NotSimulableError or TemplateError. */
export function inspectInSimulation(scenario: Scenario, moment: RunMoment, request: InspectionRequest): InspectedRun {
  return tryLaunchersForRun(scenario, (chosen) => {
    const sink = memorySink();
    let recorder: Recorder;
    const { runner, advance, simulator } = startSimulation(
      chosen,
      (header) => (now, fail) => (recorder = sinkRecorderFactory(sink, header)(now, fail)),
    );
    let isDue = false;
    if ('time' in moment) simulator.schedule(moment.time + 1, () => (isDue = true));
    const hasEnded = advance(() => ('event' in moment ? recorder.count > moment.event : isDue));
    runner.flush();
    const reached = { bytes: sink.bytes(), events: recorder!.count, time: simulator.now() };
    if (hasEnded) return { ...reached, broken: runner.broken() };
    try {
      return { ...reached, inspection: (simulator as TestbedSimulator & ClusterSimulator).inspect(request) };
    } finally {
      simulator.close();
    }
  });
}
