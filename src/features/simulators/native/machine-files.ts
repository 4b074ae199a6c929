import { existsSync, readFileSync } from 'node:fs';

/** The text of the files that describe a simulated machine. See proc(5) and sysfs(5). */

export interface MachineDescription {
  hostname: string;
  /** By host name. */
  addresses: Readonly<Record<string, string>>;
  coreCount: number;
  /** The start of the run, in Unix seconds. */
  epoch: number;
  /** A node that asks it is refused, and a member gets an answer. */
  nameServer: string | undefined;
}

/** Lines by path. */
export type MachineFiles = Record<string, readonly string[]>;

export const MEMORY_KIB = 4 * 2 ** 20;
const RESIDENT_KIB = 64 * 2 ** 10;
const RESIDENT_PAGES = RESIDENT_KIB / 4;
const NOBODY = 65534;

/** The device, the folder, the type and the options. */
const MOUNTS = [
  ['/dev/vda', '/', 'ext4', 'rw,relatime'],
  ['proc', '/proc', 'proc', 'rw,nosuid,nodev,noexec,relatime'],
  ['sysfs', '/sys', 'sysfs', 'rw,nosuid,nodev,noexec,relatime'],
  ['cgroup2', '/sys/fs/cgroup', 'cgroup2', 'rw,nosuid,nodev,noexec,relatime'],
  ['tmpfs', '/dev/shm', 'tmpfs', 'rw,nosuid,nodev'],
] as const;

/** Under /proc/sys. */
const KERNEL_PARAMETERS = {
  'fs/aio-max-nr': 65536,
  'fs/aio-nr': 0,
  'fs/epoll/max_user_watches': 900000,
  'fs/file-max': 2 ** 31 - 1,
  'fs/file-nr': `1024\t0\t${2 ** 31 - 1}`,
  'fs/inotify/max_user_instances': 128,
  'fs/inotify/max_user_watches': 8192,
  'fs/nr_open': 2 ** 20,
  'fs/pipe-max-size': 2 ** 20,
  'kernel/cap_last_cap': 40,
  'kernel/core_pattern': 'core',
  'kernel/ngroups_max': 65536,
  'kernel/ostype': 'Linux',
  'kernel/pid_max': 2 ** 22,
  'kernel/random/entropy_avail': 256,
  'kernel/threads-max': 32768,
  'vm/dirty_background_ratio': 10,
  'vm/dirty_ratio': 20,
  'vm/max_map_count': 2 ** 20,
  'vm/mmap_min_addr': 65536,
  'vm/nr_hugepages': 0,
  'vm/overcommit_ratio': 50,
  'vm/swappiness': 60,
  'vm/zone_reclaim_mode': 0,
};

const formatSizes = (names: string[], kib: number) => names.map((name) => `${name}:\t${kib} kB`);
const listCores = (count: number) => Array.from({ length: count }, (_, core) => core);
const formatZeros = (count: number) => ' 0'.repeat(count);

/** Returns the files of /proc and /etc. They cost nothing until the program opens one. */
export function listFixedFiles(machine: MachineDescription, home: string): MachineFiles {
  const basic = listBasicFiles(machine);
  const mounts = MOUNTS.map((mount) => `${mount.join(' ')} 0 0`);
  const memoryUse = formatSizes(['Rss', 'Pss', 'Private_Dirty', 'Referenced', 'Anonymous'], RESIDENT_KIB);
  const traffic = [
    'Inter-|   Receive |  Transmit',
    ` face |${NETWORK_COUNTERS}`,
    `    lo:${formatZeros(16)}`,
    `  eth0:${formatZeros(16)}`,
  ];
  return {
    ...basic,
    ...Object.fromEntries(
      Object.entries(KERNEL_PARAMETERS).map(([name, value]) => [`/proc/sys/${name}`, [`${value}`]]),
    ),
    '/proc/meminfo': [
      ...basic['/proc/meminfo']!,
      ...formatSizes(['SwapCached', 'Dirty', 'Writeback', 'Mapped', 'Slab', 'SReclaimable', 'Committed_AS'], 0),
      ...formatSizes(['CommitLimit'], MEMORY_KIB / 2),
    ],
    '/proc/stat': [...basic['/proc/stat']!, 'intr 0', 'processes 1', 'procs_running 1', 'procs_blocked 0'],
    '/proc/cgroups': [
      '#subsys_name\thierarchy\tnum_cgroups\tenabled',
      ...['cpuset', 'cpu', 'cpuacct', 'memory', 'pids'].map((name) => `${name}\t0\t1\t1`),
    ],
    '/proc/cmdline': ['root=/dev/vda rw'],
    '/proc/diskstats': [` 254       0 vda${formatZeros(17)}`],
    '/proc/filesystems': MOUNTS.map(([device, , type]) => `${device.startsWith('/') ? '' : 'nodev'}\t${type}`),
    '/proc/mounts': mounts,
    '/proc/net/dev': traffic,
    '/proc/partitions': ['major minor  #blocks  name', '', ` 254        0  ${2 ** 28} vda`],
    '/proc/swaps': ['Filename\tType\tSize\tUsed\tPriority'],
    '/proc/vmstat': ['pgpgin', 'pgpgout', 'pswpin', 'pswpout', 'pgfault', 'pgmajfault', 'oom_kill'].map(
      (name) => `${name} 0`,
    ),
    '/proc/self/cgroup': ['0::/'],
    '/proc/self/coredump_filter': ['00000033'],
    '/proc/self/io': ['rchar', 'wchar', 'syscr', 'syscw', 'read_bytes', 'write_bytes', 'cancelled_write_bytes'].map(
      (name) => `${name}: 0`,
    ),
    '/proc/self/mountinfo': MOUNTS.map(
      ([device, folder, type, options], i) =>
        `${i + 2} ${i === 0 ? 1 : 2} 0:${i + 1} / ${folder} ${options} - ${type} ${device} rw`,
    ),
    '/proc/self/mounts': mounts,
    '/proc/self/net/dev': traffic,
    '/proc/self/oom_score': ['0'],
    '/proc/self/oom_score_adj': ['0'],
    '/proc/self/smaps': [
      '00400000-04400000 rw-p 00000000 00:00 0 [heap]',
      ...formatSizes(['Size'], RESIDENT_KIB),
      ...memoryUse,
    ],
    '/proc/self/smaps_rollup': ['00400000-04400000 ---p 00000000 00:00 0 [rollup]', ...memoryUse],
    '/etc/hostname': [machine.hostname],
    '/etc/mtab': mounts,
    // Java takes the home folder from here.
    '/etc/passwd': [...listOtherUsers(), `nobody:x:${NOBODY}:${NOBODY}:nobody:${home}:/bin/sh`],
  };
}

