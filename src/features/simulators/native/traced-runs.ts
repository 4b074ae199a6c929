import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { Divergence, TraceDifference } from '../../../run/divergence.js';
import { recordInSimulation } from '../../../run/simulate-in-memory.js';
import { withSimulator } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withActivity } from '../../../support/activity.js';
import { guardFolder, removeGuardedFolder } from '../../../support/processes/process-groups.js';
import { truncateText } from '../../../support/text/format-text.js';
import { discardPooledProcesses } from '../lockstep/pool.js';
import { chooseTraceFile, compareTraces } from './call-trace.js';

const TRACED_RUNS = 3;

/** Runs a native seed that did not repeat a few more times, up to its divergence, and adds where their system calls part. */
export function traceSystemCalls(scenario: Scenario, divergence: Divergence): Divergence {
  if (divergence.row < 0) return divergence;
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

const MAX_CALL_LENGTH = 200;

/** Formats what `traceSystemCalls` has found. */
export function formatCallDifference({ calls }: Pick<Divergence, 'calls'>): string[] {
  if (calls === undefined)
    return [
      `Up to ${TRACED_RUNS} more runs showed no difference in their system calls. To trace others, set TOUCHSTONE_NATIVE_TRACE`,
      '(see docs/reference/native.md#tracing-calls).',
    ];
  const format = (label: string, line = '(the run had ended)') =>
    `  ${label.padEnd(9)} ${truncateText(escapeTerminal(line), MAX_CALL_LENGTH)}`;
  return [
    'The system calls of two more runs part here (machine, seconds since its start, thread, call):',
    ...calls.before.map((line) => format('both', line)),
    format('one', calls.first),
    format('the other', calls.second),
  ];
}
