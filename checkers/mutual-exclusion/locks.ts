import { createHappensBefore } from '../../src/history/happens-before.js';
import type { History, Process } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { traitsOf } from '../../src/history/traits.js';
import type { Findings } from '../base/checker.js';
import { createFindings, extendFindings, step } from '../base/findings.js';
import { clientRepliesOf } from '../evidence/calls/replies.js';
import { consumptionOf, possibleConsumptionOf } from '../evidence/events/consumption.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation, isAlive, nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { whyNoFinalState } from '../evidence/faults/preconditions.js';
import { actorAt, UNKNOWN_MEMBER } from '../evidence/members/asked-members.js';
import { requireCertainOrder, warnStillActive } from '../evidence/members/member-order.js';
import { allowsOverlap } from './capacity.js';
import { createHolderCheck } from './concurrent-holders.js';
import { findMissedContention } from './contention.js';
import { describeStarvation, mayHaveEntered, mayNeedNoLock, showsAllCausality, UNKNOWN_SERVER } from './members.js';
import { checkPhysicalOverlaps, requestSteps } from './physical-overlap.js';
import { describeUnreadLeave, findRepeatedLines, mayHaveFinishedUnread, type SectionOverlap } from './printed.js';
import { createReplyTracker } from './replies.js';
import {
  type CriticalSection,
  createSectionReader,
  findUnreportedSectionEvents,
  formatLock,
  noteUnrepeatedLocks,
} from './sections.js';
import { checkTokens, isFencedEvent } from './tokens.js';

/**
 * Checks a lock: for any two critical sections, one's leave happens before the other's enter. Equivalently, no
 * consistent cut has two nodes inside. History order is a linear extension of happens-before, which is transitive, so it
 * is enough to compare each enter with the latest section of every other node. O(events x nodes).
 *
 * Each bad enter is reported once: as `physical-overlap` if the other node was still inside in history order, or as
 * `overlap` if the two were apart only by chance. `request-order` compares only sections that are causally ordered.
 * `stale-reply` identifies a cause, so it is reported in addition to the overlap that it leads to.
 *
 * If some sections may overlap, concurrent-holders.ts compares them instead.
 */
export function checkLocks(history: History, spec: MutualExclusionSpec, ruleNames: readonly string[]): Findings {
  const state = createState(history, spec);
  const { reader, must, may, replies, unreported, silent } = state;
  const checkHolders = allowsOverlap(spec) ? createHolderCheck(state, spec) : undefined;
  for (let row = 0; row < history.length; row++) {
    must.step(row);
    may?.step(row);
    replies?.step(row);
    const section = reader.step(row);
    if (section?.entered === row) onEnter(state, section, checkHolders);
    else if (section !== undefined) {
      state.waiting++;
      replies?.onRequest(section);
    }
    if (history.position[row] >= 0) checkGuardedWork(state, row);
  }
  checkPhysicalOverlaps(state, reader.sections, state.overlaps);
  checkTokens(state, spec);
  const why = whySectionsAreHidden(history, spec, state.reporting, silent);
  const rules = ruleNames.filter((rule) => rule !== 'token' || spec.token !== undefined);
  if (why !== undefined) state.lacksEvent(rules, spec.enter, why);
  noteUnrepeatedLocks(state, spec, reader.sections);
  const outstanding = checkStuck(state);
  const { contended } = state;
  const entered = reader.sections.filter((section) => section.entered !== undefined).length;
  if (contended === 0 && entered > 0 && unreported.request.size === 0)
    state.warn('no contention: no node entered while another one was waiting');
  state.miss(findMissedContention(history, reader.sections));
  return state.done({ requested: reader.sections.length, entered, contended, outstanding });
}

type State = ReturnType<typeof createState>;

