import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { readNamedField } from '../../src/history/rename.js';
import { firstAbove } from '../../src/support/numbers.js';
import { parseDuration } from '../../src/support/parse-duration.js';
import type { Findings } from '../base/checker.js';
import { createFindings, type Diagnosis, extendFindings, step } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation, isAlive, nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { nodesNeverReporting } from '../evidence/events/omitted-events.js';
import { faultImpactOf } from '../evidence/faults/fault-impact.js';
import { whyNoFinalState } from '../evidence/faults/preconditions.js';
import { actorAt, UNKNOWN_MEMBER } from '../evidence/members/asked-members.js';
import {
  isAdapterEvent,
  isPrintedEvent,
  mayBeReordered,
  requireCertainOrder,
} from '../evidence/members/member-order.js';
import { allowsOverlap, createModeReader, excludeEachOther, findCrowds, keepCrowded } from './capacity.js';
import { findMissedContention } from './contention.js';
import {
  durationAfter,
  endOf,
  hadCertainlyExpired,
  isPausedAt,
  type Lease,
  type LeaseOverlap,
  mayHaveEndedAtGrantor,
  wasPausedPastLease,
  whyTimesAreUncertain,
} from './lease-terms.js';
import { mayHaveEntered, UNKNOWN_SERVER } from './members.js';
import { checkPhysicalOverlaps, explainOverlap } from './physical-overlap.js';
import { formatLock, lockAt, noteUnrepeatedLocks } from './sections.js';
import { checkTokens, isFencedEvent, isFencedResource, lateEntriesOf, tokenAt } from './tokens.js';

/**
 * Checks a lock that changes hands by time, such as a lease or a leadership. No message need lead from one holder to the next,
 * so sections are compared in recorded time. A section ends with the first of: its `leave`, its node's crash, and the lease's
 * duration after its latest `enter`.
 *
 * A holder cannot know at once that it has been replaced. That does no harm unless it acts, so a late `leave` is accepted,
 * and late guarded work is not. O(events + enters x nodes).
 */
export function checkLeases(history: History, spec: MutualExclusionSpec): Findings {
  const state = createState(history, spec);
  const { leases, overlaps } = state;
  const handlers = new Map(
    (
      [
        [spec.request, onRequest],
        [spec.enter, onEnter],
        [spec.leave, onLeave],
      ] as const
    ).map(([kind = '', handler]) => [history.kindOf('node', kind), handler]),
  );
  for (let row = 0; row < history.length; row++) {
    if (history.position[row] < 0 || history.processes[history.process[row]].role !== 'node') continue;
    if (!isAdapterEvent(history, row)) handlers.get(history.kind[row])?.(state, row);
    if (spec.guards !== undefined) checkGuardedWork(state, row);
  }
  const awake = keepCrowded(overlaps.filter((overlap) => !wasPausedPastLease(history, overlap)));
  const certain = awake.filter((overlap) => {
    const doubt = whyTimesAreUncertain(history, overlap);
    if (doubt !== undefined) state.unjudged('physical-overlap', 'ambiguous', doubt);
    return doubt === undefined;
  });
  checkPhysicalOverlaps(state, leases, certain, explainLeaseOverlap);
  checkTokens(state, spec);
  checkWaiting(state);
  noteUnrepeatedLocks(state, spec, leases);
  if (allowsOverlap(spec)) {
    const endAt = (lease: Lease) => firstAbove(history.time, endOf(history, lease, expiryOf(state, lease)));
    const ended = leases.map((lease) => ({ ...lease, left: Math.min(lease.left ?? Infinity, endAt(lease)) }));
    state.miss(findMissedContention(history, ended));
  }
  // Nodes compete for a lease on their own, so no clients are needed.
  else if (history.header.nodes.length < 2)
    state.miss({ why: 'no other node could want the lock', settings: { nodes: 2, workload: {} } });
  return state.done({ entered: leases.length, renewed: state.renewals, handovers: state.handovers });
}

type State = ReturnType<typeof createState>;

