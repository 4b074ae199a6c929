import { serveTasks } from '../../../engine/explore/worker-pool.js';
import { fromPortableScenario, type PortableScenario } from '../../../engine/run/open-system.js';
import { simulate } from '../../../engine/run/simulate.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import { LinkLimitError, NotSimulableError } from '../../../runtime/hosts/sim/not-simulable-error.js';
import type { Requirements } from '../../options/run-request.js';
import { userErrorMessage } from '../../user-errors.js';
import { fileSystemErrorMessage } from '../../write-errors.js';
import { checkForPass } from './passed-run.js';
import { encodeRunRecording, type RunRecording } from './run-recording.js';

export interface RecordTask {
  scenario: PortableScenario;
  /** Absent if the coordinator checks every run itself. */
  requirements: Requirements | undefined;
}

export interface RecordTaskResult {
  encoded: Uint8Array;
  hasPassed: boolean;
}

// Child process of `touchstone worker`: simulates one run at a time, and returns its encoded recording.
serveTasks((task: RecordTask): RecordTaskResult => {
  const recording = record(task);
  return { encoded: encodeRunRecording(recording), hasPassed: 'passed' in recording && recording.passed !== undefined };
});

function record({ scenario: portable, requirements }: RecordTask): RunRecording {
  const [sink, startedAt] = [memorySink(), performance.now()];
  try {
    const scenario = fromPortableScenario(portable);
    const outcome = simulate(scenario, sink);
    const history = sink.bytes();
    const passed = requirements && checkForPass(scenario, { history, outcome }, requirements);
    return { history, outcome, passed, seconds: (performance.now() - startedAt) / 1000 };
  } catch (error) {
    const message = userErrorMessage(error);
    // A full disk is this machine's problem, so the queue should try the run again, as it does after a crash.
    if (message === undefined || fileSystemErrorMessage(error) !== undefined) throw error;
    if (error instanceof LinkLimitError)
      return { failure: { kind: 'not-simulable', message, linkLimit: error.reason } };
    return { failure: { kind: error instanceof NotSimulableError ? 'not-simulable' : 'usage', message } };
  }
}
