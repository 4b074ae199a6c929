import { statSync } from 'node:fs';
import { openWithSettings } from '../../../app/options/deployment-settings.js';
import { resolveScenarioFiles } from '../../../app/scenario-files.js';
import { findSystemFileArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { openCombinations } from '../../../run/open-scenario.js';
import { isSystemText } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { readSourceFile } from '../../../scenario/source-file.js';
import { isSystemPath } from '../../../scenario/system-file/load.js';

/**
 * Opens each combination of the scenario that the argument of `explore` names, or returns undefined if it names a system. A system's name that
 * also matches exactly one scenario, as `echo` does, means that scenario. Throws UsageError or ScenarioError.
 */
export function openExploredScenarios(argument: string, settings?: readonly string[]): Scenario[] | undefined {
  // The settings must not decide what the argument names, so they apply afterwards.
  return findScenarios(argument)?.flatMap((scenario) =>
    settings === undefined
      ? scenario
      : openWithSettings(settings, (config) => openCombinations(scenario.file, undefined, config)),
  );
}

function findScenarios(argument: string): Scenario[] | undefined {
  if (Object.hasOwn(SYSTEMS, argument)) return openNamesake(argument);
  const isSystemFolder = (findSystemFileArgument(argument) ?? argument) !== argument;
  if (isSystemFolder) return undefined;
  const [path, ...more] = resolveScenarioFiles([argument], { otherNames: Object.keys(SYSTEMS) });
  if (more.length > 0)
    throw new UsageError(`explore runs one scenario, but ${argument} matches ${more.length + 1}. Name one of them.`);
  try {
    return openCombinations(path!);
  } catch (error) {
    if (error instanceof ScenarioError && isSystemFile(argument)) return undefined;
    throw error;
  }
}

/** A file or folder with the name of a system is often the user's program. */
function openNamesake(name: string): Scenario[] | undefined {
  let files: string[];
  try {
    files = resolveScenarioFiles([name]);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
  if (files.length > 1) return undefined;
  try {
    return openCombinations(files[0]!);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}

function isSystemFile(path: string): boolean {
  if (!isSystemPath(path) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  return !/\.ya?ml$/i.test(path) || isSystemText(readSourceFile(path, 'scenario'));
}
