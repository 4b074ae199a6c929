import { existsSync } from 'node:fs';
import { stdioVariables } from '../../../hosts/stdio/environment.js';
import { NAME_SERVER } from '../network/name-server.js';
import { listFixedFiles, listSysFiles, type MachineDescription, type MachineFiles } from './machine-files.js';
import type { NativeProgram, NativeServer } from './program.js';
import { normalizeSearchPath } from './search-path.js';

/** What a program sees of its machine. See "Settings" in links/native/README.md. */
export interface MachineSettings {
  node: string;
  program: NativeProgram;
  /** The user's environment. */
  environment: Record<string, string>;
  /** Present if the node uses NATS. */
  natsVariables?: Record<string, string> | undefined;
  /** What earlier incarnations wrote outside the data folder. */
  lostFiles: readonly string[];
  /** The modes of the named pipes that they left in the data folder, by path. */
  pipes: ReadonlyMap<string, number>;
  /** See SimulatedClock. */
  epoch: number;
  server?: NativeServer | undefined;
  /** See NetworkLayout. */
  addresses: Readonly<Record<string, string>>;
  hasNameServer?: boolean | undefined;
}

export const NATIVE_DATA_FOLDER = '/run/data';

/** On one core, a runtime starts fewer threads and never spins, which makes a large server much cheaper. */
const CORES = { forRaces: 2, forSpeed: 1 };
const TEMPORARY_FOLDERS = ['/tmp', '/var/tmp'];
const USER_FOLDER_VARIABLES = ['XDG_CACHE_HOME', 'XDG_CONFIG_HOME', 'XDG_DATA_HOME', 'XDG_STATE_HOME'];
/** The link creates it, with links to the entries of the user's home folder. */
export const SPARE_HOME = '/run/home';

