import { operationEffectsOf, UNANSWERED } from '../../../../checkers/evidence/calls/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../../../../checkers/evidence/calls/operations.js';
import { clientRepliesOf } from '../../../../checkers/evidence/calls/replies.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { NODE_KINDS } from '../../../history/event.js';
import { holdersOf } from '../../../history/groups.js';
import type { History } from '../../../history/history.js';
import { isUpdateIn } from '../../../history/updates.js';
import type { DiskCall } from '../../../hosts/node-api/machine-faults.js';
import { type RunShape, shapeRealServerRuns, shapeSimulatedServerRuns } from './run-shape.js';

/** What pilot runs have shown about a system's nodes. It is all that the generator knows about them. */
export interface SystemProfile {
  /** How long the nodes take to react to a lost peer, such as an election timeout. It is the usual time scale. */
  scaleMs: number;
  /** The highest mean delay of messages under which the nodes work. */
  maxDelayMs: number;
  /** The delays of the nodes' timers, each at most half of the one before. */
  timersMs: number[];
  /** The events and timers per second while no client is active. */
  idleStepsPerSecond: number;
  /** The further events per second that each operation causes while a node is unreachable. */
  retryStepsPerSecond: number;
  /** The types of message with which nodes replace a lost peer, such as votes. Empty if they wait for it instead. */
  failoverMessages: string[];
  /** The time from the start of the workload to the first successful update. */
  startupMs: number;
  /** Replaces `startupMs`, which is then 0, if that is many time scales. The workloads wait for service instead of sending requests in vain. */
  warmUpMs?: number;
  /** How long a typical operation of the slowest kind takes. */
  latencyMs: number;
  /** The steps and the time of one operation without faults. It is missing if no pilot has measured them. */
  operationCost?: { steps: number; ms: number };
  /** The share of the operations that get an answer: without faults once the nodes have started, and under faults. */
  answeredShare: number;
  answeredShareInFaults: number;
  /** Whether some nodes ignore requests even without faults, as Maelstrom lets followers do. */
  ignoresRequests: boolean;
  /** The optional features that the nodes support. */
  features: string[];
  /** How often each type of message between nodes, kind of local event and disk call occurs in a run. */
  messages: Record<string, number>;
  /** The messages that are sent without any fault. */
  routineMessages: Record<string, number>;
  /** For each type of message between nodes, the share of its deliveries after which the receiver next writes to its disk. */
  writeShares?: Record<string, number>;
  /** Keyed by the service and the type, with a space between them. */
  serviceRequests: Record<string, number>;
  events: Record<string, number>;
  diskCalls: Partial<Record<DiskCall, number>>;
  /** Which simulated machine has connected to which other one. */
  connections?: [from: string, to: string][];
  /** The updates that simulated members send to each other, as far as they are decoded. */
  requests?: RequestKind[];
  /** How often simulated members print each phrase that only a failover causes. */
  failoverLines?: Record<string, number>;
  /** The kinds of local event that simulated members report themselves. */
  memberEvents?: string[];
  shape: RunShape;
  /** The only kinds of fault that the host can inject. The default is those of simulated nodes. */
  faultKinds?: string[];
  operator?: OperatorProfile;
}

export interface RequestKind {
  /** See TrafficExchange. */
  message: string;
  to: string;
  senders: string[];
  hasReply: boolean;
  /** Set for a blocking read of a queue. The traffic may not show when a job that was lost comes back. */
  waitsForJob?: boolean;
}

/** What a system with members declares about its operator, beyond the kinds of fault. */
export interface OperatorProfile {
  /** The members that declare a graceful stop. */
  restartable?: string[];
  failoverGroups?: string[];
  actions: string[];
  /** Whether the adapter has `recovered`. Otherwise nothing shows that a new member has caught up. */
  confirmsRecovery: boolean;
  /** Whether a wipe may overlap earlier faults. See FaultModel.wipe. */
  wipesAmidFaults: boolean;
  /** The size of the smallest shard, if there are shards. */
  shardSize?: number;
}

/** Real servers take a second or more to notice a failure. */
const MEMBERS_SCALE_MS = 2000;

