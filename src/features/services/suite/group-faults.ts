import { FAULT_KINDS, type FaultKind } from '../../../history/fault-kinds.js';
import { nameMembersByGroup } from '../../clusters/adapter/api/members.js';
import { membersOf } from '../../clusters/members/section.js';
import { toDuration } from '../../search/generate/draws.js';
import type { FaultEntry } from '../../search/generate/ingredient.js';
import { hasFinalRead, restrictSerialOperations, thinkTimeFor } from '../../search/generate/load.js';
import { createSuiteScenario, type DerivedScenario, isToleratedAt, type SuiteInputs } from './suite.js';

/**
 * Writes the scenarios in which one member of each group gets a fault under a light load, such as a crash of `db1` or a
 * partition of `n1`. A group is a set of members of one kind, such as the database servers or the workers. These faults happen
 * at a fixed time, whatever the service is doing then.
 *
 * `faultEachGroup` chooses the members. For each, `listGroupFaults` goes through `FAULT_SETS`, and drops the faults that do not apply or
 * that the system need not tolerate. Each set that is not empty becomes one scenario, with a `workload` of random requests and with
 * `faults` such as `[{at: '1s', for: '2500ms', crash: 'db1'}]`.
 *
 * `inputs.pilot` is the system's default scenario, from which these copy their members and their mix of operations.
 */

/** The light load lasts this long, and has about this many requests. */
const FAULT_LOAD_MS = 5000;
const FAULT_LOAD_OPERATIONS = 30;
const OUTAGE_MS = 2500;
/** The two usual timings of a fault: an outage in the middle of the load, and a disturbance of most of it. */
const DURING = { at: '1s', for: toDuration(OUTAGE_MS) };
const THROUGHOUT = { at: '0ms', for: '4s' };

/** A member's group, and all members of its kind, including itself. The members that serve clients have no group. */
interface MemberPlace {
  group: string | undefined;
  peers: readonly string[];
}

type FaultContext = MemberPlace & { extraPartitionMs: number };

/**
 * Each entry returns the faults of one scenario. Mild faults share one, because every scenario must start the members.
 */
const FAULT_SETS: readonly ((member: string, context: FaultContext) => Partial<Record<FaultKind, FaultEntry>>)[] = [
  (member) => ({ pause: { ...DURING, pause: member } }),
  (member, { extraPartitionMs }) => ({
    partition: { ...DURING, for: toDuration(OUTAGE_MS + extraPartitionMs), partition: { isolate: member } },
  }),
  (member) => ({ crash: { ...DURING, crash: member } }),
  (member) => ({
    'power-loss': { ...DURING, 'power-loss': member },
    'torn-write': { ...THROUGHOUT, 'torn-write': member },
    'failed-sync': { at: '700ms', for: '250ms', 'failed-sync': member },
  }),
  (member) => ({
    'lose-reply': { ...DURING, 'lose-reply': member, every: 5 },
    'reset-connections': { at: '500ms', for: '1ms', 'reset-connections': member },
  }),
  (member) => ({
    delay: { ...THROUGHOUT, delay: { uniform: ['0ms', '100ms'] }, only: { to: member } },
    split: { ...THROUGHOUT, split: member, probability: 0.3 },
    'slow-sync': { ...THROUGHOUT, 'slow-sync': member },
  }),
  (member) => ({ skew: { ...DURING, skew: { node: member, by: '60s' } } }),
  (member) => ({
    'drop-connections': { at: '1s', 'drop-connections': member, clients: false, resetAfter: toDuration(OUTAGE_MS) },
  }),
  (member) => ({ restart: { ...DURING, restart: member } }),
  (_member, { peers }) => (peers.length > 1 ? { restart: { at: '1s', restart: peers, rolling: true } } : {}),
  (_member, { group }) => ({ failover: { at: '1s', for: '500ms', failover: group } }),
  (member) => ({ upgrade: { at: '1s', upgrade: member } }),
  (member) => ({ replace: { ...DURING, replace: member } }),
  (member) => ({ wipe: { ...DURING, wipe: member } }),
];

interface GroupFaults {
  /** The kind of the first fault, which names the scenario. */
  kind: string;
  title: string;
  faults: FaultEntry[];
  durationMs: number;
  /** How long a correct program may take to notice the faults. */
  detectionMs?: number;
}

/**
 * Returns the faults of each scenario for one member: what `allows` leaves of each set, and each of `actions`, the operator's commands
 * that the system file defines. `lagMs` is how long members may take to replicate an operation. A partition lasts at least twice as
 * long, or it could fall between two of their messages.
 */