const NETWORK_COUNTERS =
  'bytes packets errs drop fifo frame compressed multicast|bytes packets errs drop fifo colls carrier compressed';

/** Programs list the folders of /sys, so each of these files is written at every start. An empty folder ends with a slash. */
export function listSysFiles(machine: MachineDescription): MachineFiles {
  const address = machine.addresses[machine.hostname]!;
  const bytes = (address.startsWith('127.') ? '0.0.0.0' : address).split('.').map(Number);
  const topology = listCores(machine.coreCount).flatMap((core) =>
    Object.entries({ core_id: core, physical_package_id: 0, thread_siblings_list: core }).map(([name, value]) => [
      `/sys/devices/system/cpu/cpu${core}/topology/${name}`,
      [`${value}`],
    ]),
  );
  return {
    ...listCoreRanges(machine),
    ...Object.fromEntries(topology),
    '/sys/block/': [],
    '/sys/class/net/eth0/address': [[2, 0, ...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(':')],
    '/sys/class/net/eth0/mtu': ['1500'],
    '/sys/class/net/eth0/operstate': ['up'],
    '/sys/class/net/lo/address': ['00:00:00:00:00:00'],
    '/sys/fs/cgroup/cgroup.controllers': ['cpu memory'],
    '/sys/fs/cgroup/cpu.max': ['max 100000'],
    '/sys/fs/cgroup/memory.current': [`${RESIDENT_KIB * 1024}`],
    '/sys/fs/cgroup/memory.max': ['max'],
    '/sys/kernel/mm/transparent_hugepage/enabled': ['always madvise [never]'],
    '/sys/kernel/mm/transparent_hugepage/hpage_pmd_size': [`${2 ** 21}`],
  };
}

function listCoreRanges({ coreCount }: MachineDescription): MachineFiles {
  const all = [`0-${coreCount - 1}`];
  return Object.fromEntries(['online', 'possible', 'present'].map((name) => [`/sys/devices/system/cpu/${name}`, all]));
}

let otherUsers: string[] | undefined;

/** A server's configuration may name one of the host's users. */
function listOtherUsers(): string[] {
  otherUsers ??= (existsSync('/etc/passwd') ? readFileSync('/etc/passwd', 'utf8') : '')
    .split('\n')
    .filter((line) => line !== '' && line.split(':')[2] !== `${NOBODY}`);
  return otherUsers;
}

/** Returns the files from which runtimes size their heaps and pools, and resolve names. */
function listBasicFiles({ addresses, coreCount, epoch, nameServer }: MachineDescription): MachineFiles {
  const cores = listCores(coreCount);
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
      ...formatSizes(['MemTotal', 'MemFree', 'MemAvailable'], MEMORY_KIB),
      ...formatSizes(['Buffers', 'Cached', 'Active', 'Inactive', 'SwapTotal', 'SwapFree', 'Shmem'], 0),
    ],
    '/proc/stat': [...[' ', ...cores].map((core) => `cpu${core}${formatZeros(10)}`), 'ctxt 0', `btime ${epoch}`],
    '/proc/loadavg': ['0.00 0.00 0.00 1/1 2'],
    '/proc/uptime': ['1000.00 1000.00'],
    '/proc/self/statm': [`${RESIDENT_PAGES} ${RESIDENT_PAGES}${formatZeros(5)}`],
    '/etc/hosts': [
      '127.0.0.1 localhost',
      '::1 localhost',
      ...Object.entries(addresses).map(([name, host]) => `${host} ${name}`),
    ],
    '/etc/resolv.conf': nameServer === undefined ? [] : [`nameserver ${nameServer}`],
    '/etc/nsswitch.conf': [
      'passwd: files',
      'group: files',
      nameServer === undefined ? 'hosts: files' : 'hosts: files dns',
    ],
  };
}
