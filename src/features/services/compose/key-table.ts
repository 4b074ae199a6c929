/**
 * What becomes of each key of a Compose file. A key is translated, gets a marked line, or cannot affect a run. A key that is not listed
 * here gets a marked line too, because a later version of Compose may give it any meaning.
 */
import { isPlainMap } from '../../../scenario/system-file/source.js';

/** A marked line about one key. */
export interface KeyMark {
  advice: string;
  /** Whether it also applies to a store. Touchstone starts its own server, which needs no devices or rights from the container. */
  concernsStores?: boolean;
}

interface MarkedKey extends KeyMark {
  /** Returns whether this value needs the line. By default, all do that are neither empty nor false. */
  needsMark?(value: unknown): boolean;
}

export interface KeyTable {
  translated: readonly string[];
  /** A key may be translated too, if only some of its values need a line. */
  marked: Readonly<Record<string, MarkedKey>>;
  /** The keys that cannot affect a run, under the reason. */
  inert: Readonly<Record<string, readonly string[]>>;
}

const words = (text: string) => text.trim().split(/\s+/);
const entriesOf = (value: unknown): unknown[] => (isPlainMap(value) ? Object.values(value) : [value ?? []].flat());
const isSet = (value: unknown) => entriesOf(value).some((entry) => entry !== 'false' && entry !== '');
const anyEntryHas = (keys: string[]) => (value: unknown) =>
  entriesOf(value).some((entry) => keys.some((key) => isSet(Object(entry)[key])));

const OUTSIDE_SERVER = 'Run each server that it reaches in this way as a group, and give its address under "env"';
const OWN_NAMES: MarkedKey = { advice: 'Only the names of groups resolve, so add any others to their "hosts"' };
const RIGHTS: MarkedKey = {
  advice: 'A member gets no special rights, devices or kernel settings, so check that it runs without',
};
const SHARED_NAMESPACE: MarkedKey = {
  advice: 'Members share no processes or memory, so start the programs that do in one "command"',
  needsMark: (value) => /^(?:host$|service:|container:)/.test(String(value)),
};

export const SERVICE_KEYS: KeyTable = {
  translated:
    words(`build command configs container_name depends_on deploy entrypoint env_file environment expose extends healthcheck
    hostname image links networks ports pre_start profiles restart scale secrets stop_signal volumes working_dir`),
  marked: {
    post_start: {
      advice: 'Add its commands to "migrate" if they need only the stores, or else send their requests under "given"',
      concernsStores: true,
    },
    pre_stop: { advice: 'If a graceful stop needs its commands, run them from a trap in "command"' },
    per_replica: { advice: '"migrate" runs once. If each member needs this step, begin its "command" with it' },
    provider: { advice: 'Add a group that takes the place of what the provider starts', concernsStores: true },
    models: { advice: 'Add a stub for each model as a group, and give its address under "env"' },
    external_links: { advice: OUTSIDE_SERVER },
    extra_hosts: {
      advice: OUTSIDE_SERVER,
      // A variable that names the host of the containers has its own line.
      needsMark: (value) => entriesOf(value).some((entry) => !String(entry).endsWith('host-gateway')),
    },
    network_mode: {
      advice: 'If it reaches other services through localhost, set "network: shared"',
      needsMark: SHARED_NAMESPACE.needsMark!,
      concernsStores: true,
    },
    networks: {
      advice: 'A member has no fixed address, so replace that address with a placeholder wherever it is used',
      needsMark: anyEntryHas(['ipv4_address', 'ipv6_address']),
      concernsStores: true,
    },
    dns: OWN_NAMES,
    dns_search: OWN_NAMES,
    domainname: OWN_NAMES,
    volumes_from: { advice: 'Members share no folders, so give it those files in another way', concernsStores: true },
    tmpfs: {
      advice: 'Make it write to {dir} or /tmp instead',
      needsMark: (value) => entriesOf(value).some((entry) => !/^\/tmp(?::|$)/.test(String(entry))),
    },
    umask: { advice: 'If the modes of its files matter, begin its "command" with umask' },
    use_api_socket: { advice: 'A member cannot start containers, so run those as groups' },
    ipc: SHARED_NAMESPACE,
    pid: SHARED_NAMESPACE,
    deploy: { ...RIGHTS, needsMark: (value) => isSet(Object(value).resources?.reservations?.devices) },
    ...Object.fromEntries(words('cap_add credential_spec devices gpus privileged sysctls').map((key) => [key, RIGHTS])),
  },
  inert: {
    'a run sets no limits on resources':
      words(`blkio_config cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period
      cpu_rt_runtime cpu_shares cpus cpuset mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj
      pids_limit shm_size storage_opt ulimits`),
    'they confine a container, and a member has none':
      words(`cap_drop cgroup device_cgroup_rules dns_opt group_add init isolation
      mac_address read_only runtime security_opt user userns_mode uts`),
    'a member runs from the repository, and not from an image': words(
      'develop platform pull_policy pull_refresh_after',
    ),
    'only Docker and its tools read them': words('annotations label_file labels'),
    "Touchstone holds a member's input and output": words('attach logging stdin_open tty'),
    'a scenario that stops a member says how long to wait': ['stop_grace_period'],
  },
};

export const TOP_LEVEL_KEYS: KeyTable = {
  translated: words('configs include name secrets services'),
  marked: {
    jobs: { advice: 'Add a job that sets up the stores to "migrate", and run one with a schedule as a group' },
    models: SERVICE_KEYS.marked.models!,
    volumes: {
      advice:
        'A volume with "external" or "driver_opts" may have data, but a run begins without. Load it in "schema" or "migrate"',
      needsMark: anyEntryHas(['external', 'driver_opts']),
    },
  },
  inert: { 'all members reach each other': ['networks'], 'Compose ignores it too': ['version'] },
};

const UNKNOWN_KEY: MarkedKey = {
  advice: 'Touchstone does not know that key, so check whether the test needs it',
  needsMark: () => true,
  concernsStores: true,
};

/** Returns the lines that the keys of a service or of a file need. None quotes a value, which may be a secret. */
export function markKeys(
  { translated, marked, inert }: KeyTable,
  written: Record<string, unknown>,
): Record<string, KeyMark> {
  const known = [...translated, ...Object.values(inert).flat()];
  const marks = Object.entries(written).flatMap(([key, value]): [string, KeyMark][] => {
    const isListed = Object.hasOwn(marked, key);
    // Compose leaves keys that begin with `x-` to the user.
    if (!isListed && (known.includes(key) || key.startsWith('x-'))) return [];
    const { needsMark = isSet, ...mark } = isListed ? marked[key]! : UNKNOWN_KEY;
    return needsMark(value) ? [[key, mark]] : [];
  });
  return Object.fromEntries(marks);
}

/** `owner` is the name of a service or of a file. */
export function formatKeyMark(owner: string, key: string, { advice }: KeyMark): string {
  return `translate ${key} of ${owner}. ${advice}`;
}
