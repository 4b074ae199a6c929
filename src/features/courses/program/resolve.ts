import type { System } from '../../../banks/system/system.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import type { PlannedNode, Scenario } from '../../../scenario/scenario.js';
import type { InputSettings } from '../course/assignment.js';

const DEFAULT_TIMEOUT = 120e9;
/** The harness has no clients and sees no messages in such a run, and the reader of the output chooses the checks. */
const EXCLUDED_KEYS = ['workload', 'steps', 'emits', 'finally', 'faults', 'network', 'outside', 'targets', 'checks'];

interface ProgramSection extends Pick<InputSettings, 'sets'> {
  name: string;
  input: string;
  output?: string;
  patterns?: string;
  timeout?: unknown;
}

/** Resolves `program`. The scenario's `config` then describes the bank of the input, as `--config` does. */
export function resolveProgram(
  document: ScenarioDocument,
  system: System | undefined,
  nodes: readonly PlannedNode[],
): Scenario['program'] {
  const { program, config } = document.value;
  if (program === undefined || !document.isValid(['program'])) return undefined;
  const reject = (key: string, message: string, expected: string) =>
    document.report({ path: [key], key: true, message, expected });
  for (const key of EXCLUDED_KEYS.filter((one) => one in document.value))
    reject(key, `${key} has no effect on a whole program`, `either ${key} or program`);
  if (system !== undefined && system.readOutput === undefined)
    reject('program', `${system.name} has no assignment whose output could be checked`, 'a workload or steps');
  if (nodes.length !== 1 || !('command' in nodes[0]!.run))
    reject('program', 'a whole program must be the only node', 'nodes: {count: 1, run: {command: [...]}}');
  const { name, input, sets, output, patterns, timeout } = program as ProgramSection;
  return {
    input: { name, text: input },
    settings: { ...(config as object), ...(sets && { sets }) },
    output,
    patterns,
    timeout:
      timeout === undefined ? DEFAULT_TIMEOUT : resolvePositiveDuration(document, ['program', 'timeout'], timeout),
    isTimeoutStated: timeout !== undefined,
  };
}
