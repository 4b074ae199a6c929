import type { Requirements } from '../../../app/options/run-request.js';
import { userErrorMessage } from '../../../app/user-errors.js';
import { fileSystemErrorMessage } from '../../../app/write-errors.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { fromPortableScenario, type PortableScenario } from '../../../run/open-system.js';
import { simulate } from '../../../run/simulate.js';
import { serveTasks } from '../../../run/worker-pool.js';
import { createSessionPool } from '../../services/perform/sessions/session-pool.js';
import { recordOnSharedMembers } from '../../services/perform/sessions/shared-run.js';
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
const sessions = createSessionPool();
process.on('disconnect', sessions.close);
serveTasks(async (task: RecordTask): Promise<RecordTaskResult> => {
  const recording = await record(task);
  return { encoded: encodeRunRecording(recording), hasPassed: 'passed' in recording && recording.passed !== undefined };
});

async function record({ scenario: portable, requirements }: RecordTask): Promise<RunRecording> {
  const sink = memorySink();
  const startedAt = performance.now();
  try {
    const scenario = fromPortableScenario(portable);
    const shared = await recordOnSharedMembers(scenario, sessions, { host: { kind: 'sim' } });
    const outcome = shared?.outcome ?? simulate(scenario, sink);
    const history = shared?.history ?? sink.bytes();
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
