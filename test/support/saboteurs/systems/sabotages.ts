/**
 * The bugs that a generated system can have. A sabotage applies only if it breaks something that the system's file claims: a
 * store that lists only `monotonic-reads` may lose writes.
 */

import { type Blueprint, hasOperation, isExclusiveLock, isService, type SabotageName } from './blueprint.js';
import { createChoices } from './choices.js';

/** Whether the file lists one of these checks, or lists none and gets one of them by default. */
const lists = (system: Blueprint, ...wanted: string[]) =>
  (system.checks.length > 0 ? system.checks : listDefaultChecks(system)).some((check) => wanted.includes(check));

function listDefaultChecks({ model, consistency, has }: Blueprint): string[] {
  if (model === undefined) return ['money-conservation'];
  if (consistency === undefined) return ['linearizability'];
  return [
    'serializability',
    ...(consistency === 'sequential' ? ['read-your-writes'] : []),
    ...(has.finalRead ? ['replica-agreement'] : []),
  ];
}

const isOneOf = ({ architecture }: Blueprint, ...architectures: Blueprint['architecture'][]) =>
  architectures.includes(architecture);

/** Whether the checks account for the effect of each update. */
const countsUpdates = (system: Blueprint) =>
  !isOneOf(system, 'peers') &&
  (lists(system, 'money-conservation', 'linearizability', 'set', 'counter') ||
    ((system.data === 'ledger' || system.model !== undefined) && lists(system, 'serializability')));

const findsLoss = (system: Blueprint) =>
  countsUpdates(system) ||
  (!isOneOf(system, 'peers') && system.data !== 'ledger' && lists(system, 'read-your-writes', 'causal-order'));

const hasSums = (system: Blueprint) => countsUpdates(system) && ['ledger', 'counter'].includes(system.data);

const checksIsolation = (system: Blueprint) =>
  hasOperation(system, 'begin') && lists(system, 'serializability', 'snapshot-consistency');

const checksSnapshots = (system: Blueprint, ...algorithms: Blueprint['algorithm'][]) =>
  system.data === 'snapshots' && lists(system, 'snapshot-consistency') && algorithms.includes(system.algorithm);

/** A semaphore works with a permit fewer, and a client may keep its lock. */
const isPlainLock = (system: Blueprint) => system.data === 'lock' && isExclusiveLock(system);

/** Whether each sabotage applies to a system. */
const SABOTAGES: Record<SabotageName, (system: Blueprint) => boolean> = {
  'stores nothing': findsLoss,
  'drops an update': findsLoss,
  'applies an update twice': (system) =>
    hasSums(system) ||
    (countsUpdates(system) && hasOperation(system, 'append', 'enqueue')) ||
    system.model !== undefined ||
    system.data === 'snapshots',
  'books a retry again': (system) =>
    hasSums(system) && system.operations[0]!.args.tx !== null && system.data === 'ledger',
  // A counter that only ever adds 1 cannot get that far in a test.
  'has sums of 32 bits': (system) => hasSums(system) && system.operations[0]!.args.delta !== 1 && !system.hasDecimals,
  'has a replica that never applies': (system) =>
    isOneOf(system, 'replicas', 'causal') && lists(system, 'replica-agreement'),
  'ignores the session': (system) =>
    isOneOf(system, 'replicas', 'causal') &&
    system.replication !== 'synchronous' &&
    lists(system, 'read-your-writes', 'monotonic-reads', 'causal-order'),
  'leaves a key locked': (system) => isPlainLock(system) || !isOneOf(system, 'peers'),
  'has a split brain': (system) =>
    isPlainLock(system) ||
    (isOneOf(system, 'primary', 'shards', 'replicas') && system.follower !== 'refuses' && countsUpdates(system)),
  'forgets at a restart': (system) => system.tolerates.crashes === true && findsLoss(system),
  'replies before it writes its batch': (system) =>
    system.tolerates.crashes === true && findsLoss(system) && !isOneOf(system, 'failover') && !isService(system.host),
  'skips a message': (system) =>
    system.data === 'broadcast' || checksSnapshots(system, undefined, 'colors', 'collector', 'stop-the-world'),
  'invents a message': (system) => system.data === 'broadcast',
  'reuses a fencing token': (system) => system.data === 'lease' && isExclusiveLock(system),
  'grants a permit too many': (system) => system.permits !== undefined,
  'lets a reader join a writer': (system) => system.sharedField !== undefined,
  'records after a later transfer': (system) => checksSnapshots(system, 'counters'),
  'misfiles a transfer in flight': (system) =>
    checksSnapshots(system, 'colors', 'collector') && !system.nodeCounts?.includes(2),
  'loses an update to a race': (system) =>
    system.model !== undefined || (system.data === 'transactions' && lists(system, 'serializability')),
  'allows write skew': (system) => hasOperation(system, 'begin') && lists(system, 'serializability'),
  // An optimistic store finds that out at the commit, unless the transaction only reads.
  'reads past its snapshot': checksIsolation,
  'shows uncommitted writes': checksIsolation,
  'keeps the writes of an abort': (system) => checksIsolation(system) && hasOperation(system, 'abort'),
  'tears a scan': (system) =>
    hasOperation(system, 'scan') && !hasOperation(system, 'begin') && lists(system, 'snapshot-consistency'),
  'accepts a tie': (system) => system.data === 'auction',
  'reuses an ID': (system) => system.data === 'orders',
  'cancels an order twice': (system) => system.data === 'orders',
  'expires holds early': (system) => system.data === 'holds',
  // Without a deadline, that only leaves the suite undecided.
  'never expires a hold': (system) => system.model?.hasDeadline === true,
};

function listSabotages(system: Blueprint): SabotageName[] {
  return (Object.keys(SABOTAGES) as SabotageName[]).filter((name) => SABOTAGES[name](system));
}

/** Returns the system with one of the sabotages that apply to it. */
export function sabotageBlueprint(system: Blueprint, seed: number): Blueprint {
  // Nearly every system can leave a key locked, so that would otherwise be a third of all sabotages.
  const weights = listSabotages(system).map((name) => [name, name === 'leaves a key locked' ? 0.2 : 1]);
  return { ...system, sabotage: createChoices(seed).weighted<SabotageName>('sabotage', Object.fromEntries(weights)) };
}