/** Describes members, whose messages and timers cannot be seen. In the simulator, `measureMemberProfile` refines it. */
export function assumeMemberProfile(hasLeader: boolean, faultKinds: string[], isSimulated = false): SystemProfile {
  return {
    ...countTriggers([]),
    events: hasLeader ? { lead: 1 } : {},
    diskCalls: isSimulated ? { write: 1, sync: 1, rename: 4 } : {},
    scaleMs: MEMBERS_SCALE_MS,
    maxDelayMs: 0,
    timersMs: [],
    idleStepsPerSecond: 0,
    retryStepsPerSecond: 0,
    failoverMessages: [],
    routineMessages: {},
    startupMs: 300,
    latencyMs: 0,
    answeredShare: 1,
    answeredShareInFaults: 1,
    ignoresRequests: false,
    features: [],
    shape: isSimulated ? shapeSimulatedServerRuns() : shapeRealServerRuns(),
    faultKinds,
  };
}

/** Nodes that fail over are expected to miss many requests, because most faults aim at their leader. */
const FRAGILE_SHARES = { withFailover: 0.3, otherwise: 0.7 };

/** Whether the nodes answer so few of the usual requests under faults that they need more time between them. */
export function isFragile({ failoverMessages, answeredShare, answeredShareInFaults }: SystemProfile): boolean {
  const share = failoverMessages.length > 0 ? FRAGILE_SHARES.withFailover : FRAGILE_SHARES.otherwise;
  return answeredShareInFaults < share * answeredShare;
}

const MS = 1e6;

/** Measures the clients' operations in a run without faults. */
export function measureOperations(history: History) {
  const { invoke, end, ending, args, isHarness } = clientOperationsOf(history);
  const own = [...invoke.keys()].filter((i) => !isHarness(i));
  const succeeded = own.filter((i) => ending[i] === ENDED_OK);
  if (succeeded.length === 0) return { startupMs: 0, latencyMs: 0, answeredShare: 1 };
  const { time } = history;
  const updates = succeeded.filter((i) => isUpdateIn(history.header.spec, args(i)));
  const started = Math.min(...(updates.length > 0 ? updates : succeeded).map((i) => end[i]!));
  // Earlier operations may have waited for the first election.
  const kinds = Map.groupBy(
    succeeded.filter((i) => invoke[i]! > started),
    (i) => args(i).do,
  );
  const latencies = [...kinds.values()].map((kind) => median(kind.map((i) => time[end[i]!]! - time[invoke[i]!]!)));
  return {
    startupMs: Math.round((time[started]! - time[invoke[own[0]!]!]!) / MS),
    latencyMs: Math.max(0, ...latencies) / MS,
    answeredShare: measureAnsweredShare([history], started),
  };
}

/** `stepsAt` counts the steps up to an event. The results are coarse, so that they are the same on most machines. */
export function measureOperationCost(
  calm: History,
  idleStepsPerSecond: number,
  stepsAt = (row: number) => row,
): SystemProfile['operationCost'] {
  const { invoke, isHarness } = clientOperationsOf(calm);
  const rows = [...invoke].filter((_, i) => !isHarness(i));
  if (rows.length < 2) return undefined;
  const first = rows[0]!;
  const last = rows.at(-1)!;
  const idleSteps = (idleStepsPerSecond * (calm.time[last]! - calm.time[first]!)) / 1e9;
  const steps = Math.max(1, (stepsAt(last) - stepsAt(first) - idleSteps) / (rows.length - 1));
  return { steps: 2 ** Math.round(Math.log2(steps)), ms: Math.round(measureOperations(calm).latencyMs) };
}

/** Whether some operation of a client got no reply, not even a late one. */
export function hasIgnoredRequest(history: History): boolean {
  const { ending, isHarness } = clientOperationsOf(history);
  const replied = new Set(clientRepliesOf(history).map(({ operation }) => operation));
  return ending.some((one, i) => one !== ENDED_OK && !isHarness(i) && !replied.has(i));
}

/** Returns the share of the clients' operations after the event `since` that got an answer. It is never 0. */
export function measureAnsweredShare(histories: readonly History[], since = 0): number {
  const effects = histories.flatMap((history) => {
    const { invoke, isHarness } = clientOperationsOf(history);
    return [...operationEffectsOf(history)].filter((_, i) => !isHarness(i) && invoke[i]! > since);
  });
  return (1 + effects.filter((effect) => effect !== UNANSWERED).length) / (1 + effects.length);
}

