import { rowsOfKind } from '../../../../checkers/analysis/event-index.js';
import { clientOperationsOf, ENDED_OK } from '../../../../checkers/analysis/operations.js';
import { holdersOf } from '../../../history/groups.js';
import type { History } from '../../../history/history.js';
import type { DiskCall } from '../../../runtime/node-api/machine-faults.js';
import { groupByKey } from '../../../support/collections.js';

/** What pilot runs have shown about a system's nodes. It is all that the generator knows about them. */
export interface SystemProfile {
  /** How long the nodes take to react to a lost peer, such as an election timeout. Fault durations are multiples of it. */
  scaleMs: number;
  /** The types of message with which nodes replace a lost peer, such as votes. Empty if they wait for it instead. */
  failoverMessages: string[];
  /** The time from the start of the workload to the first successful operation. */
  startupMs: number;
  /** The optional features that the nodes support. */
  features: string[];
  /** How often each type of message between nodes, kind of local event and disk call occurs in a run. */
  messages: Record<string, number>;
  events: Record<string, number>;
  diskCalls: Partial<Record<DiskCall, number>>;
}

const MS = 1e6;

/** Returns when the first operation succeeded, and how long a typical one took. */
export function measureOperations(history: History): { startupMs: number; latencyMs: number } {
  const { count, invoke, end, ending, isHarness } = clientOperationsOf(history);
  const own = Array.from({ length: count }, (_, i) => i).filter((i) => !isHarness(i));
  const succeeded = own.filter((i) => ending[i] === ENDED_OK);
  if (succeeded.length === 0) return { startupMs: 0, latencyMs: 0 };
  const { time } = history;
  return {
    startupMs: (Math.min(...succeeded.map((i) => time[end[i]!]!)) - time[invoke[own[0]!]!]!) / MS,
    latencyMs: median(succeeded.map((i) => time[end[i]!]! - time[invoke[i]!]!)) / MS,
  };
}

/**
 * Reads a run in which one node was isolated, and in which clients were silent at first. `failoverMs` is the time until
 * the other nodes of its cluster turned to each other, and `retryMs` the period at which messages were repeated across the
 * cut. Each is 0 if that never happened.
 */
export function measureReaction(history: History): { failoverMs: number; failoverMessages: string[]; retryMs: number } {
  const [cut] = rowsOfKind(history, 'fault', 'begin');
  if (cut === undefined) return { failoverMs: 0, failoverMessages: [], retryMs: 0 };
  const [[isolated]] = (history.body(cut) as { options: { form: { groups: string[][] } } }).options.form.groups;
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
  const failoverMessages = [...groupByKey(amongOthers, ({ type }) => type)]
    .filter(([type, sent]) => type === failover!.type || sent.length <= MAX_FAILOVER_SHARE * amongOthers.length)
    .map(([type]) => type);
  const crossing = messages.filter(({ from, to }) => from === isolated || to === isolated);
  const periods = [...groupByKey(crossing, ({ from, to, type }) => `${from} ${to} ${type}`).values()].flatMap(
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

/** The built-in nodes report these on every step, and invariants say nothing about a node's phase. */
const ROUTINE_EVENTS = ['recv', 'timer', 'synced', 'agree', 'monotonic', 'assert'];

/** Counts what can trigger a fault. A name's count is its mean over the runs in which it occurred. */
export function countTriggers(histories: readonly History[]): Pick<SystemProfile, 'messages' | 'events' | 'diskCalls'> {
  const meanCounts = (namesOf: (history: History) => string[]) => {
    const counts = histories.flatMap((history) => [...groupByKey(namesOf(history), (name) => name)]);
    return Object.fromEntries(
      [...groupByKey(counts, ([name]) => name)].map(([name, runs]) => [
        name,
        Math.ceil(runs.reduce((total, [, all]) => total + all.length, 0) / runs.length),
      ]),
    );
  };
  const kindsFrom = (source: string) => (history: History) =>
    Array.from(history.kind, (kind) => history.kinds[kind]!).flatMap(({ v, k }) => (v === source ? [k] : []));
  return {
    messages: meanCounts((history) => listNodeMessages(history).map(({ type }) => type)),
    events: meanCounts((history) => kindsFrom('node')(history).filter((kind) => !ROUTINE_EVENTS.includes(kind))),
    diskCalls: meanCounts((history) => kindsFrom('disk')(history).flatMap((kind) => CALLS_BY_DISK_EVENT[kind] ?? [])),
  };
}

/** Returns the features that every node listed in its reply to `init`. */
export function findCommonFeatures(history: History): string[] {
  const replies = [...rowsOfKind(history, 'relay', 'send')].filter(
    (row) => history.types[history.type[row]!] === 'init_ok',
  );
  const lists = replies.map((row) => [history.body(row).features ?? []].flat().map(String));
  return lists[0]?.filter((feature) => lists.every((list) => list.includes(feature))) ?? [];
}

function listNodeMessages(history: History): { row: number; time: number; from: string; to: string; type: string }[] {
  const { nodes } = history.header;
  return [...rowsOfKind(history, 'relay', 'send')].flatMap((row) => {
    const from = history.processes[history.process[row]!]!.participant;
    const [to, type] = [history.participants[history.to[row]!]!, history.types[history.type[row]!]];
    const isBetweenNodes = from !== to && nodes.includes(from) && nodes.includes(to);
    return isBetweenNodes && type !== undefined ? [{ row, time: history.time[row]!, from, to, type }] : [];
  });
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}
