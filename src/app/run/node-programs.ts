import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { traitsOf } from '../../history/traits.js';
import { isDefinedCommand, isSystemCommand } from '../../run/open-system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError, type ScenarioProblem } from '../../scenario/scenario-error.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { findMissingScript, searchPathFolders, whyNotRunnable } from '../../support/processes/executable-check.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import type { System } from '../../system/system.js';
import { UsageError } from '../usage-error.js';

/**
 * Rejects node and client commands that cannot be started, so that a typo is not reported as a crashed node. Throws
 * UsageError if the command came from a flag, and ScenarioError with every location if it came from a scenario. The
 * programs of `external` nodes need not exist on this machine.
 */
export function ensureProgramsRunnable(scenarios: readonly Scenario[], external: readonly string[] = []): void {
  const problems = new Map<string, ScenarioProblem>();
  for (const { file, nodes, client, definition } of scenarios) {
    const clientProblem = client && findProgramProblem(client.command);
    if (clientProblem !== undefined) throw programFlagError('client', clientProblem);
    for (const { id, run } of nodes) {
      if ('reference' in run && definition.program === undefined && !external.includes(id))
        throw noProgramError(definition, id);
      if (!('command' in run) || external.includes(id)) continue;
      const problem = findProgramProblem(run.command);
      if (problem === undefined) continue;
      const { message, suggestion } = problem;
      if (run.where === undefined && isDefinedCommand(definition, run))
        throw definedProgramError(definition, isSystemCommand(definition, run), problem);
      if (run.where === undefined) throw programFlagError('node', problem);
      const [line, column] = run.where.split(':').map(Number) as [number, number];
      const source = readFileSync(file, 'utf8').split(/\r?\n/)[line - 1];
      const expected = 'an executable on PATH, or a path relative to the current directory';
      problems.set(`${file}:${run.where}`, {
        file,
        line,
        column,
        message,
        expected,
        ...(suggestion !== undefined && { nearest: suggestion }),
        ...(source !== undefined && { source }),
      });
    }
  }
  if (problems.size > 0) throw new ScenarioError([...problems.values()]);
}

type CommandFlag = 'node' | 'client' | 'program';

/** Throws UsageError if the command given with one of these flags cannot be started. */
export function ensureNodeCommandRunnable(command: readonly string[], flag: CommandFlag = 'node'): void {
  const problem = findProgramProblem(command);
  if (problem !== undefined) throw programFlagError(flag, problem);
}

function noProgramError({ name, node, spec }: System, id: string): UsageError {
  if (traitsOf(spec).defaultTransport === 'stdio')
    return new UsageError(
      (nameOf) =>
        `${id} has no program to run, because ${name} has no built-in node. Pass your Maelstrom node with ${nameOf('--node')} COMMAND, or set "nodes: {run: {command: [...]}}" in the scenario. Example nodes are in ${join(PACKAGE_ROOT, 'examples', 'maelstrom')}.`,
    );
  const remedy = (flag: string) =>
    node === undefined
      ? `Pass ${flag} COMMAND, set "nodes: {run: {command: [...]}}" in the scenario, or add "node" to the system.`
      : 'Remove "run: reference" from the scenario to use the node that the system names.';
  return new UsageError(
    (nameOf) =>
      `${id} has no program to run, because ${name} has no reference implementation. ${remedy(nameOf('--node'))}`,
  );
}

interface ProgramProblem {
  message: string;
  suggestion: string | undefined;
}

/** A packed specification names a reference node that it does not contain. */
function definedProgramError(
  { file, name }: System,
  isNode: boolean,
  { message, suggestion }: ProgramProblem,
): UsageError {
  const hint = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const problem = `of ${file ?? name} cannot be started: ${message}.${hint}`;
  if (!isNode) return new UsageError(`a mutant ${problem}`);
  return new UsageError(
    (nameOf) => `the node ${problem} To test a node of your own, pass ${nameOf('--node')} COMMAND.`,
  );
}

function programFlagError(flag: CommandFlag, { message, suggestion }: ProgramProblem): UsageError {
  const hint = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  return new UsageError(
    (nameOf) =>
      `${nameOf(`--${flag}`)}: ${message}.${hint} Expected a program and its arguments, such as "python3 my_${flag}.py".`,
  );
}

function findProgramProblem(command: readonly string[]): ProgramProblem | undefined {
  const program = command[0]!;
  const why = whyNotRunnable(program);
  const script = why === undefined ? findMissingScript(command) : undefined;
  if (script !== undefined) {
    const suggestion = didYouMean(basename(script), listDirectory(dirname(script)));
    const message = `the ${program} script "${script}" does not exist`;
    return { message, suggestion: suggestion === undefined ? undefined : join(dirname(script), suggestion) };
  }
  if (why === undefined) return undefined;
  const [first, ...rest] = program.trim().split(/\s+/);
  if (rest.length > 0 && whyNotRunnable(first!) === undefined) {
    const words = [first, ...rest, ...command.slice(1)].join(', ');
    return {
      message: `"${program}" ${why}. A program and its arguments must be separate words`,
      suggestion: `[${words}]`,
    };
  }
  const suggestion = program.includes('/')
    ? undefined
    : didYouMean(program, searchPathFolders(process.env).flatMap(listDirectory));
  return { message: `"${program}" ${why}`, suggestion };
}

function listDirectory(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
