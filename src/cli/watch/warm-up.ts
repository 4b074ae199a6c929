import { join } from 'node:path';
import { buildRunReport } from '../../app/run/run-report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { openScenario } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

/** Simulates and reports one of our own failures in memory, so that a waiting round has loaded and compiled what it will need. */
export function warmUpRound(): void {
  const result = runInSimulation(openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/mutant-queue-ignored.yaml')));
  renderTerminalReport(buildRunReport({ ...result, asExpected: false }, 'in simulation', [], []), result.log);
}
