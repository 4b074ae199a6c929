import { createScenarioDocument } from '../../scenario/document.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError, type ScenarioProblem } from '../../scenario/scenario-error.js';
import { MAX_SCENARIO_NODES } from '../../scenario/schema/nodes.js';
import { readYaml } from '../../scenario/yaml/tree.js';
import { fileOfScenarioPath } from '../../support/scenario-path.js';
import { UsageError } from '../usage-error.js';
import { parseCountFlag } from './numbers.js';
import type { ParsedOptions } from './run-request.js';

/** The options that describe a cluster, for commands that have no scenario file. */
type DeploymentSettings = Pick<ParsedOptions, 'nodes' | 'config' | 'mutant' | 'node' | 'mix'>;

/** Returns the `nodes` and `config` of a scenario: the given defaults, overridden by the flags. Throws UsageError. */
export function applyDeploymentFlags(count: number, config: Record<string, unknown>, flags: DeploymentSettings) {
  ensureMutantHasNodes(flags);
  return {
    nodes: {
      count: flags.nodes === undefined ? count : parseCountFlag('--nodes', flags.nodes, MAX_SCENARIO_NODES),
      ...(flags.mutant !== undefined && { run: { mutant: flags.mutant } }),
    },
    config: Object.fromEntries([...Object.entries(config), ...(flags.config ?? []).flatMap(parseSettings)]),
  };
}

/** Throws UsageError if `--node` leaves no node to run the mutant. */
export function ensureMutantHasNodes(flags: Pick<ParsedOptions, 'mutant' | 'node' | 'mix'>): void {
  if (flags.mutant !== undefined && flags.node !== undefined && flags.mix !== true)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--mutant')} cannot be combined with ${nameOf('--node')}, because each replaces the program of every node.`,
    );
}

/** Opens a scenario with the settings of `--config`. Throws UsageError if it is valid only without them, and otherwise what `open` throws. */
export function openWithSettings<Opened extends Scenario | Scenario[]>(
  flags: readonly string[] = [],
  open: (config?: Scenario['config']) => Opened,
): Opened {
  if (flags.length === 0) return open();
  try {
    return open(Object.fromEntries(flags.flatMap(parseSettings)));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const file = fileOfScenarioPath(([open()].flat()[0] as Scenario).file);
    const problem = error.problems[0]!;
    throw flagProblemError('--config', { ...problem, message: `in ${file}, ${problem.message}` });
  }
}

/** Reports a problem in a generated scenario against the flag that caused it. */
export function flagProblemError(flag: string, problem: ScenarioProblem, value?: string): UsageError {
  const expected = problem.expected === undefined ? '' : ` Expected ${problem.expected}.`;
  const nearest = problem.nearest === undefined ? '' : ` Did you mean ${problem.nearest}?`;
  return new UsageError(
    (nameOf) => `${nameOf(flag)}${value === undefined ? '' : ` "${value}"`}: ${problem.message}.${nearest}${expected}`,
  );
}

/** Parses `key=value` or a YAML map. */
export function parseSettings(text: string): [string, unknown][] {
  const example = 'items=1000';
  const key = /^([^=:{"']*)=/.exec(text)?.[1];
  if (key !== undefined && !/^\w+$/.test(key)) {
    const why = /^\w+\./.test(key)
      ? `"${key}" is a path, but only a top-level key can be set. Give the whole value of "${key.split('.')[0]}"`
      : 'the key before "=" must consist of letters, digits and underscores';
    throw invalidMapError('--config', text, why, example);
  }
  return Object.entries(parseMapFlag('--config', text, example, text.replace(/^(\w+)=/, '$1: ')));
}

function invalidMapError(flag: string, text: string, why: string, example: string): UsageError {
  return new UsageError(
    (nameOf) => `${nameOf(flag)} "${text}" is invalid: ${why}. Example: ${nameOf(flag)} "${example}"`,
  );
}

/** Parses a YAML map in flow style, whose outer braces are optional. Errors quote `text`, which the user typed. */
export function parseMapFlag(flag: string, text: string, example: string, yaml = text): object {
  const invalid = (why: string) => invalidMapError(flag, text, why, example);
  const source = yaml.trimStart().startsWith('{') ? yaml : `{${yaml}}`;
  const tree = readYaml(source, (_offset, message) => {
    throw invalid(message);
  });
  if (tree?.kind !== 'map') throw invalid('it is not a YAML map');
  const document = createScenarioDocument(flag, source);
  document.setTree(tree);
  const map = document.value;
  if (Object.keys(map).length === 0) throw invalid('it is empty');
  const bare = Object.entries(map).find(([, value]) => value === null);
  if (bare?.[0].includes('=')) throw invalid(`"${bare[0]}" is inside a YAML map, which needs ": " in place of "="`);
  if (bare !== undefined) throw invalid(`"${bare[0]}" has no value`);
  return map;
}
