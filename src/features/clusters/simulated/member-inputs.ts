import { join } from 'node:path';
import type { Scenario } from '../../../scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { locateExecutable } from '../../../support/processes/executable-check.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import type { ProgramInputs } from '../../../support/user-code/program-sources.js';
import { digestExecutable, holdsCode } from '../../simulators/native/identity.js';
import type { NativeInputs } from '../../simulators/native/native-inputs.js';
import { listMemberGroups, type MembersPlan } from '../adapter/api/members.js';
import { memberSearchPath } from '../members/requirements.js';
import { listMemberPrograms } from './programs.js';

const DEPENDENCY_FILES = [
  'package-lock.json',
  'pnpm-lock.yaml',
  'yarn.lock',
  'requirements.txt',
  'uv.lock',
  'poetry.lock',
];

export function findMemberInputs(plan: MembersPlan, config: Scenario['config']): NativeInputs {
  const listed = plan.members.inheritEnv;
  return {
    programs: [[process.execPath], ...listMemberPrograms(plan)],
    inputs: [findTemplateInputs(plan, config)],
    listed,
    inherited: inheritForMember(listed),
  };
}

export function findTemplateInputs(plan: MembersPlan, config: Scenario['config']): ProgramInputs {
  const templates = listMemberGroups(plan.members).flatMap(
    ({ group: { command, install = '', migrate = [], env = {}, files = {}, copies = {} } }) => [
      command,
      install,
      ...[migrate].flat(),
      ...Object.values(copies).map(digestExecutable),
      ...[...Object.entries(env), ...Object.entries(files)].flat(),
    ],
  );
  const text = templates
    .join('\n')
    .replace(/\{config\.(\w+)\}/g, (_, key) => `${config[key]}`)
    .replaceAll(`${plan.folder}/`, '{folder}/');
  const own = [...text.matchAll(/\{folder\}([\w./-]*)/g)].map(([, path]) => path!);
  const elsewhere = (text.match(/(?<![\w}./-])\/(?!proc\/|sys\/|dev\/)[\w./-]+/g) ?? []).filter(holdsCode);
  // The main program may be a setting, as in "{config.program} --flag".
  const main = locateExecutable(/[^\s]*/.exec(text)![0], { PATH: memberSearchPath(plan) });
  return {
    paths: [
      ...(plan.adapter === undefined ? [] : [plan.adapter]),
      ...[...own, ...DEPENDENCY_FILES].map((path) => join(plan.folder, path)),
      ...elsewhere,
      ...(main ? [main] : []),
    ],
    text: text.replaceAll(PACKAGE_ROOT, '') + (JSON.stringify(plan.requests) ?? ''),
  };
}