/** The link runs every program as this user. */
const NEUTRAL_USER = { USER: 'nobody', LOGNAME: 'nobody' };
const FIXED_VARIABLES = { TMPDIR: '/run/tmp', TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1' };

/** These differ between shells, workers or runs. Even an unused variable moves the program's stack and heap. */
const UNSTABLE_VARIABLES = [
  /^(_|OLDPWD|SHLVL|SHELL|PS\d|HOSTNAME|MAIL|COLUMNS|LINES|LS_COLORS|(FORCE_|NO_)?COLOR(TERM)?|EDITOR|PAGER|TMP|TEMP)$/,
  /^(TERM(_.*)?|TMUX.*|STY|WINDOW(ID)?|(WAYLAND_)?DISPLAY|XAUTHORITY|GPG_TTY|INVOCATION_ID|JOURNAL_STREAM)$/,
  /^(SSH|SUDO|DBUS|XDG_SESSION|XDG_RUNTIME|SYSTEMD|VSCODE|GNOME|KONSOLE|KITTY|WT|WSL|BASH_FUNC)_/,
  /^(CI|NODE|INIT_CWD|NODE_UNIQUE_ID)$|^(npm|NODE_CHANNEL|NODE_TEST|JEST|VITEST|CI|GITHUB|RUNNER|ACTIONS|BUILDKITE|CIRCLE)_/,
];

/** Returns the records in the payload of `start` that describe the machine. */
export function listMachineSettings(settings: MachineSettings): string[] {
  const { node, program, server, epoch } = settings;
  const cores = server && !server.canStall ? CORES.forSpeed : CORES.forRaces;
  const addresses = { [node]: '127.0.0.1', ...settings.addresses };
  const nameServer = server && !settings.hasNameServer ? undefined : NAME_SERVER;
  const machine = { hostname: node, addresses, coreCount: cores, epoch, nameServer };
  const variables: Record<string, string> = {
    HOME: SPARE_HOME,
    ...listMachineVariables(settings),
  };
  const home = variables.HOME!;
  const searchPath = normalizeSearchPath(variables.PATH, program);
  variables.PATH = searchPath.PATH;
  variables.HOME = server?.variables?.HOME ?? program.variables.HOME ?? SPARE_HOME;
  return [
    `epoch=${epoch}000000000`,
    `cores=${cores}`,
    `hostname=${node}`,
    `address=${addresses[node]}`,
    `cwd=${program.cwd}`,
    ...program.argv.map((argument) => `arg=${argument}`),
    ...Object.entries(variables)
      .map(([name, value]) => `env=${name}=${value}`)
      .sort(),
    `bin=${searchPath.forwarders}`,
    ...listFileRecords(machine, program.cwd, home, variables),
    ...Object.entries(server?.files ?? {}).map(([path, text]) => `file=${path}\n${text}`),
    ...Object.entries(server?.blobs ?? {}).map(
      ([path, bytes]) => `blob=${path}\n${Buffer.from(bytes).toString('hex')}`,
    ),
    ...Object.entries(server?.redirects ?? {}).map(([ending, path]) => `redirect=${ending}\n${path}`),
    ...(server?.outputs ?? []).map((path) => `output=${path}`),
    ...(server?.onTerminalOutput ? ['terminal=1'] : []),
    ...(server?.onLookup ? ['lookups=1'] : []),
    ...settings.lostFiles.map((path) => `lost=${path}`),
    ...[...settings.pipes].map(([path, mode]) => `pipe=${mode} ${path}`),
  ];
}

export function listMachineVariables({
  node,
  program,
  environment,
  server,
  natsVariables,
}: Pick<MachineSettings, 'node' | 'program' | 'environment' | 'server' | 'natsVariables'>): Record<string, string> {
  const ofTransport = natsVariables
    ? { ...natsVariables, TOUCHSTONE_DATA_DIR: NATIVE_DATA_FOLDER }
    : stdioVariables(NATIVE_DATA_FOLDER);
  return {
    ...Object.fromEntries(listStableVariables(environment)),
    ...NEUTRAL_USER,
    ...program.variables,
    ...(!server && { ...ofTransport, TOUCHSTONE_NODE: node }),
    ...(server?.onTerminalOutput && { TERM: 'dumb' }),
    PWD: program.cwd,
    ...FIXED_VARIABLES,
    ...server?.variables,
  };
}

function listStableVariables(environment: Record<string, string>): [string, string][] {
  return Object.entries(environment).filter(([name]) => !UNSTABLE_VARIABLES.some((pattern) => pattern.test(name)));
}

/** Returns those of the user's variables that reach a machine as they are. */
export function selectPassedVariables(environment: Record<string, string>): Record<string, string> {
  const replaced = ['PWD', 'HOME', 'PATH', ...Object.keys(FIXED_VARIABLES), ...Object.keys(NEUTRAL_USER)];
  return Object.fromEntries(listStableVariables(environment).filter(([name]) => !replaced.includes(name)));
}

/** The link skips a folder that is already private as a part of another, so the outer ones come first. */
function listPrivateFolders(folders: readonly (string | undefined)[]): string[] {
  return [...new Set(folders)]
    .filter((folder): folder is string => folder !== undefined && isHostFolder(folder))
    .sort((a, b) => a.length - b.length);
}

function isHostFolder(path: string): boolean {
  return /^\/(?!$|run\/|dev\/)/.test(path) && existsSync(path);
}

function formatFiles(key: string, files: MachineFiles): string[] {
  return Object.entries(files).map(([path, lines]) => `${key}=${path}\n${lines.join('\n')}\n`);
}

function listFileRecords(
  machine: MachineDescription,
  cwd: string,
  home: string,
  variables: Record<string, string>,
): string[] {
  const own = [home, `${home}/.cache`, ...USER_FOLDER_VARIABLES.map((name) => variables[name])];
  return [
    ...listPrivateFolders([...TEMPORARY_FOLDERS, cwd, ...own]).map((folder) => `private=${folder}`),
    // The member may have one in its own folder, and create it later.
    ...(`${home}/`.startsWith(`${NATIVE_DATA_FOLDER}/`) ? [] : [`home=${home}`]),
    ...formatFiles('file', listFixedFiles(machine, variables.HOME!)),
    ...formatFiles('sys', listSysFiles(machine)),
  ];
}