function createState(history: History, spec: MutualExclusionSpec) {
  const findings = createFindings(history, requireCertainOrder(history, ['outside']));
  return extendFindings(findings, {
    spec,
    isSharedAt: createModeReader(findings, spec, rowsOfKind(history, 'node', spec.enter)),
    leases: [] as Lease[],
    /** For each lock: the latest lease of each holder. See `holderAt`. */
    holders: new Map<string, Map<string, Lease>>(),
    /** For each lock: the first request of each process since any node last entered. */
    requests: new Map<string, Map<number, number>>(),
    overlaps: [] as LeaseOverlap[],
    /** The nodes whose program never reports entering. */
    silent: nodesNeverReporting(history, spec.enter),
    /** The leases that had been replaced before their holders entered. */
    former: new Set<Lease>(),
    renewals: 0,
    handovers: 0,
  });
}

function onRequest({ history, spec, requests }: State, row: number): void {
  const waiting = requests.getOrInsertComputed(lockAt(history, spec, row), () => new Map<number, number>());
  waiting.getOrInsertComputed(history.process[row], () => row);
}

function expiryOf({ history, spec }: State, { renewed }: Lease): number {
  return history.time[renewed] + durationAfter(history, spec, renewed);
}

function isInside(state: State, lease: Lease, row: number): boolean {
  const { history } = state;
  return lease.left === undefined && isAlive(history, lease.process, row) && history.time[row] < expiryOf(state, lease);
}

function hasOutlastedLease({ history, spec }: State, grant: number, row: number): boolean {
  const duration = durationAfter(history, spec, grant);
  return duration === Infinity || history.time[row] - history.time[grant] >= duration;
}

/** Names the holder that an event is about. If sections may overlap, a node may have a lease for each number of a request. */
function holderAt({ history, spec }: State, row: number): string {
  const request = allowsOverlap(spec) ? history.body(row).request : undefined;
  return request === undefined ? nodeAt(history, row) : `${nodeAt(history, row)} ${request}`;
}

function onEnter(state: State, row: number): void {
  const { history, spec } = state;
  const process = history.process[row];
  const node = nodeAt(history, row);
  const lock = lockAt(history, spec, row);
  const holders = state.holders.getOrInsertComputed(lock, () => new Map<string, Lease>());
  const holder = holderAt(state, row);
  const own = holders.get(holder);
  const isShared = state.isSharedAt(row);
  state.requests.delete(lock);
  if (
    own?.process === process &&
    own.isShared === isShared &&
    own.replaced === undefined &&
    isInside(state, own, row)
  ) {
    own.renewed = row;
    state.renewals++;
    return;
  }
  if (own !== undefined && own.left === undefined) own.abandoned = row;
  const second: Lease = { process, node, lock, request: 0, clock: Number.NaN, entered: row, renewed: row, isShared };
  if (allowsOverlap(spec)) {
    holders.delete(holder);
    joinHolders(state, second, holders);
  } else replaceHolders(state, second, holders);
  holders.set(holder, second);
  state.leases.push(second);
}

function replaceHolders(state: State, second: Lease, holders: ReadonlyMap<string, Lease>): void {
  const { history } = state;
  const { node, entered: row } = second;
  const late = lateEntriesOf(history).get(row);
  // Its grant shows that the lease could have run out before the next holder entered.
  const isFormer = late !== undefined && hasOutlastedLease(state, late.grant, late.replaced);
  if (isFormer) {
    second.replaced = late.replaced;
    state.former.add(second);
  }
  for (const first of holders.values()) {
    if (first.node === node || isFormer || state.former.has(first)) continue;
    if (first.replaced === undefined) state.handovers++;
    first.replaced ??= row;
    if (isInside(state, first, row))
      state.overlaps.push({ first, second, renewed: first.renewed, expiry: expiryOf(state, first) });
  }
}

/** Compares a lease with the others of a lock whose sections may overlap. `holders` loses those that no longer matter. */
function joinHolders(state: State, second: Lease, holders: Map<string, Lease>): void {
  const { history, spec } = state;
  const row = second.entered;
  // Guarded work is compared with the leases that are open, and an answer also with the last one of its node that has ended.
  const endTimeOf = (lease: Lease) => endOf(history, lease, expiryOf(state, lease));
  const ended = [...holders].filter(([, lease]) => !isInside(state, lease, row));
  for (const own of Map.groupBy(ended, ([, { node }]) => node).values())
    for (const [holder] of own.sort(([, a], [, b]) => endTimeOf(a) - endTimeOf(b)).slice(0, -1)) holders.delete(holder);
  const others = [...holders.values()];
  const inside = others.filter((first) => isInside(state, first, row));
  for (const first of others) if (excludeEachOther(first, second)) first.replaced ??= row;
  for (const crowd of findCrowds(spec, second, inside)) {
    // A permit can have been taken only from a holder that is paused. Among too many of those, it is unknown from which.
    const paused = crowd.rivals.filter(({ node }) => isPausedAt(history, node, row));
    if (crowd.rivals.length - paused.length === crowd.needed - 1) for (const first of paused) first.replaced ??= row;
    for (const first of crowd.rivals)
      state.overlaps.push({ first, second, renewed: first.renewed, expiry: expiryOf(state, first), crowd });
  }
}