function listGroupFaults(
  member: string,
  place: MemberPlace,
  allows: (kind: FaultKind) => boolean,
  actions: readonly string[],
  lagMs: number,
): GroupFaults[] {
  const roundedLagMs = 1000 * Math.ceil(lagMs / 1000);
  const extraPartitionMs = Math.max(0, 2 * roundedLagMs - OUTAGE_MS);
  const usual = FAULT_SETS.flatMap((createSet) => {
    const byKind = createSet(member, { ...place, extraPartitionMs });
    const durationMs = FAULT_LOAD_MS + (byKind.partition ? extraPartitionMs : 0);
    const kinds = (Object.keys(byKind) as FaultKind[]).filter(allows);
    const prefix = byKind.restart?.rolling ? 'rolling ' : '';
    const title = `${prefix}${kinds.map((kind) => FAULT_KINDS[kind].label).join(', ')} at ${member}`;
    const faults = kinds.map((kind) => byKind[kind]!);
    const detectionMs = Math.max(...kinds.map((kind) => FAULT_KINDS[kind].detectionTime ?? 0)) / 1e6;
    return kinds.length === 0 ? [] : { kind: prefix + kinds[0], title, durationMs, detectionMs, faults };
  });
  const byOperator = (allows('action') ? actions : []).map((action) => ({
    kind: `action ${action}`,
    title: `action ${action} at ${member}`,
    durationMs: FAULT_LOAD_MS,
    faults: [{ at: '1s', action, on: member }],
  }));
  return [...usual, ...byOperator];
}

/** Returns a scenario's `workload`, without its length. `gapMs` is the mean time between two requests of any clients. */
export function chooseLoad(
  { pilot, setup }: SuiteInputs,
  { clientsPerMember, gapMs, hasFaults }: { clientsPerMember: number; gapMs: number; hasFaults: boolean },
) {
  const clients = setup.clients ?? Math.max(2, setup.nodes) * clientsPerMember;
  // A client pauses for `think` between its requests, and `mix` weights the operations. With `calm: 'all'`, the clients go on with all
  // operations after the faults. `route` says whether a client may send each request to any member, or stays with its own.
  const load = { clients, think: thinkTimeFor(gapMs * clients), mix: pilot.workload!.mix, calm: 'all' };
  const route = setup.anyNode ? 'any' : 'own';
  // A final read shows each replica's state, but not to the session that wrote it.
  const ending = (setup.anyNode || !hasFinalRead(pilot)) && { readBack: true };
  // Some operations are safe only if each sees all earlier ones. They are removed from a load that cannot guarantee that.
  return restrictSerialOperations(
    { ...load, ...ending, route, ...(setup.amount && { amount: setup.amount }) },
    setup,
    hasFaults,
  );
}

/**
 * Returns the scenarios for the first member that serves clients, for the leader if there is one, and for the first member of each
 * group. Each gets only the faults that the system claims to tolerate. `leaseMs` is the extra time for recovery if a crashed worker's
 * job is retried only after its lease has ended.
 */
export function faultEachGroup(inputs: SuiteInputs, lagMs: number, leaseMs: number): DerivedScenario[] {
  const { pilot, setup, profile } = inputs;
  const loadFor = (ms: number) => ({
    ...chooseLoad(inputs, { clientsPerMember: 2, gapMs: ms / FAULT_LOAD_OPERATIONS, hasFaults: true }),
    duration: toDuration(ms),
  });
  // Such as `[['db', ['db1', 'db2']]]`.
  const groups = Object.entries(nameMembersByGroup(membersOf(pilot)!.members));
  const servingMembers = pilot.nodes.map(({ id }) => id);
  function placeOf(member: string): MemberPlace {
    for (const [group, peers] of groups) if (peers.includes(member)) return { group, peers };
    return { group: undefined, peers: servingMembers };
  }
  // `profile.operator` says what an operator can do to the system: which groups can fail over, and which `actions` exist.
  const { failoverGroups = [] } = profile.operator ?? {};
  // A member may lose its data, by `replace` or `wipe`, only if its shard has another member.
  const hasSpare = (profile.operator?.shardSize ?? setup.nodes) > 1;
  const [shard] = Object.keys(pilot.definition.spec.members!.shards ?? {});
  // If the members report the event `lead`, faults also get the target `leader`. It stands for whichever member leads when one fires.
  const leaders = 'lead' in profile.events && setup.nodes > 1 ? [shard ? `leader of ${shard}` : 'leader'] : [];
  const [first] = servingMembers;
  const appliesTo = (kind: FaultKind, member: string): boolean => {
    if (kind === 'replace' || kind === 'wipe') return member === first && hasSpare;
    if (kind === 'failover') return failoverGroups.includes(placeOf(member).group ?? '');
    if (kind === 'action') return member === first;
    return !leaders.includes(member) || ['pause', 'partition', 'crash'].includes(kind);
  };
  return [first, ...leaders, ...groups.flatMap(([, members]) => members.slice(0, 1))].flatMap((member) => {
    const allows = (kind: FaultKind) => appliesTo(kind, member) && isToleratedAt(inputs, kind, member);
    const all = listGroupFaults(member, placeOf(member), allows, profile.operator?.actions ?? [], lagMs);
    return all.map(({ kind, title, faults, durationMs, detectionMs = 0 }) => {
      const fields = { workload: loadFor(durationMs), faults };
      return createSuiteScenario(inputs, `${kind} ${member}`, title, fields, detectionMs + leaseMs);
    });
  });
}