function createState(history: History, spec: MutualExclusionSpec) {
  const findings = createFindings(history, requireCertainOrder(history, ['request-enter-leave', 'outside']));
  const unreported = findUnreportedSectionEvents(findings, spec);
  const { messages = [], events = [], answers = [] } = spec.guards ?? {};
  const isOrderExact =
    consumptionOf(history).exact.every((one) => one === 1) && history.processes.every((p) => p.life === 1);
  const isNode = ({ role }: Process) => role === 'node';
  const reporting = [spec.request ?? spec.enter, spec.enter].flatMap((k) =>
    Array.from(rowsOfKind(history, 'node', k), (row) => nodeAt(history, row)),
  );
  return extendFindings(findings, {
    unreported,
    reader: createSectionReader(findings, spec, unreported, findRepeatedLines(findings, spec)),
    /** The certain and the possible happens-before relations. `may` is undefined if the two are equal. */
    must: createHappensBefore(history, 'must', consumptionOf(history), isNode),
    may: isOrderExact ? undefined : createHappensBefore(history, 'may', possibleConsumptionOf(history), isNode),
    /** Set only if the spec requires grants in request order. */
    replies: spec.order === 'lamport' ? createReplyTracker(findings, spec) : undefined,
    /** Each node's latest entered section. */
    latest: new Map<string, CriticalSection>(),
    /** The same for each lock. */
    latestByLock: new Map<string, Map<string, CriticalSection>>(),
    /** The section with the highest request timestamp granted so far. */
    granted: undefined as CriticalSection | undefined,
    /** The number of pending requests, and the number of enters that happened while another request was pending. */
    waiting: 0,
    contended: 0,
    overlaps: [] as SectionOverlap[],
    /**
     * Classifies message types and event kinds. `guarded` is allowed only inside the critical section, `answer` replies to a
     * client operation that needs the section, and `request` asks for the section.
     */
    roles: new Map([
      ...(spec.messages === undefined ? [] : [[spec.messages.request, 'request'] as const]),
      ...answers.map((type) => [type, 'answer'] as const),
      ...[...messages, ...events].map((name) => [name, 'guarded'] as const),
    ]),
    /** Nodes that report their critical sections, and nodes that use the critical section without reporting it. */
    reporting: new Set(reporting.filter((node) => !unreported.enter.has(node))),
    silent: new Set<string>(),
    /** The event at which a client first requested each transaction. */
    requestedAt: new Map<number, number>(),
  });
}

function onEnter(state: State, section: CriticalSection, checkHolders?: (section: CriticalSection) => void): void {
  if (section.requested !== undefined) state.waiting--;
  if (state.waiting > 0) state.contended++;
  const holders = state.latestByLock.getOrInsertComputed(section.lock, () => new Map<string, CriticalSection>());
  if (checkHolders === undefined) checkExclusion(state, section, holders);
  else if (!state.unreported.leave.has(section.node)) checkHolders(section);
  holders.set(section.node, section);
  state.latest.set(section.node, section);
  if (state.replies === undefined) return;
  checkGrantOrder(state, section);
  if (section.requested !== undefined) state.replies.onEnter(section);
}

/**
 * Reports at most one overlap per enter. Prefers a node that is still inside, then the node that entered most recently.
 */
