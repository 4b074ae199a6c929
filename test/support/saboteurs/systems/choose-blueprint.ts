import {
  type Architecture,
  type Blueprint,
  EXTRAS,
  type HostKind,
  hasOperation,
  isModelled,
  isService,
  type ModelBlueprint,
  type ModelledData,
} from './blueprint.js';
import { type Choices, createChoices } from './choices.js';
import { chooseOperations } from './choose-operations.js';
import { chooseProtocolVariant } from './choose-protocol.js';

type Data = Blueprint['data'];

const DATA_WEIGHTS: Record<Exclude<Data, ModelledData>, number> = {
  ...{ ledger: 30, register: 14, map: 8, set: 8, counter: 8, queue: 4, transactions: 7 },
  ...{ lock: 6, lease: 5, broadcast: 5, snapshots: 5 },
};

const MODELLED_DATA_WEIGHTS: Record<ModelledData, number> = { auction: 1, orders: 1, holds: 1 };

const ONE_COPY = { single: 4, primary: 4, failover: 1 };
const ANY_ARCHITECTURE = { ...ONE_COPY, shards: 2, replicas: 6, causal: 3 };

const ARCHITECTURES: Record<Data, Partial<Record<Architecture, number>>> = {
  ledger: { ...ANY_ARCHITECTURE, shards: 1, causal: 1 },
  register: ANY_ARCHITECTURE,
  map: ANY_ARCHITECTURE,
  set: ANY_ARCHITECTURE,
  counter: ANY_ARCHITECTURE,
  queue: { ...ONE_COPY, shards: 2 },
  transactions: ONE_COPY,
  auction: { ...ONE_COPY, shards: 2, replicas: 6 },
  orders: { ...ONE_COPY, shards: 2, replicas: 6 },
  // One clock must decide when a hold expires.
  holds: { single: 4, primary: 4, shards: 2 },
  lock: { peers: 1 },
  lease: { peers: 1 },
  broadcast: { peers: 1 },
  snapshots: { peers: 1 },
};

const OWN_NAMES: Record<string, string> = {
  ...{ want: 'queued', enter: 'locked', leave: 'unlocked', stored: 'saved', token: 'fence', lock: 'door.name' },
  ...{ deliver: 'shown', chat: 'line', coins: 'cash', marker: 'flag', record: 'frozen', channel: 'drained' },
};

const SESSION_CHECKS = ['read-your-writes', 'monotonic-reads', 'causal-order'];
/** These hold without a session token, because each client then stays with one node. */
const PREFIX_CHECKS = ['monotonic-writes', 'writes-follow-reads'];

/** Returns the correct system of a seed. */
export function chooseBlueprint(seed: number): Blueprint {
  const choices = createChoices(seed);
  return chooseSystem(choices, choices.weighted('data', DATA_WEIGHTS));
}

/** Returns a seed's correct system of the kind that a model checks. */
export function chooseModelledBlueprint(seed: number): Blueprint {
  const choices = createChoices(seed);
  return chooseSystem(choices, choices.weighted('data', MODELLED_DATA_WEIGHTS));
}

function chooseSystem(choices: Choices, data: Data): Blueprint {
  const architecture = choices.weighted('architecture', ARCHITECTURES[data] as Record<Architecture, number>);
  const host = chooseHost(choices, architecture);
  const hasLag = architecture === 'replicas' || architecture === 'causal';
  const hasSession = hasLag
    ? choices.chance('session', 0.65)
    : architecture === 'primary' && choices.chance('session', 0.2);
  const hasPrimary = architecture === 'primary' || architecture === 'replicas';
  const isSlowToStart = choices.chance('slow start', 0.3);
  const startMs = isSlowToStart ? choices.oneOf('start', [300, 3000, 12_000, 60_000]) : 0;
  const delaysInit = host === 'stdio' && choices.chance('late init', 0.5);
  const hasOwnNames = choices.chance('own event names', 0.6);
  const draft: Blueprint = {
    data,
    architecture,
    host,
    ...chooseNodeCounts(choices, architecture, host),
    ...chooseOperations(choices, data, architecture),
    checks: [],
    tolerates: chooseTolerances(choices, data, host),
    ...(hasSession && { session: choices.oneOf('session field', ['session', 'seenUpTo', 'meta.context']) }),
    names: Object.fromEntries(Object.entries(OWN_NAMES).map(([name, own]) => [name, hasOwnNames ? own : name])),
    has: Object.fromEntries(EXTRAS.map((extra) => [extra, choices.chance(extra, 0.5)])) as Blueprint['has'],
    seen: choices.oneOf('seen', architecture === 'peers' ? ['before', 'after'] : ['before', 'after', 'never']),
    follower: choices.weighted('follower', { forwards: 6, 'gives up': 2, refuses: hasPrimary ? 2 : 0 }),
    replication: choices.weighted('replication', { delayed: 5, periodic: 3, synchronous: hasPrimary ? 2 : 0 }),
    timerMs: choices.oneOf('timer', [1, 5, 20, 100, 500, 3000, 20_000, 60_000]),
    warmUpMs: delaysInit ? 0 : startMs,
    initDelayMs: delaysInit ? startMs : 0,
  };
  if (hasOperation(draft, 'begin')) draft.isolation = choices.oneOf('isolation', ['snapshot', 'optimistic', 'locking']);
  if (isModelled(data)) draft.model = chooseModel(choices, draft);
  // The clock of a process starts again after a crash.
  if (data === 'holds' && host !== 'inside') delete draft.tolerates.crashes;
  // Two nodes on FIFO links never hold a message back, so no run could exercise the check of their broadcast.
  if (data === 'broadcast' && draft.nodeCounts?.every((count) => count < 3)) draft.tolerates.reordering = true;
  return chooseProtocolVariant(choices, { ...draft, ...chooseChecks(choices, draft) });
}