/** A node may report that it leaves whenever it steps down, and also for a lease that it has replaced with a newer one. */
function onLeave(state: State, row: number): void {
  const { history, spec } = state;
  const holders = state.holders.get(lockAt(history, spec, row)) ?? new Map<string, Lease>();
  const isOwnOpen = (one: Lease) => one.process === history.process[row] && isInside(state, one, row);
  const isUnnumbered = allowsOverlap(spec) && history.body(row).request === undefined;
  const lease = holders.get(holderAt(state, row)) ?? (isUnnumbered ? holders.values().find(isOwnOpen) : undefined);
  if (lease?.process !== history.process[row] || tokenAt(history, row)! < tokenAt(history, lease.entered)!) return;
  lease.left ??= row;
}

const formatMs = (ns: number) => `${Number((ns / 1e6).toFixed(3))} ms`;

function explainLeaseOverlap(history: History, overlap: LeaseOverlap): Diagnosis {
  const { first, second, renewed, expiry } = overlap;
  if (expiry === Infinity || history.time[first.left!] <= expiry) return explainOverlap(history, overlap);
  const [a, b] = [first, second].map(({ process }) => formatIncarnation(history, process));
  const { enter, lease } = history.header.spec.mutualExclusion!;
  const hint = mayHaveEndedAtGrantor(history, overlap)
    ? ' If the holder counts its lease from its request, let it report "leave" when that runs out.'
    : '';
  return [
    `${b} entered the critical section${formatLock(second)} ${formatMs(expiry - history.time[second.entered])} before ${a}'s lease ended. A lease lasts ${lease} from its holder's latest "${enter}", unless the holder leaves earlier.${hint}`,
    step(renewed === first.entered ? `${a} enters` : `${a} renews its lease`, renewed),
    step(`${b} enters while ${a} is still inside`, second.entered),
  ];
}

/** Rule `outside`. The work needs the lock that it names, or else any lock. */
function checkGuardedWork(state: State, row: number): void {
  const { history, spec } = state;
  const { messages = [], events = [], answers = [] } = spec.guards!;
  const type: string | undefined = history.types[history.type[row]];
  const { v, k } = history.kinds[history.kind[row]];
  const isAnswer = answers.includes(type) && history.ref[row] >= 0;
  if (!(isAnswer || messages.includes(type) || (v === 'node' && events.includes(k))) || isFencedEvent(history, row))
    return;
  const node = actorAt(history, row);
  if (node === UNKNOWN_MEMBER) return state.unjudged('outside', 'ambiguous', UNKNOWN_SERVER, 'unstated-assumption');
  if (state.silent.has(node))
    return state.lacksEvent('outside', spec.enter, `${node} used the critical section but did not report entering it`);
  const named =
    spec.key !== undefined && readNamedField(history.body(row), spec.key) !== undefined
      ? lockAt(history, spec, row)
      : undefined;
  const own = (named === undefined ? [...state.holders.values()] : [state.holders.get(named)])
    .flatMap((holders) => [...(holders?.values() ?? [])])
    .filter((lease) => lease.node === node && (isAnswer || lease.process === history.process[row]));
  // An answer needs the lock at some time since its request.
  const since = isAnswer ? history.ref[row] : row;
  // `held` are the leases that the node had not given up. One of them is valid unless it had been replaced or had run out. Work
  // under any other is a violation, unless it carries a token for the receiver to reject, or was only recorded late.
  const held = own.filter(({ left = Infinity, process }) => left > since && isAlive(history, process, since));
  const isValid = (lease: Lease) => (lease.replaced ?? Infinity) > since && !hadCertainlyExpired(history, lease, since);
  if (held.some(isValid) || (isAnswer && mayHaveEntered(history, row))) return;
  const stale = held.at(-1);
  if (stale !== undefined && !isAnswer && type !== undefined && tokenAt(history, row) !== undefined)
    return requireFencing(state, row, type);
  if (
    stale?.replaced !== undefined &&
    !hadCertainlyExpired(history, stale, since) &&
    mayHavePreceded(history, row, stale.replaced)
  )
    return state.unjudged('outside', 'ambiguous', `event ${row} of ${node} may have been recorded late`);
  // A lease goes on changing, so the explanation needs it as it is now.
  const latest = stale ?? own.at(-1);
  const lease = latest && { ...latest };
  state.lazyViolation('outside', () => explainLateWork(history, row, lease));
}

