import { existsSync } from 'node:fs';
import { stdioVariables } from '../../stdio/environment.js';
import { EPOCH_SECONDS } from '../lockstep/frames.js';
import type { NativeProgram, NativeServer } from './program.js';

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
  server?: NativeServer | undefined;
  /** See NetworkLayout. */
  addresses: Readonly<Record<string, string>>;
}

export const NATIVE_DATA_FOLDER = '/run/data';

/** A node that looks up an unknown name asks this address, and is refused. It is reserved for documentation. */
export const NAME_SERVER = '192.0.2.53';

/** On one core, a runtime starts fewer threads and never spins, which makes a large server much cheaper. */
const CORES = { forRaces: 2, forSpeed: 1 };
const MEMORY_KIB = 4 * 2 ** 20;
const RESIDENT_KIB = 64 * 2 ** 10;
const PAGE_KIB = 4;

/** These differ between shells, workers or runs. Even an unused variable moves the program's stack and heap. */
const UNSTABLE_VARIABLES = [
  /^(_|OLDPWD|SHLVL|SHELL|PS\d|HOSTNAME|MAIL|COLUMNS|LINES|LS_COLORS|(FORCE_|NO_)?COLOR(TERM)?|EDITOR|PAGER|TMP|TEMP)$/,
  /^(TERM(_.*)?|TMUX.*|STY|WINDOW(ID)?|(WAYLAND_)?DISPLAY|XAUTHORITY|GPG_TTY|INVOCATION_ID|JOURNAL_STREAM)$/,
  /^(SSH|SUDO|DBUS|XDG_SESSION|XDG_RUNTIME|SYSTEMD|VSCODE|GNOME|KONSOLE|KITTY|WT|WSL|BASH_FUNC)_/,
  /^(CI|NODE|INIT_CWD|NODE_UNIQUE_ID)$|^(npm|NODE_CHANNEL|NODE_TEST|JEST|VITEST|CI|GITHUB|RUNNER|ACTIONS|BUILDKITE|CIRCLE)_/,
];

/** Returns the records in the payload of `start` that describe the machine. */
export function listMachineSettings(settings: MachineSettings): string[] {
  const { node, program, server } = settings;
  const cores = server && !server.canStall ? CORES.forSpeed : CORES.forRaces;
  const addresses = { [node]: '127.0.0.1', ...settings.addresses };
  return [
    `cores=${cores}`,
    `hostname=${node}`,
    `address=${addresses[node]}`,
    `cwd=${program.cwd}`,
    ...program.argv.map((argument) => `arg=${argument}`),
    ...Object.entries(listMachineVariables(settings))
      .map(([name, value]) => `env=${name}=${value}`)
      .sort(),
    ...listPrivateFolders(program.cwd).map((folder) => `private=${folder}`),
    ...Object.entries(listFixedFiles(addresses, server === undefined, cores)).map(
      ([path, lines]) => `file=${path}\n${lines.join('\n')}\n`,
    ),
    ...Object.entries(server?.files ?? {}).map(([path, text]) => `file=${path}\n${text}`),
    ...(server?.outputs ?? []).map((path) => `output=${path}`),
    ...(server?.onTerminalOutput ? ['terminal=1'] : []),
    ...settings.lostFiles.map((path) => `lost=${path}`),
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
  const stable = Object.entries(environment).filter(
    ([name]) => !UNSTABLE_VARIABLES.some((pattern) => pattern.test(name)),
  );
  return {
    ...Object.fromEntries(stable),
    ...program.variables,
    ...(!server && { ...ofTransport, TOUCHSTONE_NODE: node }),
    ...(server?.onTerminalOutput && { TERM: 'dumb' }),
    PWD: program.cwd,
    TMPDIR: '/run/tmp',
    TZ: 'UTC',
    PYTHONDONTWRITEBYTECODE: '1',
  };
}

/** A folder inside another is private already. */
function listPrivateFolders(cwd: string): string[] {
  const folders = [...new Set(['/tmp', '/var/tmp', cwd])].filter((folder) => folder !== '/' && existsSync(folder));
  return folders.filter((folder) => !folders.some((other) => folder.startsWith(`${other}/`)));
}

/** Returns the lines of the files from which runtimes size their heaps and pools. See proc(5). */
function listFixedFiles(
  addresses: MachineSettings['addresses'],
  isNode: boolean,
  coreCount: number,
): Record<string, string[]> {
  const cores = Array.from({ length: coreCount }, (_, core) => core);
  const allCores = [`0-${coreCount - 1}`];
  const pages = RESIDENT_KIB / PAGE_KIB;
  const sizes = (names: string[], kib: number) => names.map((name) => `${name}:\t${kib} kB`);
  return {
    '/proc/cpuinfo': cores.flatMap((core) => [
      `processor\t: ${core}`,
      'model name\t: Simulated CPU',
      'cpu MHz\t\t: 1000.000',
      'physical id\t: 0',
      `siblings\t: ${coreCount}`,
      `core id\t\t: ${core}`,
      `cpu cores\t: ${coreCount}`,
      'flags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 lm',
      '',
    ]),
    '/proc/meminfo': [
      ...sizes(['MemTotal', 'MemFree', 'MemAvailable'], MEMORY_KIB),
      ...sizes(['Buffers', 'Cached', 'Active', 'Inactive', 'SwapTotal', 'SwapFree', 'Shmem'], 0),
    ],
    '/proc/stat': [
      ...[' ', ...cores].map((core) => `cpu${core}${' 0'.repeat(10)}`),
      'ctxt 0',
      `btime ${EPOCH_SECONDS}`,
    ],
    '/proc/loadavg': ['0.00 0.00 0.00 1/1 2'],
    '/proc/uptime': ['1000.00 1000.00'],
    '/proc/self/stat': [
      `2 (node) R 1 2 2 0 -1${' 0'.repeat(9)} 20 0 1 0 0 ${RESIDENT_KIB * 1024} ${pages}${' 0'.repeat(28)}`,
    ],
    '/proc/self/statm': [`${pages} ${pages} 0 0 0 0 0`],
    '/proc/self/status': [
      'Name:\tnode',
      'State:\tR (running)',
      'TracerPid:\t0',
      ...sizes(['VmPeak', 'VmSize', 'VmHWM', 'VmRSS'], RESIDENT_KIB),
      'Threads:\t1',
    ],
    '/sys/devices/system/cpu/online': allCores,
    '/sys/devices/system/cpu/possible': allCores,
    '/sys/devices/system/cpu/present': allCores,
    '/etc/hosts': [
      '127.0.0.1 localhost',
      '::1 localhost',
      ...Object.entries(addresses).map(([name, host]) => `${host} ${name}`),
    ],
    '/etc/resolv.conf': isNode ? [`nameserver ${NAME_SERVER}`] : [],
    '/etc/nsswitch.conf': ['passwd: files', 'group: files', isNode ? 'hosts: files dns' : 'hosts: files'],
  };
}
