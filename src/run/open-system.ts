import { relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Checker, CheckerError } from '../../checkers/base/checker.js';
import { CHECKERS, isBuiltInChecker } from '../../checkers/registry.js';
import { adaptCustomChecker } from '../../checkers/verdict/custom-checker.js';
import { SYSTEMS } from '../banks/registry.js';
import type { NodeCommand } from '../hosts/process/node-command.js';
import type { Scenario } from '../scenario/scenario.js';
import { listPlannedRows } from '../scenario/section.js';
import { isSystemPath, loadSystemFile } from '../scenario/system-file/load.js';
import { SYSTEM_SECTIONS } from '../scenario/system-file/section.js';
import { addCommandSecrets, addSecrets, recordSecrets, type Secret } from '../support/secrets/redact.js';
import type { System } from '../system/system.js';

/** Each loaded system, with the secrets that loading it has found, such as those of an `envFile`. */
const systemsByPath = new Map<string, { result: System; added: Secret[] }>();

/**
 * Loads a system file, once per process. This runs the user's code, so `path` must come from the command line or from a
 * scenario file, never from a history. Throws ScenarioError or CheckerError.
 */
export function openSystemFile(path: string): System {
  const file = resolve(path);
  const loaded =
    systemsByPath.get(file) ?? recordSecrets(() => ({ ...loadSystemFile(file, { checkers: CHECKERS }), file }));
  const system = loaded.result;
  addSecrets(loaded.added);
  // A saved scenario or a history may need the password before any run has begun.
  addCommandSecrets(system.node?.command ?? []);
  ownCheckersOf(system);
  for (const section of listPlannedRows(system, SYSTEM_SECTIONS)) section.open?.(system);
  systemsByPath.set(file, loaded);
  return system;
}

/** Returns the built-in system with this name, or the system in the file with this path. */
export function findSystem(nameOrPath: string): System | undefined {
  if (isSystemPath(nameOrPath)) return openSystemFile(nameOrPath);
  return Object.hasOwn(SYSTEMS, nameOrPath) ? SYSTEMS[nameOrPath] : undefined;
}

export function isBuiltInSystem(system: System): boolean {
  return SYSTEMS[system.name] === system;
}

/** Returns the argument with which `findSystem` finds the system in another process. */
export function systemLocator(system: System): string {
  return system.file ?? system.name;
}

/** Returns the value of `system:` for a scenario file in `folder`. By default it is valid on the command line too. */
export function systemReference({ name, file }: System, folder = '.'): string {
  if (file === undefined) return name;
  const path = relative(folder, file);
  return path.startsWith('../') ? path : `./${path}`;
}

/** Whether a node runs the command from the system's definition, rather than one from a scenario or a flag. */
export function isSystemCommand({ node }: System, run: NodeCommand): boolean {
  return isDeepStrictEqual(run, node);
}

/** Whether a node runs a command that the system's definition has: its own, or that of a mutant. */
export function isDefinedCommand({ node, mutants }: System, run: NodeCommand): boolean {
  return [node, ...Object.values(mutants).map((mutant) => mutant.node)].some((one) => isDeepStrictEqual(run, one));
}

const checkersBySystem = new WeakMap<System, ReadonlyMap<string, Checker>>();

/** Returns the system's own checkers by name. Throws CheckerError if one is invalid. */
export function ownCheckersOf(system: System): ReadonlyMap<string, Checker> {
  const known = checkersBySystem.get(system);
  if (known !== undefined) return known;
  const checkers = new Map<string, Checker>();
  for (const [index, candidate] of (system.checkers ?? []).entries()) {
    const label = `checker ${candidate?.name ?? index + 1} of ${system.name}`;
    const checker = adaptCustomChecker(candidate, label);
    if (isBuiltInChecker(checker.name) || checkers.has(checker.name))
      throw new CheckerError(`${label} has the name of another checker. Rename it.`);
    checkers.set(checker.name, checker);
  }
  checkersBySystem.set(system, checkers);
  return checkers;
}

/** Whether one of the system's own checkers consists of rules that are plain functions. */
export function hasRules(system: System): boolean {
  return [...ownCheckersOf(system).values()].some(({ acceptsFinalReads }) => acceptsFinalReads !== undefined);
}

/** Whether the user's rules or model see the operations. Nothing else is then known about their arguments and results. */
export function hasOwnOracle(system: System): boolean {
  return hasRules(system) || system.model !== undefined;
}

/** A scenario without functions, which can be sent to a worker. */
export type PortableScenario = Omit<Scenario, 'definition'> & { definition: string };

export function toPortableScenario(scenario: Scenario): PortableScenario {
  return { ...scenario, definition: systemLocator(scenario.definition) };
}

export function fromPortableScenario(scenario: PortableScenario): Scenario {
  const definition = findSystem(scenario.definition)!;
  const plans = Object.entries(scenario.plans ?? {}).map(([name, plan]) => [
    name,
    withSharedParts(plan, definition.plans?.[name]),
  ]);
  return { ...scenario, definition, ...(scenario.plans && { plans: Object.fromEntries(plans) }) };
}

/** Each message to a worker brings a new copy of what a plan has from the system, but caches know those parts by their identity. */
function withSharedParts(plan: unknown, ofSystem: unknown): unknown {
  const shared = Object.entries(ofSystem ?? {}).filter(([key, part]) => isDeepStrictEqual(Object(plan)[key], part));
  return shared.length === 0 ? plan : { ...Object(plan), ...Object.fromEntries(shared) };
}
