import { isDeepStrictEqual } from 'node:util';
import { flagOfOption, optionSpecOf, VERDICT_OPTIONS } from '../../../app/options/option-table.js';
import { OPTION_VALUES } from '../../../app/options/option-values.js';
import { runRequirementsOf } from '../../../app/options/run-request.js';
import { sha256Of } from './digests.js';
import type { FileDigests, JobDescription, ProgramDigest } from './job-description.js';

/** What a message calls the two sides of a comparison, such as "the job" and "this worker". */
export type SideNames = readonly [string, string];

/** Explains why a file that is not code can make two jobs differ. */
export const NAMED_FILE_HINT =
  'every file that a command names counts as part of the program, so write logs to $TOUCHSTONE_DATA_DIR';

/** Returns a digest that is equal for two descriptions exactly if `findJobDifference` finds none. */
export function jobDigest({
  version,
  build,
  system,
  scenario,
  generator,
  known = [],
  programs,
  client,
  requirements,
}: JobDescription): string {
  const code = programs.map(({ words, files, nodes, transport = 'nats' }) => [words, files, nodes, transport]);
  const required = VERDICT_OPTIONS.map((name) => runRequirementsOf(requirements)[name]);
  return sha256Of(
    JSON.stringify([version, build, system, scenario.digest, code, client, required, generator, ...known]),
  );
}

/** Names the first difference that could change a result, in a sentence without a full stop. Paths do not count. */
export function findJobDifference(a: JobDescription, b: JobDescription, sides: SideNames): string | undefined {
  const [first, second] = sides;
  const code =
    findBuildDifference(a, b, sides) ??
    findSystemDifference(a.system, b.system, sides) ??
    findNodeDifference(a.programs, b.programs, sides) ??
    findProgramDifference('client', a.client, b.client, sides);
  if (code !== undefined) return code;
  const [faultsA, faultsB] = [a, b].map(
    ({ generator }) => generator && [generator.faults, generator.profile.faultKinds],
  );
  if (faultsA && faultsB && !isDeepStrictEqual(faultsA, faultsB))
    return `${first} and ${second} generate different kinds of fault (see --with-faults and --without-faults)`;
  const [setupsA, setupsB] = [a, b].map(({ generator }) => generator && { ...generator, profile: undefined });
  if (!isDeepStrictEqual(setupsA, setupsB))
    return `${first} and ${second} do not generate scenarios for the same clusters`;
  if (!isDeepStrictEqual(a.generator, b.generator))
    return `the nodes behaved differently in the pilot runs of ${first} and ${second}`;
  if (a.scenario.digest !== b.scenario.digest)
    return `the scenario of ${first} (${a.scenario.file}) differs from that of ${second} (${b.scenario.file})`;
  if (!isDeepStrictEqual(a.known ?? [], b.known ?? []))
    return `${first} and ${second} differ in the findings of --known`;
  const option = VERDICT_OPTIONS.find(
    (name) => runRequirementsOf(a.requirements)[name] !== runRequirementsOf(b.requirements)[name],
  );
  if (option === undefined) return undefined;
  return optionSpecOf(option).value === OPTION_VALUES.switch
    ? `only one of ${first} and ${second} has ${flagOfOption(option)}`
    : `${first} and ${second} differ in ${flagOfOption(option)}`;
}

/** Whether two jobs have the same commands, but the files that those commands name differ. */
export function haveDifferentProgramFiles(a: JobDescription, b: JobDescription): boolean {
  const areEqual = (key: keyof ProgramDigest): boolean => {
    const valuesOf = ({ programs, client }: JobDescription) => [...programs, client].map((program) => program?.[key]);
    return isDeepStrictEqual(valuesOf(a), valuesOf(b));
  };
  return areEqual('words') && !areEqual('files');
}

type Build = Pick<JobDescription, 'version' | 'build'>;

export function findBuildDifference(a: Build, b: Build, [first, second]: SideNames): string | undefined {
  if (a.version !== b.version) return `${first} uses Touchstone ${a.version}, but ${second} uses ${b.version}`;
  if (a.build === b.build) return undefined;
  return `${first} and ${second} use different builds of Touchstone ${a.version} (${abbreviate(a.build)} and ${abbreviate(b.build)})`;
}

export function findSystemDifference(
  a: JobDescription['system'],
  b: JobDescription['system'],
  sides: SideNames,
): string | undefined {
  if (a.name !== b.name) return `${sides[0]} uses the system ${a.name}, but ${sides[1]} uses ${b.name}`;
  return findFileDifference('system', a.files ?? {}, b.files ?? {}, sides);
}

function findNodeDifference(a: JobDescription['programs'], b: JobDescription['programs'], sides: SideNames) {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const difference = findProgramDifference('node', a[i], b[i], sides);
    if (difference !== undefined) return difference;
    if (!isDeepStrictEqual(a[i]!.nodes, b[i]!.nodes))
      return `${sides[0]} runs the program as ${a[i]!.nodes.join(', ')}, but ${sides[1]} as ${b[i]!.nodes.join(', ')}`;
    if ((a[i]!.transport ?? 'nats') !== (b[i]!.transport ?? 'nats'))
      return `${sides[0]} and ${sides[1]} differ in the node's transport`;
  }
  return undefined;
}

/** An undefined program stands for the built-in one. */
export function findProgramDifference(
  role: 'node' | 'client',
  a: ProgramDigest | undefined,
  b: ProgramDigest | undefined,
  sides: SideNames,
): string | undefined {
  if (JSON.stringify(a?.words) === JSON.stringify(b?.words))
    return findFileDifference(role, a?.files ?? {}, b?.files ?? {}, sides);
  const [first, second] = [a, b].map((one) => (one ? `the ${role} "${one.words.join(' ')}"` : `the built-in ${role}`));
  return `${sides[0]} runs ${first}, but ${sides[1]} runs ${second}`;
}

function findFileDifference(owner: string, a: FileDigests, b: FileDigests, [first, second]: SideNames) {
  const left = new Map(Object.entries(a));
  const right = new Map(Object.entries(b));
  // A changed file comes first, because a changed import also explains a missing one.
  for (const [name, digest] of left) {
    const other = right.get(name) ?? digest;
    if (other !== digest)
      return `the ${owner}'s file ${name} differs between ${first} (SHA-256 ${abbreviate(digest)}) and ${second} (${abbreviate(other)})`;
  }
  const lone = [...left.keys(), ...right.keys()].find((name) => left.has(name) !== right.has(name));
  if (lone === undefined) return undefined;
  const [having, lacking] = left.has(lone) ? [first, second] : [second, first];
  return `${having} has the ${owner}'s file ${lone}, but ${lacking} does not`;
}

function abbreviate(digest: string): string {
  return digest.slice(0, 12);
}