/** A former holder may send its token, because the receiver can reject it. Only the receiver's events show whether it does. */
function requireFencing({ history, unjudged }: State, row: number, type: string): void {
  const receiver = history.participants[history.to[row]];
  if (isFencedResource(history, receiver)) return;
  const why = `a former holder sent ${type} with its token (event ${row}), and nothing shows whether ${receiver ?? 'the receiver'} rejected it. Let it report each token that it accepts, in an event under guards.events`;
  unjudged('token', 'ambiguous', why, 'unstated-assumption');
}

/** A member that is paused, or slow to print, may report its work only after the next holder has entered. */
function mayHavePreceded(history: History, work: number, enter: number): boolean {
  return mayBeReordered(history, enter, work) || (isPrintedEvent(history, enter) && history.header.host !== 'sim');
}

function explainLateWork(history: History, row: number, lease: Lease | undefined): Diagnosis {
  const actor = actorAt(history, row);
  const name = actor === nodeAt(history, row) ? formatIncarnation(history, history.process[row]) : actor;
  const type: string | undefined = history.types[history.type[row]];
  const kind = `"${history.kinds[history.kind[row]].k}"`;
  const [did, does] = type === undefined ? [`reported ${kind}`, `reports ${kind}`] : [`sent ${type}`, `sends ${type}`];
  if (lease === undefined || lease.left !== undefined || !isAlive(history, lease.process, row))
    return [
      `${name} ${did} outside the critical section.`,
      step(`${name} leaves the critical section`, lease?.left),
      step(`${name} ${does}`, row),
    ];
  const entry = step(`${name} ${lease.renewed === lease.entered ? 'enters' : 'renews its lease'}`, lease.renewed);
  if (lease.replaced === undefined)
    return [
      `${name} ${did} ${formatMs(history.time[row] - history.time[lease.renewed])} after it last entered, but a lease lasts only ${history.header.spec.mutualExclusion!.lease}.`,
      entry,
      step(`${name} ${does}`, row),
    ];
  const next = formatIncarnation(history, history.process[lease.replaced]);
  return [
    `${name} ${did} after ${next} had taken over the critical section${formatLock(lease)}.`,
    entry,
    step(`${next} enters`, lease.replaced),
    step(`${name} ${does}`, row),
  ];
}

/** In ns. An election may take this long, in addition to the lease of the previous holder. */
const MIN_STUCK_TIME = 2e9;

/** Rule `stuck`. A candidate may lose, and a holder may stay, so only a lock that is wanted and stays free is stuck. */
function checkWaiting(state: State): void {
  const { history, spec, holders, requests } = state;
  if (requests.size === 0) return;
  const notFinal = whyNoFinalState(history);
  if (notFinal !== undefined) return state.unjudged('stuck', ...notFinal);
  const { time } = history;
  const { settled } = runMilestonesOf(history);
  for (const [lock, waiting] of requests) {
    const [, row] = [...waiting].find(([process, row]) => row < settled && isAlive(history, process)) ?? [];
    if (row === undefined) continue;
    const ends = [...(holders.get(lock)?.values() ?? [])].map((one) => endOf(history, one, expiryOf(state, one)));
    const free = time[settled] - Math.max(time[row], time[faultImpactOf(history).lastEnd] ?? 0, ...ends);
    if (free <= 0) continue;
    const name = formatIncarnation(history, history.process[row]);
    if (free < MIN_STUCK_TIME + (parseDuration(spec.lease) ?? 0))
      state.unjudged('stuck', 'incomplete-history', `the run ended soon after ${name}'s request (event ${row})`);
    else
      state.violation(
        'stuck',
        `${name} requested the critical section${formatLock({ lock })}, but no node entered, although it was free for ${formatMs(free)}.`,
        step(`${name} requests the critical section`, row),
        step('the system settles', settled),
      );
  }
}
