import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import type { Divergence } from '../../../run/determinism.js';
import { recordInSimulation } from '../../../run/simulate.js';
import { withSimulator } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withActivity } from '../../../support/activity.js';
import { guardFolder, removeGuardedFolder } from '../../../support/process-groups.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { chooseTraceFile, compareTraces, type TraceDifference } from '../../simulators/native/call-trace.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';

export const TRACED_RUNS = 3;

/** Runs a native seed that did not repeat a few more times, up to its divergence, and adds where their system calls part. */
export function traceDivergence(scenario: Scenario, divergence: Divergence): Divergence {
  if (!hasNativeNodes(scenario) || divergence.row < 0) return divergence;
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-trace-'));
  guardFolder(folder);
  const file = join(folder, 'calls');
  chooseTraceFile(file);
  try {
    const calls = withActivity('tracing', `seed ${scenario.seed}, to find where its runs part`, () =>
      compareTracedRuns(scenario, divergence.row + 1, file),
    );
    return { ...divergence, ...(calls && { calls }) };
  } catch (error) {
    if (error instanceof NotSimulableError) return divergence;
    throw error;
  } finally {
    chooseTraceFile(undefined);
    discardPooledProcesses();
    removeGuardedFolder(folder);
  }
}

function compareTracedRuns(scenario: Scenario, events: number, file: string): TraceDifference | undefined {
  let first: Buffer | undefined;
  for (let run = 0; run < TRACED_RUNS; run++) {
    writeFileSync(file, '');
    try {
      recordInSimulation(scenario, Infinity, { cutAt: { events } });
    } catch (error) {
      if (!(error instanceof LinkLimitError) || scenario.simulator === 'native') throw error;
      return compareTracedRuns(withSimulator(scenario, 'native'), events, file);
    }
    const trace = readFileSync(file);
    const difference = compareTraces((first ??= trace), trace);
    if (difference !== undefined) return difference;
  }
  return undefined;
}
