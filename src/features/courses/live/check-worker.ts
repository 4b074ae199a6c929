import { parentPort, workerData } from 'node:worker_threads';
import { fromPortableScenario } from '../../../run/open-system.js';
import { checkSoFar } from './check-so-far.js';

void checkSoFar({ ...workerData, scenario: fromPortableScenario(workerData.scenario) }).then((checked) =>
  parentPort!.postMessage(checked),
);