function checkExclusion(state: State, second: CriticalSection, holders: ReadonlyMap<string, CriticalSection>): void {
  const { history, must, may = must, unreported } = state;
  const others = [...holders.values()]
    .filter(({ node }) => node !== second.node && !unreported.leave.has(node))
    .sort((a, b) => b.entered! - a.entered!);
  const inside = others.find(({ left, process }) => left === undefined && isAlive(history, process, second.entered));
  if (inside !== undefined) return void state.overlaps.push({ first: inside, second });
  if (!showsAllCausality(history, second)) return;
  const knows = (order: typeof must, { left, process }: CriticalSection) =>
    left !== undefined && order.knows(second.process, process, history.position[left]);
  // A system that tolerates crashes must take the lock away from a holder that has crashed.
  const isRevoked = ({ left }: CriticalSection) => left === undefined && history.header.spec.tolerates.crashes;
  const first = others.find((other) => !isRevoked(other) && !knows(must, other));
  if (first === undefined) return;
  const a = formatIncarnation(history, first.process);
  const b = formatIncarnation(history, second.process);
  if (knows(may, first)) {
    const why = `cannot determine whether ${b} had learned by event ${second.entered} that ${a} had left, because nothing shows the order of those events`;
    return state.unjudged('overlap', 'ambiguous', why);
  }
  state.lazyViolation('overlap', () => [
    first.left === undefined
      ? `${b} entered the critical section, but ${a} had crashed inside it and never left.`
      : `${b} entered the critical section${formatLock(second)} without having learned that ${a} had left it.`,
    ...requestSteps(history, first, second),
    step(`${a} enters`, first.entered),
    step(`${a} leaves`, first.left),
    step(`${b} enters, with no chain of messages from ${a} to show that ${a} has left`, second.entered),
  ]);
}

/**
 * Guarded work must happen inside the critical section. A node that replies to an operation that needs the section must
 * have entered it since the client's request.
 */
function checkGuardedWork(state: State, row: number): void {
  const { history, reader, latest, requestedAt, lazyViolation } = state;
  const process = history.process[row];
  const { role } = history.processes[process];
  const tx = history.tx[row];
  if (role !== 'node') return void (tx >= 0 && requestedAt.getOrInsertComputed(tx, () => row));
  const type = history.type[row] < 0 ? undefined : history.types[history.type[row]];
  const purpose = state.roles.get(type ?? history.kinds[history.kind[row]].k);
  if (purpose === undefined || isFencedEvent(history, row)) return;
  const participant = actorAt(history, row);
  if (participant === UNKNOWN_MEMBER)
    return state.unjudged('outside', 'ambiguous', UNKNOWN_SERVER, 'unstated-assumption');
  if (!state.reporting.has(participant)) return void state.silent.add(participant);
  const name = participant === nodeAt(history, row) ? formatIncarnation(history, process) : participant;
  // A user's operations have no tx. In a built-in system, a request without one could repeat any earlier transfer.
  const request =
    traitsOf(history.header.spec).hasOwnOperations && history.ref[row] >= 0 ? history.ref[row] : undefined;
  const since = purpose !== 'answer' ? undefined : tx >= 0 ? requestedAt.get(tx) : request;
  const last = latest.get(participant);
  if (purpose === 'guarded' && !reader.isInside(process)) {
    const kind = history.kinds[history.kind[row]].k;
    const [did, does] =
      type !== undefined ? [`sent ${type}`, `sends ${type}`] : [`reported "${kind}"`, `reports "${kind}"`];
    lazyViolation('outside', () => [
      `${name} ${did} outside the critical section.`,
      step(`${name} leaves the critical section`, last?.left),
      step(`${name} ${does}`, row),
    ]);
  } else if (since !== undefined && !(last !== undefined && last.entered! > since) && !mayHaveEntered(history, row)) {
    const what = tx >= 0 ? history.txName(tx) : `"${history.types[history.type[since]]}"`;
    lazyViolation('outside', () => [
      `${name} ${tx >= 0 ? 'decided' : 'completed'} ${what} without entering the critical section for it.`,
      step(`${nodeAt(history, since)} requests ${what}`, since),
      step(`${name} replies without having entered since the request`, row),
    ]);
  }
}

