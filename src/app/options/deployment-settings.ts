import { createScenarioDocument } from '../../engine/scenario/document.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { ScenarioError, type ScenarioProblem } from '../../engine/scenario/scenario-error.js';
import { MAX_SCENARIO_NODES } from '../../engine/scenario/schema/nodes.js';
import { readYaml } from '../../engine/scenario/yaml/tree.js';
import { parseCountFlag } from '../bench/bench-flags.js';
import { UsageError } from '../usage-error.js';
import type { ParsedOptions } from './run-request.js';

/** The options that describe a cluster, for commands that have no scenario file. */
type DeploymentSettings = Pick<ParsedOptions, 'nodes' | 'config' | 'mutant' | 'node' | 'mix'>;

/** Returns the `nodes` and `config` of a scenario: the given defaults, overridden by the flags. Throws UsageError. */
export function applyDeploymentFlags(count: number, config: Record<string, unknown>, flags: DeploymentSettings) {
  if (flags.mutant !== undefined && flags.node !== undefined && flags.mix !== true)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--mutant')} cannot be combined with ${nameOf('--node')}, because each replaces the program of every node.`,
    );
  return {
    nodes: {
      count: flags.nodes === undefined ? count : parseCountFlag('--nodes', flags.nodes, MAX_SCENARIO_NODES),
      ...(flags.mutant !== undefined && { run: { mutant: flags.mutant } }),
    },
    config: Object.fromEntries([...Object.entries(config), ...(flags.config ?? []).flatMap(parseSettings)]),
  };
}

/** Opens a scenario with the settings of `--config`. Throws UsageError if it is valid only without them, and otherwise what `open` throws. */
export function openWithSettings(
  flags: readonly string[] = [],
  open: (config?: Scenario['config']) => Scenario,
): Scenario {
  if (flags.length === 0) return open();
  try {
    return open(Object.fromEntries(flags.flatMap(parseSettings)));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const { file } = open();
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
  return Object.entries(parseMapFlag('--config', text.replace(/^(\w+)=/, '$1: '), 'items=1000'));
}

/** Parses a YAML map in flow style, whose outer braces are optional. */
export function parseMapFlag(flag: string, text: string, example: string): object {
  const invalid = (why: string) =>
    new UsageError((nameOf) => `${nameOf(flag)} "${text}" is invalid: ${why}. Example: ${nameOf(flag)} "${example}"`);
  const source = text.trimStart().startsWith('{') ? text : `{${text}}`;
  const tree = readYaml(source, (_offset, message) => {
    throw invalid(message);
  });
  if (tree?.kind !== 'map') throw invalid('it is not a YAML map');
  const document = createScenarioDocument(flag, source);
  document.setTree(tree);
  const map = document.value;
  if (Object.keys(map).length === 0) throw invalid('it is empty');
  const bare = Object.entries(map).find(([, value]) => value === null);
  if (bare !== undefined) throw invalid(`"${bare[0]}" has no value`);
  return map;
}
