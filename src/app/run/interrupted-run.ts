import { join } from 'node:path';
import { writeUncheckedRun } from '../../run/run.js';
import type { InterruptedRun } from '../../run/simulation-watch.js';
import type { AppContext } from '../context.js';
import { writeOutputFile } from '../reports/output-paths.js';
import { formatScenarioFor } from '../scenario-files.js';
import { userErrorMessage } from '../user-errors.js';

/**
 * Saves a run of a search, or of its preparation, that an interrupt has cut short, and says where. It is not checked, because
 * the user is waiting and no report counts it. For the same reason, an error in writing is only a notice.
 */
export function saveInterruptedRun(run: InterruptedRun, out: string, { onNotice }: AppContext): void {
  const { scenario } = run;
  try {
    const folder = writeUncheckedRun(run, out);
    writeOutputFile('--out', join(folder, 'scenario.yaml'), formatScenarioFor(scenario, folder));
    onNotice(describeInterruptedRun(scenario.seed, folder));
  } catch (error) {
    const problem = userErrorMessage(error);
    if (problem === undefined) throw error;
    onNotice(`Warning: the interrupted run of seed ${scenario.seed} was not saved: ${problem}`);
  }
}

export function describeInterruptedRun(seed: number, folder: string): string {
  return `The history and logs of the interrupted run (seed ${seed}) are in ${folder}`;
}