/** Shorter timers only yield to other work, and longer ones only keep a process alive. */
const TIMER_RANGE_MS = [5, 600_000] as const;

/** Reduces the delays of all timers to `SystemProfile.timersMs`. */
export function summarizeTimers(delaysMs: readonly number[]): number[] {
  const [shortest, longest] = TIMER_RANGE_MS;
  const kept: number[] = [];
  for (const ms of [...new Set(delaysMs.map(Math.round))].sort((a, b) => b - a))
    if (ms >= shortest && ms <= longest && 2 * ms <= (kept.at(-1) ?? Infinity)) kept.push(ms);
  return kept;
}

/**
 * Reads a run in which one node was isolated, and in which clients were silent at first. `failoverMs` is the time until
 * the other nodes of its cluster turned to each other, and `retryMs` the period at which messages were repeated across the
 * cut. Each is 0 if that never happened.
 */
export function measureReaction(history: History): { failoverMs: number; failoverMessages: string[]; retryMs: number } {
  const [cut] = rowsOfKind(history, 'fault', 'begin');
  if (cut === undefined) return { failoverMs: 0, failoverMessages: [], retryMs: 0 };
  const { form, nodes } = history.body(cut).options as { form?: { groups: string[][] }; nodes?: string[] };
  const isolated = (form?.groups[0] ?? nodes)?.[0];
  const { ofNode } = holdersOf(history.header);
  const healed = rowsOfKind(history, 'fault', 'end')[0] ?? history.length;
  // Idle nodes that send nothing have no busiest node, so their cut begins only after the first request.
  const { invoke, isHarness } = clientOperationsOf(history);
  const firstRequest = invoke.find((_, i) => !isHarness(i)) ?? healed;
  const all = listNodeMessages(history);
  const messages = all.filter(({ row }) => row > cut && row < healed);
  const isOther = (node: string) => node !== isolated && ofNode(node) === ofNode(isolated!);
  const betweenOthers = all.filter(({ from, to }) => isOther(from) && isOther(to));
  // Gossip and all-to-all heartbeats are no reaction. The first half of the wait may include an election.
  const routine = new Set(
    betweenOthers.filter(({ row, time }) => row < cut && time > history.time[cut]! / 2).map(({ type }) => type),
  );
  const amongOthers = betweenOthers.filter(
    ({ row, type }) => row > cut && row < Math.min(firstRequest, healed) && !routine.has(type),
  );
  const [failover] = amongOthers;
  // Heartbeats go on after the failover, so they make up most of these messages.
  const failoverMessages = [...Map.groupBy(amongOthers, ({ type }) => type)]
    .filter(([type, sent]) => type === failover!.type || sent.length <= MAX_FAILOVER_SHARE * amongOthers.length)
    .map(([type]) => type);
  const crossing = messages.filter(({ from, to }) => from === isolated || to === isolated);
  const periods = [...Map.groupBy(crossing, ({ from, to, type }) => `${from} ${to} ${type}`).values()].flatMap(
    (sent) => {
      const gaps = sent
        .slice(1)
        .map(({ time }, i) => time - sent[i]!.time)
        .filter((gap) => gap >= MS);
      return gaps.length < MIN_RETRIES ? [] : [median(gaps)];
    },
  );
  return {
    failoverMs: failover === undefined ? 0 : (failover.time - history.time[cut]!) / MS,
    failoverMessages,
    retryMs: periods.length === 0 ? 0 : Math.min(...periods) / MS,
  };
}

/** Compares the end of a run with the time before its first request, and returns `SystemProfile.retryStepsPerSecond`. */
export function measureRetryRate(history: History): number {
  const { count, invoke } = clientOperationsOf(history);
  if (count === 0) return 0;
  const { time } = history;
  const requested = time[invoke[0]!]!;
  const end = time[history.length - 1]!;
  const window = Math.max(MS, (end - requested) / 2);
  const eventsBefore = (limit: number) => time.filter((at) => at >= limit - window && at < limit).length;
  return (Math.max(0, eventsBefore(end) - eventsBefore(requested)) * 1000 * MS) / window / count;
}

/** Fewer repetitions of a message may just be the clients' requests. */
const MIN_RETRIES = 4;
const MAX_FAILOVER_SHARE = 0.15;

