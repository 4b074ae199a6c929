import { createHash } from 'node:crypto';
import type { Header } from '../../../history/header.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { inheritForNode, pickVariables } from '../../../support/processes/inherited-variables.js';
import {
  findCommandInputs,
  listProgramSources,
  type ProgramInputs,
} from '../../../support/user-code/program-sources.js';
import { digestExecutable, holdsCode, identifyNativeRun } from './identity.js';
import { findNativeProgram } from './program.js';
import { selectPassedVariables } from './settings.js';

/**
 * Describes what a native run depends on besides its seed, so that a replay can tell a changed program from a changed
 * environment. Histories are shared, so whatever may hold a secret contributes only one byte of its digest. That byte
 * shows 255 of 256 changes, and cannot confirm a guess, because one in 256 of all values has it.
 */

export interface NativeInputs {
  /** The commands that run besides those of nodes and clients. */
  programs: string[][];
  inputs: ProgramInputs[];
  /** The variables under `inheritEnv`. */
  listed: readonly string[] | undefined;
  inherited: Record<string, string>;
}

export function findNodeInputs({ nodes }: Scenario, commands: readonly (readonly string[])[]): NativeInputs {
  const listed = nodes.flatMap(({ run }) => ('command' in run && run.inheritEnv) || []);
  const inputs = commands.map((command) => findCommandInputs(findNativeProgram(command)));
  return { programs: [], inputs, listed, inherited: inheritForNode(listed) };
}

export function describeNativeInputs(
  { programs, inputs, listed, inherited }: NativeInputs,
  nodeCommands: readonly (readonly string[])[],
): NonNullable<Header['native']> {
  const parts = [...digestFiles(programs, inputs), ...inputs.map(({ text }) => digestToByte(text))];
  const passed = {
    ...selectPassedVariables(inherited),
    ...pickVariables(inherited, listed),
  };
  return {
    ...identifyNativeRun([...nodeCommands, ...programs]),
    sources: digestParts(parts),
    variables: Object.entries(passed)
      .map(([name, value]) => `${encodeURIComponent(name)} ${digestToByte(`${name}=${value}`)}`)
      .sort(),
  };
}

function digestFiles(programs: string[][], inputs: ProgramInputs[]): (string | undefined)[] {
  return listProgramSources([...programs.flat(), ...inputs.flatMap((input) => input.paths)]).map((file) =>
    holdsCode(file) ? digestExecutable(file) : digestToByte(digestExecutable(file) ?? ''),
  );
}

function digestParts(parts: (string | undefined)[]): string {
  return createHash('sha256')
    .update([...new Set(parts)].sort().join())
    .digest('hex');
}

function digestToByte(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 2);
}
