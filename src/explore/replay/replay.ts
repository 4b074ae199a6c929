import type { History } from '../../history/history.js';
import { memorySink } from '../../history/io/recorder/sinks.js';
import type { NodeProgram } from '../../node-api/program.js';
import { parseRecordedScenario } from '../../run/open-scenario.js';
import { builtInProgram, simulate } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import { SYSTEMS } from '../../systems/registry.js';
import { type ReplayDifference, replayNodes } from './replay-nodes.js';

export interface ReplayResult {
  /** How the run was done again. */
  method: 'simulated again' | 'recorded inputs enforced';
  /** What was compared: lines of the record, or messages and events of nodes. */
  compared: number;
  difference?: ReplayDifference;
  /** Nodes that are no programs of ours: nothing is known of them. */
  externalNodes: string[];
}

/**
 * Does a recorded run again. What was recorded in simulation is simulated again and must come out byte for byte; what
 * was recorded on a broker is enforced on the programs, input by input (see replay-lives.ts). Runs nothing but built-in
 * programs.
 */
export function replayRecordedRun(history: History, bytes: Uint8Array, file: string): ReplayResult {
  const scenario = parseRecordedScenario(history, file);
  if (history.header.host === 'sim') return simulateAgain(scenario, history, bytes);
  const system = SYSTEMS[scenario.system]!;
  const externalNodes = scenario.nodes.filter(({ run }) => 'command' in run).map(({ id }) => id);
  const programs: Record<string, NodeProgram<never>> = {};
  for (const { id, run } of scenario.nodes)
    if (!externalNodes.includes(id)) programs[id] = builtInProgram(system, id, run);
  const { outputs, difference } = replayNodes(history, programs);
  return { method: 'recorded inputs enforced', compared: outputs, externalNodes, ...(difference && { difference }) };
}

function simulateAgain(scenario: Scenario, history: History, bytes: Uint8Array): ReplayResult {
  const sink = memorySink();
  simulate(scenario, sink);
  const recorded = splitLines(bytes);
  const replayed = splitLines(sink.bytes());
  const method = 'simulated again';
  for (let line = 0; line < Math.max(recorded.length, replayed.length); line++) {
    if (recorded[line] === replayed[line]) continue;
    const row = rowOf(recorded[line]) ?? rowOf(replayed[line]) ?? history.length - 1;
    const process = history.process[row] ?? -1;
    const node = process < 0 ? 'the run' : history.processes[process]!.participant;
    const [before, after] = [recorded[line] ?? 'nothing', replayed[line] ?? 'nothing'];
    return { method, compared: line, externalNodes: [], difference: { row, node, recorded: before, replayed: after } };
  }
  return { method, compared: recorded.length, externalNodes: [] };
}

function splitLines(bytes: Uint8Array): string[] {
  return Buffer.from(bytes).toString().trimEnd().split('\n');
}

function rowOf(line: string | undefined): number | undefined {
  const match = /^\{"i":(\d+)/.exec(line ?? '');
  return match === null ? undefined : Number(match[1]);
}