const CALLS_BY_DISK_EVENT: Readonly<Record<string, DiskCall>> = {
  append: 'write',
  overwrite: 'write',
  sync: 'sync',
  rename: 'rename',
  replace: 'rename',
  truncate: 'truncate',
  remove: 'remove',
};

/** The node runtime reports its kinds on every step, and invariants say nothing about a node's phase. */
const ROUTINE_EVENTS = [...Object.values(NODE_KINDS), 'agree', 'monotonic', 'assert'];

/** Counts what can trigger a fault. A name's count is its mean over the runs in which it occurred. */
export function countTriggers(
  histories: readonly History[],
): Pick<SystemProfile, 'messages' | 'serviceRequests' | 'events' | 'diskCalls'> {
  const meanCounts = (namesOf: (history: History) => string[]) => {
    const counts = histories.flatMap((history) => [...Map.groupBy(namesOf(history), (name) => name)]);
    return Object.fromEntries(
      [...Map.groupBy(counts, ([name]) => name)].map(([name, runs]) => [
        name,
        Math.ceil(runs.reduce((total, [, all]) => total + all.length, 0) / runs.length),
      ]),
    );
  };
  const kindsFrom = (source: string) => (history: History) =>
    Array.from(history.kind, (kind) => history.kinds[kind]!).flatMap(({ v, k }) => (v === source ? [k] : []));
  return {
    messages: meanCounts((history) => listNodeMessages(history).map(({ type }) => type)),
    serviceRequests: meanCounts((history) =>
      listNodeMessages(history, history.header.services ?? []).map(({ to, type }) => `${to} ${type}`),
    ),
    events: meanCounts((history) => kindsFrom('node')(history).filter((kind) => !ROUTINE_EVENTS.includes(kind))),
    diskCalls: meanCounts((history) => kindsFrom('disk')(history).flatMap((kind) => CALLS_BY_DISK_EVENT[kind] ?? [])),
  };
}

export function measureWriteShares(histories: readonly History[]): Record<string, number> {
  const deliveries = histories.flatMap((history) => {
    const types = new Map(listNodeMessages(history).map(({ row, type }) => [row, type]));
    const all: { type: string; isWritten: boolean }[] = [];
    /** By the receiver's process. */
    const latest = new Map<number, (typeof all)[number] | undefined>();
    for (let row = 0; row < history.length; row++) {
      const { v, k } = history.kinds[history.kind[row]!]!;
      const process = history.process[row]!;
      if (v === 'relay' && k === 'deliver') {
        const type = types.get(history.ref[row]!);
        latest.set(process, type === undefined ? undefined : all[all.push({ type, isWritten: false }) - 1]);
      } else if (v === 'disk' && CALLS_BY_DISK_EVENT[k] === 'write' && latest.get(process))
        latest.get(process)!.isWritten = true;
    }
    return all;
  });
  return Object.fromEntries(
    [...Map.groupBy(deliveries, ({ type }) => type)].map(([type, all]) => [
      type,
      all.filter(({ isWritten }) => isWritten).length / all.length,
    ]),
  );
}

/** Returns the features that every node listed in its reply to `init`. */
export function findCommonFeatures(history: History): string[] {
  const replies = [...rowsOfKind(history, 'relay', 'send')].filter(
    (row) => history.types[history.type[row]!] === 'init_ok',
  );
  const lists = replies.map((row) => [history.body(row).features ?? []].flat().map(String));
  return lists[0]?.filter((feature) => lists.every((list) => list.includes(feature))) ?? [];
}

/** Lists the messages from nodes to other nodes, or to the given receivers. */
function listNodeMessages(
  history: History,
  receivers = history.header.nodes,
): { row: number; time: number; from: string; to: string; type: string }[] {
  const { nodes } = history.header;
  return [...rowsOfKind(history, 'relay', 'send')].flatMap((row) => {
    const from = history.processes[history.process[row]!]!.participant;
    const to = history.participants[history.to[row]!]!;
    const type = history.types[history.type[row]!];
    const isListed = from !== to && nodes.includes(from) && receivers.includes(to);
    return isListed && type !== undefined ? [{ row, time: history.time[row]!, from, to, type }] : [];
  });
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}
