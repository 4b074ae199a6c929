import { serveTasks } from '../../../run/worker-pool.js';
import { runScenarioFile } from './scenario-file.js';

// Worker process: runs each scenario file that it is given and returns the result.
serveTasks(runScenarioFile);
