import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import { listGivenRequests } from '../../../scenario/resolve/references.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { planOf, type Section, type SectionContext } from '../../../scenario/section.js';
import type { GivenList } from '../../../system/system.js';
import type { InputSettings } from '../course/assignment.js';
import { findCourseBank } from '../course/course.js';
import { PROGRAM_SCHEMA } from './schema.js';
import type { WholeProgram } from './whole-program.js';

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

/** The command of the only node is a whole program. */
export interface ProgramPlan extends Omit<WholeProgram, 'command'> {
  settings: InputSettings;
  patterns?: string | undefined;
  timeout: number;
  /** Whether the user has set `timeout`, which makes it a requirement. */
  isTimeoutStated: boolean;
  /** Whether each seed of a search generates the input. */
  isGenerated?: true;
}

export const programSection: Section<ProgramPlan> = {
  name: 'program',
  schema: PROGRAM_SCHEMA,
  after: 'targets',
  replacesWorkload: true,
  // The scenario's `config` describes the bank of the input, as `--config` does, and not the one node.
  fixed: { config: {}, simulator: 'native' },
  resolve: resolveProgram,
  testbed: 'program',
};

export const programOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, programSection);

function resolveProgram(document: ScenarioDocument, { system, nodes }: SectionContext): ProgramPlan | undefined {
  const { given = [] } = document.value;
  if (document.isValid(['given']) && listGivenRequests(given as GivenList, system?.operations).length > 0)
    document.report({ path: ['given'], key: true, message: 'a whole program gets no requests' });
  const { program, config } = document.value;
  if (!document.isValid(['program'])) return undefined;
  const reject = (key: string, message: string, expected: string) =>
    document.report({ path: [key], key: true, message, expected });
  for (const key of EXCLUDED_KEYS.filter((one) => one in document.value))
    reject(key, `${key} has no effect on a whole program`, `either ${key} or program`);
  if (system !== undefined && findCourseBank(system) === undefined)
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
