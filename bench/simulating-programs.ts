import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { SIMULATION_V8_FLAGS } from '../src/support/processes/v8-flags.js';
import { startCheckoutWorker } from './compare-checkouts.js';
import type { ProgramRunsCost, ProgramRunsRequest } from './simulating-programs/worker.js';

/** `aim` is the ratio that the simulator should reach. */
const CASES = [
  { system: 'mutex-ledger', scenario: 'reference-contention', simulatedRuns: 100, brokerRuns: 4, aim: 20 },
  { system: 'paxos-bank', scenario: 'reference-leaders-fall', simulatedRuns: 20, brokerRuns: 2, aim: 10 },
];

/**
 * Compares the example nodes in the simulator, as `explore` runs them, with the same nodes on the embedded broker. The unit
 * is runs per CPU second, counting all processes. Warm-up runs are excluded, and with them the start of pooled processes.
 */
export async function benchSimulatingPrograms({ only = [] }: { only?: readonly string[] }): Promise<void> {
  if (process.platform !== 'linux') return console.log('  skipped: it reads the CPU time of processes from /proc');
  // `python3` may be a launcher, such as pyenv's, which would slow down every start on the broker.
  const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim();
  const languages = { python: [python, 'node.py'], javascript: [process.execPath, 'node.mjs'] };
  for (const { system, scenario, simulatedRuns, brokerRuns, aim } of CASES) {
    for (const [language, [interpreter, program]] of Object.entries(languages)) {
      if (!only.every((keyword) => keyword === system || keyword === language)) continue;
      const file = join(PACKAGE_ROOT, 'scenarios', system, `${scenario}.yaml`);
      const command = [interpreter, join(PACKAGE_ROOT, 'examples', system, language, program)];
      const simulated = await measureProgramRuns(
        { file, command, host: 'sim', runs: simulatedRuns },
        SIMULATION_V8_FLAGS,
      );
      const real = await measureProgramRuns({ file, command, host: 'nats', runs: brokerRuns }, []);
      console.log(
        `  ${system}/${scenario}, ${language}: ${simulated.runsPerCpuSecond.toFixed(1)} runs per CPU second in the ` +
          `simulator (${Math.round(100 * simulated.ownShare)}% in Touchstone), ${real.runsPerCpuSecond.toFixed(2)} on a ` +
          `broker: ${(simulated.runsPerCpuSecond / real.runsPerCpuSecond).toFixed(1)} times as many (aim: ${aim})`,
      );
    }
  }
}

export function measureProgramRuns(request: ProgramRunsRequest, execArgv: string[]): Promise<ProgramRunsCost> {
  const entry = 'bench/simulating-programs/worker.ts';
  const worker = startCheckoutWorker<ProgramRunsRequest, ProgramRunsCost>(entry, [], execArgv);
  return worker.request(request).finally(worker.close);
}
