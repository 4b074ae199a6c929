import type { ClientDriver } from '../../../../run/drivers/driver.js';
import type { SectionDriver } from '../../../../run/drivers/section-driver.js';
import { trialsOf } from '../../definition/trials.js';
import { toMemberRunPorts } from '../trial/member-run-ports.js';
import { markBeforePreparation, undoPreparation } from '../trial/unserved-requests.js';
import { runTrials } from './run-trials.js';

export const trialsDriver: SectionDriver = {
  name: 'trials',
  listSpareClients: (scenario) => trialsOf(scenario)?.clients ?? [],
  // Shared members have a driver of their own, which runs the trials of many scenarios.
  drive: (usual) => (usual.takeOver ? usual : followWithTrials(usual)),
};

/** `given` and the steps prepare the state that each trial starts from. */
function followWithTrials(steps: ClientDriver): ClientDriver {
  let describeStage: (() => string) | undefined;
  return {
    ...steps,
    stage: () => describeStage?.() ?? steps.stage?.(),
    takeOver(run, done) {
      const ports = toMemberRunPorts(run);
      function sendSteps(): void {
        run.startFaults();
        steps.start(run.context, () => (describeStage = runTrials(ports, done)));
      }
      markBeforePreparation(ports, () => run.sendGiven(sendSteps, (then) => undoPreparation(ports, then)));
    },
  };
}
