import { basename } from 'node:path';
import type { AppContext } from '../../../app/context.js';
import { flagOfOption, PROGRAM_OPTIONS } from '../../../app/options/option-table.js';
import { formatOptions, type RunRequest } from '../../../app/options/run-request.js';
import { ensureNodeCommandRunnable } from '../../../app/run/node-programs.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { type CompletedRun, rerunArguments, runAndReport } from '../../../app/run/run-one.js';
import { splitCommand } from '../../../app/split-command.js';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { withPlan } from '../../../scenario/section.js';
import { courseOf } from '../banks/courses.js';
import { WHOLE_PROGRAM_OPTIONS } from '../options.js';
import { programOf, programSection } from '../program/section.js';
import { parseInputSettings } from './input-settings.js';
import { readPatternFile } from './pattern-file.js';
import { readTextArgument } from './read-text.js';

/** These concern nodes, clients and brokers, which a whole program brings itself. */
const EXCLUDED_OPTIONS = [...PROGRAM_OPTIONS, 'nats', 'external', 'minOk', 'mutant'] as const;
const GENERATED_FILE = 'input.txt';

/** Runs the program of `--program` once, and checks its output. Throws UsageError or AssignmentInputError. */
export function runWholeProgram(system: unknown, request: RunRequest, context: AppContext): Promise<CompletedRun> {
  const [planned] = planRuns([buildProgramScenario(system, request, false)], request, context);
  const source = ['--system', String(system), ...formatOptions(request.flags, [...WHOLE_PROGRAM_OPTIONS, 'config'])];
  return runAndReport(planned, rerunArguments(planned, request, source), request, context);
}

/** Throws UsageError or AssignmentInputError. `mayGenerate` allows a request without `--input`, if the bank can generate inputs. */
export function buildProgramScenario(name: unknown, request: RunRequest, mayGenerate: boolean): Scenario {
  const { program, input: file = GENERATED_FILE, programOutput: output, programTimeout } = request;
  const banks = Object.values(SYSTEMS).filter((one) => courseOf(one) !== undefined);
  const system = banks.find((bank) => bank.name === name);
  if (system === undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--program')} needs the system of its assignment: ${banks.map((bank) => bank.name).join(', ')}.`,
    );
  const generator = mayGenerate && request.input === undefined ? courseOf(system)?.inputGenerator : undefined;
  if (generator === undefined && (request.input === undefined || file === '-'))
    throw new UsageError((nameOf) => `${nameOf('--program')} requires ${nameOf('--input')} with the path of a file.`);
  const excluded =
    request.checkers.length > 0 ? 'checkers' : EXCLUDED_OPTIONS.find((one) => request[one] !== undefined);
  if (excluded !== undefined)
    throw new UsageError(
      (nameOf) => `${nameOf(flagOfOption(excluded))} cannot be combined with ${nameOf('--program')}.`,
    );
  const command = splitCommand(program!, '--program');
  ensureNodeCommandRunnable(command, 'program');
  const { sets, ...config } = parseInputSettings(system, request);
  const text = generator?.generate(0) ?? readTextArgument('--input', file, 'a file').text;
  // A mistake in the input must not look like one of the program.
  courseOf(system)!.readInput(text, file, { ...config, sets });
  const patterns = request.patterns && readPatternFile(request.patterns, system).text;
  const document = {
    scenario: `program on ${generator ? 'generated inputs' : basename(file)}`.slice(0, 200),
    system: system.name,
    nodes: { count: 1, run: { command, transport: 'stdio' } },
    ...(Object.keys(config).length > 0 && { config }),
    program: {
      name: basename(file),
      input: text,
      sets,
      output,
      patterns,
      timeout: programTimeout && `${programTimeout}ms`,
    },
  };
  try {
    const scenario = parseScenario(JSON.stringify(document), file, SCENARIO_CONTEXT);
    return generator ? withPlan(scenario, programSection, { ...programOf(scenario)!, isGenerated: true }) : scenario;
  } catch (error) {
    // The positions in a scenario that the user never wrote would only confuse.
    if (!(error instanceof ScenarioError)) throw error;
    throw new UsageError((nameOf) => `${nameOf('--program')} cannot be run: ${error.problems[0]!.message}.`);
  }
}
