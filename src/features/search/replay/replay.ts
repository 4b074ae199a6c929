import { splitHistoryLines, withoutReleaseDetails } from '../../../history/comparable-lines.js';
import type { History } from '../../../history/history.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import type { NodeProgram } from '../../../hosts/node-api/program.js';
import { parseRecordedScenario } from '../../../run/open-scenario.js';
import { simulate } from '../../../run/simulate.js';
import { builtInProgram } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { System } from '../../../system/system.js';
import { type ReplayDifference, replayNodes } from './replay-nodes.js';

export interface ReplayResult {
  /** How the run was replayed. */
  method: 'simulated again' | 'using recorded inputs';
  /** Number of history lines (in simulation) or of node messages and local events (otherwise) that matched. */
  compared: number;
  difference?: ReplayDifference;
  /** Nodes that ran an external command and therefore cannot be replayed. */
  externalNodes: string[];
}

/**
 * Replays a recorded run. A simulated run is simulated again and must match byte for byte. For a run on a broker, each
 * node program is fed its recorded inputs (see replay-nodes.ts). Only the programs of the system are executed, never
 * external commands. `userSystem` is required unless the system is built in.
 */
export function replayRecordedRun(
  history: History,
  bytes: Uint8Array,
  file: string,
  userSystem?: System,
): ReplayResult {
  const scenario = parseRecordedScenario(history, file, userSystem);
  if (history.header.host === 'sim') return simulateAgain(scenario, history, bytes);
  const system = scenario.definition;
  const externalNodes = scenario.nodes.filter(({ run }) => 'command' in run).map(({ id }) => id);
  const programs: Record<string, NodeProgram<never>> = {};
  for (const { id, run } of scenario.nodes)
    if (!externalNodes.includes(id)) programs[id] = builtInProgram(system, id, run);
  const { outputs, difference } = replayNodes(history, programs);
  return { method: 'using recorded inputs', compared: outputs, externalNodes, ...(difference && { difference }) };
}

function simulateAgain(scenario: Scenario, history: History, bytes: Uint8Array): ReplayResult {
  const sink = memorySink();
  simulate(scenario, sink);
  const recorded = splitHistoryLines(bytes);
  const replayed = splitHistoryLines(sink.bytes());
  // Another release, or an edited system file, may describe the same system in other words.
  if (recorded[0] !== replayed[0]) return compareEvents(history, bytes, sink.bytes());
  return compareLines(history, recorded, replayed);
}

/**
 * Compares the events of two simulated histories. The headers and checksums are left out, because they differ if the
 * same program was started with another command.
 */
export function compareEvents(history: History, bytes: Uint8Array, replayed: Uint8Array): ReplayResult {
  const eventLines = (text: Uint8Array): string[] =>
    splitHistoryLines(text)
      .filter((line) => rowOf(line) !== undefined)
      .map(withoutReleaseDetails);
  return compareLines(history, eventLines(bytes), eventLines(replayed));
}

function compareLines(history: History, recorded: readonly string[], replayed: readonly string[]): ReplayResult {
  const method = 'simulated again';
  for (let line = 0; line < Math.max(recorded.length, replayed.length); line++) {
    if (recorded[line] === replayed[line]) continue;
    const row = rowOf(recorded[line]) ?? rowOf(replayed[line]) ?? history.length - 1;
    const process = history.process[row] ?? -1;
    const node = process < 0 ? 'the run' : history.processes[process]!.participant;
    const before = recorded[line] ?? 'end of history';
    const after = replayed[line] ?? 'end of history';
    return { method, compared: line, externalNodes: [], difference: { row, node, recorded: before, replayed: after } };
  }
  return { method, compared: recorded.length, externalNodes: [] };
}

function rowOf(line: string | undefined): number | undefined {
  const match = /^\{"i":(\d+)/.exec(line ?? '');
  return match === null ? undefined : Number(match[1]);
}
