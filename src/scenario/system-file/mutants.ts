import { dirname } from 'node:path';
import { traitsOf } from '../../history/traits.js';
import { requirementsOf } from '../../system/requirements.js';
import type { Mutant, System } from '../../system/system.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { resolveNodeCommand } from './compile.js';
import type { MutantEntry, SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

/** The checks read these settings too, so a mutant that changed one would be held to another standard. */
const CHECKED_SETTINGS = ['balances', 'accounts', 'initialBalance', 'consistency', 'negativeBalances'];

/** Returns the mutants of a system file. Those of an extended system remain only while its reference implementation does. */
export function compileMutants(source: SystemFileSource, document: SystemDocument, system: System): System['mutants'] {
  const inherited = system.node === undefined ? system.mutants : {};
  const own = Object.entries(document.mutants ?? {}).map(([name, definition]) => {
    checkChange(source, name, definition, system);
    checkBreaks(source, name, definition, system);
    return [name, toMutant(definition, system, dirname(source.file))];
  });
  return { ...inherited, ...Object.fromEntries(own) };
}

function toMutant({ description, config, node, breaks }: MutantEntry, system: System, folder: string): Mutant {
  const settings = Object.entries(config ?? {}).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return {
    bug: description ?? [...(node?.command ?? []), ...settings].join(' '),
    kills: [],
    ...(config && { config }),
    // Only the command has to be repeated.
    ...(node && { node: resolveNodeCommand({ ...system.node, ...node }, folder) }),
    ...(breaks !== undefined && { breaks }),
  };
}

function checkChange(source: SystemFileSource, name: string, { config, node }: MutantEntry, system: System): void {
  const path = ['mutants', name];
  const reject = (message: string, expected: string, ...keys: string[]) =>
    source.report({ path: [...path, ...keys], key: true, message, expected });
  if (config === undefined && node === undefined)
    reject(`the mutant ${name} changes nothing`, '"config" with a setting that turns its bug on, or "node"');
  else if (node !== undefined && !traitsOf(system.spec).recordsTestedProcesses)
    reject('a system with members has no node', '"config", with {config.KEY} in the command of a member', 'node');
  else if ((node ?? system.node ?? system.program) === undefined)
    reject(`the mutant ${name} has no program to run`, '"node" at the top level, or in this mutant');
  const { properties = {} } = system.configSchema as { properties?: Record<string, GrammarSchema> };
  for (const [key, value] of Object.entries(config ?? {})) {
    if (CHECKED_SETTINGS.includes(key))
      reject(`a mutant cannot set ${key}, which the checks read`, 'a setting that only the nodes read', 'config', key);
    else if (Object.hasOwn(properties, key)) source.validate(properties[key], value, [...path, 'config', key]);
    else
      source.report({
        ...unknownNameFields('setting', key, Object.keys(properties)),
        path: [...path, 'config', key],
        key: true,
        expected: 'a key that has a default under "config"',
      });
  }
}

function checkBreaks(source: SystemFileSource, name: string, { breaks }: MutantEntry, system: System): void {
  if (breaks === undefined && system.ownRequirements === undefined) return;
  const known = requirementsOf({ ...system, file: source.file }).map((one) => one.name);
  const path = ['mutants', name];
  if (breaks === undefined)
    source.report({ path, key: true, message: '"breaks" is missing', expected: 'the requirement that its bug breaks' });
  else if (known.length === 0)
    source.report({
      path: [...path, 'breaks'],
      message: `${system.name} has no named requirements`,
      expected: '"specification" at the top level, or no "breaks"',
    });
  else if (!known.includes(breaks))
    source.report({ path: [...path, 'breaks'], ...unknownNameFields('requirement', breaks, known) });
}
