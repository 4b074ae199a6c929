import { serveTasks } from '../worker-pool.js';
import { runScenarioFile } from './scenario-file.js';

// A child process: runs scenario files and says what came of each.
serveTasks(runScenarioFile);