function chooseModel(choices: Choices, { data, hasKeys }: Blueprint): ModelBlueprint {
  return {
    // `step` is not given the time of a call.
    form: data !== 'holds' && choices.chance('step', 0.4) ? 'step' : 'operations',
    hasPartition: hasKeys && choices.chance('partition', 0.6),
    hasDeadline: data === 'holds' && choices.chance('deadline', 0.6),
    refusesWithError: choices.chance('refusal as error', 0.5),
  };
}

function chooseHost(choices: Choices, architecture: Architecture): HostKind {
  const services = architecture === 'single' ? 2 : 0;
  return choices.weighted('host', {
    inside: 12,
    stdio: 5,
    nats: 1,
    'http-service': services,
    'nats-service': services,
  });
}

function chooseNodeCounts(choices: Choices, architecture: Architecture, host: HostKind): Pick<Blueprint, 'nodeCounts'> {
  if (isService(host)) return {};
  if (architecture === 'single') return { nodeCounts: [1] };
  if (architecture === 'failover') return { nodeCounts: [3] };
  const nodeCounts = choices.oneOf('node counts', [undefined, [3], [3], [2], [2, 3], [3, 5]]);
  return nodeCounts === undefined ? {} : { nodeCounts };
}

function chooseTolerances(choices: Choices, data: Data, host: HostKind): Blueprint['tolerates'] {
  if (isService(host)) return { crashes: choices.chance('crashes', 0.5), loss: choices.chance('loss', 0.5) };
  const possible: Partial<Record<Data, string[]>> = {
    lock: ['reordering'],
    lease: ['reordering'],
    broadcast: ['reordering', 'duplication'],
    snapshots: [],
  };
  const faults = possible[data] ?? ['loss', 'duplication', 'reordering', 'crashes'];
  return Object.fromEntries(faults.filter((fault) => choices.chance(fault, 0.4)).map((fault) => [fault, true]));
}

function chooseChecks(choices: Choices, draft: Blueprint): Pick<Blueprint, 'checks' | 'consistency'> {
  if (draft.data === 'broadcast') return { checks: [choices.oneOf('checks', ['causal-order', 'causal-delivery'])] };
  if (draft.model) return { checks: [], ...(draft.architecture === 'replicas' && { consistency: levelOf(draft) }) };
  const checks = choices.someOf('checks', listValidChecks(draft), 0.4);
  if (draft.data !== 'ledger' || choices.chance('no level', 0.6)) return { checks };
  return { checks: choices.chance('default checks', 0.4) ? [] : checks, consistency: levelOf(draft) };
}

/** The strongest consistency level of a ledger or of a system with a model. */
function levelOf({ architecture, session }: Blueprint): string {
  if (architecture === 'replicas') return session === undefined ? 'serializable' : 'sequential';
  if (architecture === 'causal') return session === undefined ? 'eventual' : 'read-your-writes';
  return 'linearizable';
}

/** Lists the checks that a system satisfies, and that its operations support. */
function listValidChecks(draft: Blueprint): string[] {
  const { data, architecture, session } = draft;
  if (data === 'lock' || data === 'lease') return ['mutual-exclusion'];
  if (data === 'snapshots') return ['snapshot-consistency', 'money-conservation'];
  const hasLag = architecture === 'replicas' || architecture === 'causal';
  const hasOneOrder = architecture !== 'causal';
  // The results of a counter or a queue do not show which updates they reflect.
  const showsUpdates =
    data !== 'counter' && data !== 'queue' && !(hasOperation(draft, 'append') && hasOperation(draft, 'put', 'delete'));
  const readsAtSeveralNodes = hasLag || (architecture !== 'single' && draft.follower !== 'refuses');
  const isValid: Record<string, boolean> = {
    linearizability: !hasLag && ['ledger', 'register', 'map', 'queue'].includes(data),
    serializability: hasOneOrder && draft.isolation !== 'snapshot' && (data === 'ledger' || data === 'transactions'),
    'money-conservation': data === 'ledger',
    'snapshot-consistency':
      hasOneOrder && hasOperation(draft, 'balances', 'begin', 'scan') && !hasOperation(draft, 'delete', 'append'),
    set: data === 'set',
    counter: data === 'counter',
    'replica-agreement': readsAtSeveralNodes && data !== 'queue' && data !== 'transactions',
  };
  for (const check of SESSION_CHECKS) isValid[check] = showsUpdates && (!hasLag || session !== undefined);
  isValid['read-your-writes'] ||= showsUpdates && draft.replication === 'synchronous';
  for (const check of PREFIX_CHECKS) isValid[check] = showsUpdates && hasLag;
  return Object.keys(isValid).filter((check) => isValid[check]);
}
