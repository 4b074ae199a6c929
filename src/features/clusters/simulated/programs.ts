import { delimiter, dirname } from 'node:path';
import type { AdapterSimulator } from '../../../history/header.js';
import { compiledEntry } from '../../../support/package-root.js';
import { locateExecutable } from '../../../support/processes/executable-check.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import { refusePortableAdapter } from '../../simulators/lockstep/adapter-kind.js';
import {
  createAdapterLinkCommand,
  createNativeLinkCommand,
  type LinkCommand,
} from '../../simulators/lockstep/environment.js';
import { type NativeServer, resolveShim } from '../../simulators/native/program.js';
import { NATIVE_DATA_FOLDER } from '../../simulators/native/settings.js';
import type { AdapterSettings } from '../adapter/adapter-main.js';
import { listGroupStates } from '../adapter/api/group-state.js';
import type { TemplateScope } from '../adapter/api/member-template.js';
import type { MembersPlan } from '../adapter/api/members.js';
import { listRequiredPrograms, MEMBER_EVENT_VARIABLES, type MemberGroupSection } from '../adapter/api/members.js';
import {
  awaitProgramOnStop,
  expandAdapterVariables,
  expandMemberCommand,
  expandMemberVariables,
  NO_PROXY,
  planMembers,
  replaceShellAfterCd,
} from '../members/cluster-layout.js';
import { memberSearchPath } from '../members/requirements.js';
import { describeHostTrust } from './host-trust.js';

/** What the links start for the members of a cluster and for their adapter. */

export interface MemberSetup {
  plan: MembersPlan;
  group: MemberGroupSection;
  scope: TemplateScope;
  /** The simulation of `install` shares it with the run. See SimulatedClock. */
  epoch: number | undefined;
}

const EVENT_FILES = Object.fromEntries(MEMBER_EVENT_VARIABLES.map((name, i) => [name, `/run/events.${i}.jsonl`]));
const SETTINGS_FILE = '/run/adapter.json';

/** Threads run one at a time, so V8's helpers would only add switches. A run is too short to repay an optimizing compiler. */
const ADAPTER_FLAGS = [
  '--single-threaded',
  '--v8-pool-size=1',
  '--no-opt',
  '--no-wasm-tier-up',
  '--no-wasm-dynamic-tiering',
  '--min-semi-space-size=16',
];

/** Such a module would run before the Node.js link, in real time and with real sockets. */
const PRELOAD_FLAG = /(^|\s)(-r|--(require|import|loader|experimental-loader))\b/;

/** Asking a version manager is slow. */
const shimTargets = new Map<string, string | undefined>();

export function createMemberProgram(
  template: string,
  { plan, group, scope }: MemberSetup,
  server: NativeServer,
): LinkCommand {
  const command = expandMemberCommand(template, scope);
  const searchPath = memberSearchPath(plan);
  const found = locateExecutable(firstWordOf(command), { PATH: searchPath });
  const managed = found && shimTargets.getOrInsertComputed(found, () => resolveShim(found));
  const PATH = managed ? `${dirname(managed)}${delimiter}${searchPath}` : searchPath;
  const program = {
    argv: ['/bin/sh', '-c', template === group.command ? awaitProgramOnStop(replaceShellAfterCd(command)) : command],
    cwd: NATIVE_DATA_FOLDER,
    variables: { ...NO_PROXY, ...EVENT_FILES, PATH },
  };
  const trust = describeHostTrust(plan.members, group);
  const label = [labelOf(command), `(member ${scope.member.name})`];
  const link = createNativeLinkCommand(label, program, plan.members.inheritEnv, inheritForMember);
  return {
    ...link,
    // An installed member gets the process that it had before, whose data folder still has most of its files.
    ...(group.install !== undefined && { key: link.key + scope.member.name }),
    server: {
      ...server,
      ...trust,
      variables: { ...trust.variables, ...expandMemberVariables(group, scope) },
      outputs: Object.values(EVENT_FILES),
    },
  };
}

/** A command that ends by itself, and has nothing to read from stdin. */
export function createCommandProgram(template: string, setup: MemberSetup, server: NativeServer): LinkCommand {
  const program = createMemberProgram(template, setup, server);
  program.native!.program.argv.unshift('/bin/sh', '-c', 'exec "$0" "$@" </dev/null');
  return program;
}

export function createAdapterProgram(
  plan: MembersPlan,
  settings: Omit<AdapterSettings, 'eventFiles'>,
  listeners: Pick<NativeServer, 'onStdout' | 'onOutput'>,
  simulator: AdapterSimulator,
): LinkCommand {
  const script = [compiledEntry('src/features/clusters/adapter/adapter-main.ts'), 'cluster'];
  const program = {
    argv: simulator === 'native' ? [process.execPath, ...ADAPTER_FLAGS, ...script] : script,
    cwd: plan.folder,
    variables: {
      ...NO_PROXY,
      ...expandAdapterVariables(plan, settings.cluster),
      PATH: memberSearchPath(plan),
      TOUCHSTONE_CLUSTER: SETTINGS_FILE,
      UV_THREADPOOL_SIZE: '1',
    },
  };
  const label = [plan.adapter ?? script[0]];
  const { inheritEnv } = plan.members;
  const command =
    simulator === 'native'
      ? createNativeLinkCommand(label, program, inheritEnv, inheritForMember)
      : createAdapterLinkCommand(label, program, inheritForMember(inheritEnv));
  if (simulator === 'portable' && PRELOAD_FLAG.test(command.environment.NODE_OPTIONS ?? ''))
    throw refusePortableAdapter(command, 'NODE_OPTIONS preloads a module');
  return {
    ...command,
    server: {
      ...listeners,
      ...(simulator === 'native' && describeHostTrust(plan.members)),
      files: {
        [SETTINGS_FILE]: JSON.stringify({
          ...settings,
          states: listGroupStates(plan.members),
          eventFiles: EVENT_FILES,
        }),
      },
      outputs: Object.values(EVENT_FILES),
    },
  };
}

/** Returns the programs that the members are known to run, each with the files in {folder} that it is given. */
export function listMemberPrograms(plan: MembersPlan): string[][] {
  const PATH = memberSearchPath(plan);
  const commands = [
    ...planMembers(plan).map(({ group }) => group.command),
    ...Object.keys(listRequiredPrograms(plan.members)),
  ];
  return [...new Set(commands)].flatMap((command) => {
    const words = [firstWordOf(command), ...(command.match(/\{folder\}[\w./-]+/g) ?? [])];
    const [name, ...files] = words.map((word) => word.replace('{folder}', plan.folder));
    const path = locateExecutable(name!, { PATH });
    return path === undefined ? [] : [[path, ...files]];
  });
}

/** A script that begins with a keyword has no program to be named after. */
function labelOf(command: string): string {
  return firstWordOf(command).replace(/^(?:if|for|while|until|case|[{(].*)$/, 'sh');
}

function firstWordOf(command: string): string {
  return /^\s*(?:(?:exec|\w+=\S*)\s+)*(\S*)/.exec(command)![1]!;
}
