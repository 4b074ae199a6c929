import '../../src/features/index.js';
import type { Transport } from '../../src/hosts/node-api/transport.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runScenario } from '../../src/run/run.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { withNodeCommand, withSeed } from '../../src/scenario/overrides.js';
import { inTempDir } from '../../test/campaigns/temp-dir.js';
import { treeCpuSeconds } from '../tree-cpu.js';

// Child process. It runs seeds of a scenario with the given node, and measures the CPU time of all processes involved.

export interface ProgramRunsRequest {
  file: string;
  command: string[];
  transport?: Transport;
  host: 'sim' | 'nats';
  simulator?: 'native' | undefined;
  runs: number;
}

export interface ProgramRunsCost {
  runsPerCpuSecond: number;
  /** The share of the CPU time that Touchstone's own process used. */
  ownShare: number;
}

process.on('message', async (request: ProgramRunsRequest) => {
  const { runs } = request;
  await runSeeds(request, runs + 1, Math.ceil(runs / 2));
  const treeBefore = treeCpuSeconds();
  const ownBefore = process.cpuUsage();
  await runSeeds(request, 1, runs);
  const seconds = treeCpuSeconds() - treeBefore;
  const { user, system } = process.cpuUsage(ownBefore);
  const cost: ProgramRunsCost = { runsPerCpuSecond: runs / seconds, ownShare: (user + system) / 1e6 / seconds };
  process.send!(cost);
});

async function runSeeds(
  { file, command, transport, host, simulator }: ProgramRunsRequest,
  first: number,
  count: number,
): Promise<void> {
  const base = withNodeCommand(
    { ...openScenario(file), ...(simulator && { simulator }) },
    command,
    undefined,
    transport,
  );
  for (let seed = first; seed < first + count; seed++) {
    const scenario = withSeed(base, seed);
    const { broken } =
      host === 'sim'
        ? checkInSimulation(scenario)
        : await inTempDir((out) => runScenario(scenario, { host: { kind: 'nats', broker: 'embedded' }, out }));
    if (broken !== undefined) throw new Error(`seed ${seed} did not complete: ${broken}`);
  }
}
