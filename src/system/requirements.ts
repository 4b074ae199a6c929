/**
 * A system's requirements come from up to three places, in this order: the node protocol, the pages of the bank that it is or
 * extends, and the `specification` of its file. The user's specification has the last word on names and on rules.
 */

import { ruleOfFinding } from '../../checkers/base/finding-id.js';
import type { Requirement } from '../history/requirement.js';
import { traitsOf } from '../history/traits.js';
import type { Mark } from './marks.js';
import { readSpecFile } from './spec-file.js';
import type { System } from './system.js';

const NODE_PROTOCOL = 'specs/README.md';

export type SpecifiedSystem = Pick<System, 'specifications' | 'ownRequirements' | 'file' | 'outside' | 'spec'>;

/** The build writes the marks of specs/ to this file, because parsing Markdown would slow every run. */
export const SHIPPED_MARKS_FILE = 'dist/shipped-marks.json';

let marksByFile: Record<string, Mark[]> | undefined;
const requirementsBySystem = new WeakMap<SpecifiedSystem, Requirement[]>();

/** Returns the requirements of a bank or a system file. Other built-in systems have none. */
export function requirementsOf(system: SpecifiedSystem): readonly Requirement[] {
  if (!requirementsBySystem.has(system))
    requirementsBySystem.set(system, addOwnRequirements(listInherited(system), system.ownRequirements ?? []));
  return requirementsBySystem.get(system)!;
}

/** Returns the requirements of the bank whose folders in specs/ are `specifications`, with those of the node protocol. */
export function listBankRequirements(specifications: readonly string[] = []): Requirement[] {
  const bank = specifications.at(-1);
  if (bank === undefined) return [];
  const select = (file: string, owner: string) =>
    readMarks(file).flatMap(({ requirement, systems = [owner] }) => (systems.includes(bank) ? requirement : []));
  const own = specifications.flatMap((owner) => select(`specs/${owner}/README.md`, owner));
  return [...select(NODE_PROTOCOL, bank).filter(({ name }) => own.every((one) => one.name !== name)), ...own];
}

export function isOfNodeProtocol({ link }: Requirement): boolean {
  return link.startsWith(`${NODE_PROTOCOL}#`);
}

/** Whether a requirement is in the `specification` of the system's file. */
export function isOwnRequirement({ ownRequirements = [] }: SpecifiedSystem, name: Requirement['name']): boolean {
  return ownRequirements.some((one) => one.name === name);
}

function listInherited({ specifications, file, outside, spec }: SpecifiedSystem): Requirement[] {
  if (file === undefined) return listBankRequirements(specifications);
  // Servers know nothing of the node protocol. Only their adapters do, which are not under test.
  if (!traitsOf(spec).recordsTestedProcesses || outside !== undefined) return [];
  if (specifications !== undefined) return listBankRequirements(specifications);
  return readMarks(NODE_PROTOCOL).flatMap(({ requirement, systems }) =>
    systems === undefined && requirement.whyUntested === undefined ? requirement : [],
  );
}

function addOwnRequirements(inherited: readonly Requirement[], own: readonly Requirement[]): Requirement[] {
  const claimed = own.flatMap(({ rules }) => rules);
  const isFree = (rule: string) => ![rule, ruleOfFinding(rule).split('/')[0]].some((name) => claimed.includes(name));
  const yielding = inherited.map((one) => ({ ...one, rules: one.rules.filter(isFree) }));
  const kept = yielding.filter(({ name }) => own.every((one) => one.name !== name));
  // A sentence that replaces another is tested in the same way, unless it says how.
  const completed = own.map((one) => {
    const { rules = [], edges } = yielding.find(({ name }) => name === one.name) ?? {};
    return { ...(edges && { edges }), ...one, ...(one.level === 'must' && one.rules.length === 0 && { rules }) };
  });
  return [...kept, ...completed];
}

function readMarks(file: string): Mark[] {
  marksByFile ??= JSON.parse(readSpecFile(SHIPPED_MARKS_FILE));
  return marksByFile![file];
}