/** Compares a grant with the highest request granted so far. Causally unordered sections are left to `overlap`. */
function checkGrantOrder(state: State, section: CriticalSection): void {
  const { history, must, granted } = state;
  const name = formatIncarnation(history, section.process);
  if (Number.isNaN(section.clock))
    return state.unjudged('request-order', 'unsupported', `${name}'s request ${section.request} has no clock`);
  const isSameNode = granted?.node === section.node;
  // A later incarnation's request is later whatever its clock says. The lamport-clock checker reports a reset clock.
  if (granted === undefined || isAfter(section, granted) || (isSameNode && granted.process !== section.process)) {
    state.granted = section;
    return;
  }
  if (!isSameNode && !must.knows(section.process, granted.process, history.position[granted.entered!])) return;
  const before = formatIncarnation(history, granted.process);
  const reason =
    section.clock === granted.clock
      ? `both requests had clock ${section.clock}, and the tie goes to ${name}, whose ID sorts first`
      : `${name}'s request had the earlier timestamp`;
  state.lazyViolation('request-order', () => [
    `${before} entered the critical section before ${name}, but ${reason}.`,
    step(`${name} requests the critical section at clock ${section.clock}`, section.requested),
    step(`${before} requests the critical section at clock ${granted.clock}`, granted.requested),
    step(`${before} enters`, granted.entered),
    step(`${name} enters`, section.entered),
  ]);
}

/** Equal timestamps count as in order. The lamport-clock checker reports a clock that does not advance. */
function isAfter(a: CriticalSection, b: CriticalSection): boolean {
  return a.clock === b.clock ? a.node >= b.node : a.clock > b.clock;
}

/**
 * After the system settles, no live node may be waiting or inside. Returns the number of requests that never finished.
 */
function checkStuck({ history, reader, unreported, lazyViolation, unjudged, qualify }: State): number {
  const { settled } = runMilestonesOf(history);
  const outstanding = reader.sections.filter(
    ({ node, entered, left }) => left === undefined && !(entered !== undefined && unreported.leave.has(node)),
  );
  const notFinal = whyNoFinalState(history);
  if (notFinal !== undefined) unjudged('stuck', ...notFinal);
  for (const section of notFinal === undefined ? outstanding : []) {
    const { process, requested, entered, request } = section;
    if ((entered ?? requested!) > settled || !isAlive(history, process)) continue;
    const node = formatIncarnation(history, process);
    const warning = warnStillActive(history, settled, 'a member wanted or held the lock');
    const starvation = warning === undefined ? undefined : describeStarvation(history, section, reader.sections);
    if (starvation !== undefined) unjudged('stuck', 'incomplete-history', starvation, 'unfinished');
    else if (warning !== undefined) qualify(warning);
    else if (mayHaveFinishedUnread(history, entered ?? requested!))
      unjudged('stuck', 'ambiguous', describeUnreadLeave(node, entered ?? requested!));
    else
      lazyViolation('stuck', () => [
        `${node} ${entered === undefined ? 'requested the critical section but never entered it' : 'entered the critical section but never left it'}.`,
        step(`${node} makes request ${request}`, requested),
        step(`${node} enters`, entered),
        step('the system settles', settled),
      ]);
  }
  return outstanding.length;
}

/**
 * Explains why some nodes may have been in the critical section without reporting it. `reporting` are the nodes that report
 * their sections, and `silent` are others that did guarded work.
 */
function whySectionsAreHidden(
  history: History,
  spec: MutualExclusionSpec,
  reporting: ReadonlySet<string>,
  silent: ReadonlySet<string>,
): string | undefined {
  if (silent.size > 0) return `${[...silent].join(', ')} used the critical section but did not report entering it`;
  if (spec.guards !== undefined || !traitsOf(history.header.spec).hasOwnOperations) return undefined;
  // In a user's system without guards, any operation may need the critical section.
  const replies = clientRepliesOf(history).filter(
    ({ row, operation }) => history.types[history.type[row]] !== 'error' && !mayNeedNoLock(history, operation),
  );
  const serving = new Set(replies.map(({ row }) => actorAt(history, row)));
  const hidden = [...serving].filter((node) => !reporting.has(node) && node !== UNKNOWN_MEMBER).sort();
  return hidden.length === 0
    ? undefined
    : `${hidden.join(', ')} served clients but never reported the local event "${spec.enter}"`;
}
