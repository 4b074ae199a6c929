import { applyDeploymentFlags, flagProblemError } from '../../../app/options/deployment-settings.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { UsageError } from '../../../app/usage-error.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import type { System } from '../../../system/system.js';
import { courseOf } from '../banks/courses.js';
import type { InputSettings } from '../course/assignment.js';
import { parseLiveScenario } from '../live/live-scenario.js';

/** The flags that accompany an assignment input. */
export interface InputSettingFlags {
  config?: readonly string[] | undefined;
  sets?: string | undefined;
}

/** Parses and validates those flags. Throws UsageError. */
export function parseInputSettings(system: System, flags: InputSettingFlags): InputSettings {
  if (flags.sets === undefined) return parseConfig(system, flags);
  if (courseOf(system)?.prompt.hasSets !== true)
    throw new UsageError(`--sets cannot be used with inputs of ${system.name}, because they have no sets.`);
  return { ...parseConfig(system, flags), sets: parseSetRanges(flags.sets) };
}

/** Converts those flags back to arguments. */
export function formatInputSettings({ config, sets }: InputSettingFlags): string[] {
  return [...formatOptions({ config }, ['config']), ...(sets === undefined ? [] : ['--sets', sets])];
}

function parseSetRanges(text: string): [number, number][] {
  return text.split(',').map((range) => {
    const [, first, last = first] = /^\s*(\d{1,9})\s*(?:-\s*(\d{1,9})\s*)?$/.exec(range) ?? [];
    if (Number(first) <= Number(last)) return [Number(first), Number(last)];
    throw new UsageError(`--sets must list numbers or ascending ranges, such as 1,3,5-7, but got "${text}".`);
  });
}

function parseConfig(system: System, flags: InputSettingFlags): InputSettings {
  if (flags.config === undefined) return {};
  const countNodes = courseOf(system)?.prompt.countNodes;
  if (countNodes === undefined)
    throw new UsageError(`--config cannot be used with inputs of ${system.name}, because they describe their cluster.`);
  const { config } = applyDeploymentFlags(1, {}, { config: flags.config });
  const nodes = { count: countNodes(config) };
  try {
    parseLiveScenario({ scenario: '--config', system: system.name, nodes, config }, '--config');
  } catch (error) {
    throw error instanceof ScenarioError ? flagProblemError('--config', error.problems[0]!) : error;
  }
  return config;
}
