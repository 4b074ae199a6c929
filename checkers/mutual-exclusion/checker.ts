import { createHappensBefore } from '../../src/history/happens-before.js';
import type { MutualExclusionSpec } from '../../src/history/header.js';
import type { History, Process } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { consumptionOf, possibleConsumptionOf } from '../analysis/consumption.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation, isAlive, nodeAt, runMilestonesOf } from '../analysis/incarnations.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import { createFindings, step, unsupportedFindings } from '../core/findings.js';
import { whyNoFinalState } from '../core/preconditions.js';
import { createReplyTracker } from './replies.js';
import { type CriticalSection, createSectionReader, findUnreportedSectionEvents } from './sections.js';

/**
 * Critical sections exclude each other: of any two, one's leave happens before the other's enter. That is the same as
 * saying that no consistent cut has two nodes inside. Rows are a linear extension of happens-before and the order is
 * transitive, so each enter is compared with the latest section of every other node only: O(rows x nodes).
 *
 * Blame: an enter is told once, as `physical-overlap` where the other node was inside as recorded, else as `overlap`
 * where only luck kept them apart. `request-order` is judged between ordered sections only. `stale-reply` names the
 * cause and stands beside its consequences.
 */
export const mutualExclusion: Checker = {
  name: 'mutual-exclusion',
  says: 'two nodes are never in the critical section at once',
  rules: {
    ...safetyRules({
      overlap: 'before a node enters, it has learnt that every other one has left',
      'physical-overlap': 'no node enters while another one is recorded as being inside',
      'request-order': "grants follow the order of the requests' (clock, node)",
      'stale-reply': 'a node enters only after hearing from every other node since its request',
      'request-enter-leave': 'a node requests, enters and leaves in this order, once for each request',
      outside: 'what the critical section guards is done inside only',
    }),
    ...livenessRules({ stuck: 'when all faults are over, no living node is left waiting' }),
  },
  needs: { entered: 'a node that reports to be in the critical section' },
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.mutualExclusion === undefined) {
    return unsupportedFindings(
      mutualExclusion,
      `the spec of ${spec.name} does not say which of its events enter and leave`,
    );
  }
  const state = createState(history, spec.mutualExclusion);
  const { reader, must, may, replies, unreported, silent } = state;
  for (let row = 0; row < history.length; row++) {
    must.step(row);
    may?.step(row);
    replies?.step(row);
    const section = reader.step(row);
    if (section?.entered === row) onEnter(state, section);
    else if (section !== undefined) {
      state.waiting++;
      replies?.onRequest(section);
    }
    if (history.position[row] >= 0) checkGuardedWork(state, row);
  }
  for (const { first, second } of state.overlaps) reportPhysicalOverlap(state, first, second);
  const why = `${[...silent].join(', ')} asked for the critical section and did not tell when they were inside`;
  if (silent.size > 0) state.unjudged(Object.keys(mutualExclusion.rules), 'unsupported', why);
  const outstanding = checkStuck(state);
  const { contended } = state;
  const entered = reader.sections.filter((section) => section.entered !== undefined).length;
  if (contended === 0 && entered > 0 && unreported.request.size === 0)
    state.warn('no contention: no node entered while another one was waiting');
  return state.done({ requested: reader.sections.length, entered, contended, outstanding });
}

type State = ReturnType<typeof createState>;

function createState(history: History, spec: MutualExclusionSpec) {
  const findings = createFindings(history);
  const unreported = findUnreportedSectionEvents(findings, spec);
  const { messages = [], events = [], answers = [] } = spec.guards ?? {};
  const isOrderExact =
    consumptionOf(history).exact.every((one) => one === 1) && history.processes.every((p) => p.life === 1);
  const isNode = ({ role }: Process) => role === 'node';
  const reporting = [spec.request, spec.enter].flatMap((k) =>
    Array.from(rowsOfKind(history, 'node', k), (row) => nodeAt(history, row)),
  );
  return {
    ...findings,
    unreported,
    reader: createSectionReader(findings, spec, unreported),
    /** What certainly happened before, and what may have; undefined: the same. */
    must: createHappensBefore(history, 'must', consumptionOf(history), isNode),
    may: isOrderExact ? undefined : createHappensBefore(history, 'may', possibleConsumptionOf(history), isNode),
    /** Where grants follow the order of requests. */
    replies: spec.order === 'lamport' ? createReplyTracker(findings, spec) : undefined,
    latest: new Map<string, CriticalSection>(),
    granted: undefined as CriticalSection | undefined,
    /** How many wait now, and how many entered while another one did. */
    waiting: 0,
    contended: 0,
    overlaps: [] as { first: CriticalSection; second: CriticalSection }[],
    /** What a node sends or reports inside only; what answers a client that takes a section; what asks for one. */
    roles: new Map([
      [spec.messages.request, 'request'],
      ...answers.map((type) => [type, 'answer'] as const),
      ...[...messages, ...events].map((name) => [name, 'guarded'] as const),
    ]),
    /** Nodes that tell of sections; and those that ask for them, or do what they guard, and do not. */
    reporting: new Set(reporting.filter((node) => !unreported.enter.has(node))),
    silent: new Set<string>(),
    /** By transaction: when a client first asked for it. */
    requestedAt: new Map<number, number>(),
  };
}

function onEnter(state: State, section: CriticalSection): void {
  if (section.requested !== undefined) state.waiting--;
  if (state.waiting > 0) state.contended++;
  checkExclusion(state, section);
  state.latest.set(section.node, section);
  if (state.replies === undefined) return;
  checkGrantOrder(state, section);
  if (section.requested !== undefined) state.replies.onEnter(section);
}

/** Tells of one overlap for each enter: with the node that entered last, one that is inside before one that has left. */
function checkExclusion(state: State, second: CriticalSection): void {
  const { history, must, may = must, latest, unreported } = state;
  const others = [...latest.values()]
    .filter(({ node }) => node !== second.node && !unreported.leave.has(node))
    .sort((a, b) => b.entered! - a.entered!);
  const inside = others.find(({ left, process }) => left === undefined && isAlive(history, process, second.entered));
  if (inside !== undefined) return void state.overlaps.push({ first: inside, second });
  const knows = (order: typeof must, { left, process }: CriticalSection) =>
    left !== undefined && order.knows(second.process, process, history.position[left]);
  const first = others.find((other) => !knows(must, other));
  if (first === undefined) return;
  const [a, b] = [formatIncarnation(history, first.process), formatIncarnation(history, second.process)];
  if (knows(may, first)) {
    const why = `whether ${b} knew at event ${second.entered} that ${a} had left is not known: there is no order evidence`;
    return state.unjudged('overlap', 'ambiguous', why);
  }
  state.tell('overlap', () => [
    first.left === undefined
      ? `${b} entered the critical section, which ${a} had entered and, having died, never left`
      : `${b} entered the critical section without knowing that ${a} had left it`,
    step(`${a} enters`, first.entered),
    step(`${a} leaves`, first.left),
    step(`${b} enters; no message, direct or through others, could have told it that ${a} had left`, second.entered),
  ]);
}

function reportPhysicalOverlap({ history, tell }: State, first: CriticalSection, second: CriticalSection): void {
  const [a, b] = [formatIncarnation(history, first.process), formatIncarnation(history, second.process)];
  tell('physical-overlap', () => [
    `${a} and ${b} were in the critical section at the same time`,
    step(`${a} enters`, first.entered),
    step(`${b} enters while ${a} is still inside`, second.entered),
    first.left === undefined ? step(`${a} never leaves`) : step(`only now ${a} leaves`, first.left),
  ]);
}

/** What the critical section guards is done inside, and who answers a client that takes one has entered since it asked. */
function checkGuardedWork(state: State, row: number): void {
  const { history, reader, latest, requestedAt, tell } = state;
  const process = history.process[row];
  const { role, participant } = history.processes[process];
  const tx = history.tx[row];
  if (role !== 'node') return void (tx >= 0 && getOrCreate(requestedAt, tx, () => row));
  const type = history.type[row] < 0 ? undefined : history.types[history.type[row]];
  const purpose = state.roles.get(type ?? history.kinds[history.kind[row]].k);
  if (purpose === undefined) return;
  if (!state.reporting.has(participant)) return void state.silent.add(participant);
  const name = formatIncarnation(history, process);
  const since = purpose === 'answer' ? requestedAt.get(tx) : undefined;
  const last = latest.get(participant);
  if (purpose === 'guarded' && reader.inside[process] === undefined) {
    const action = type !== undefined ? `sent ${type}` : `reported "${history.kinds[history.kind[row]].k}"`;
    tell('outside', () => [
      `${name} ${action} without being in the critical section`,
      step('it had left', last?.left),
      step(`it ${action} all the same`, row),
    ]);
  } else if (since !== undefined && !(last !== undefined && last.entered! > since)) {
    tell('outside', () => [
      `${name} decided ${history.txName(tx)} without entering the critical section for it`,
      step('the client asked', since),
      step(`${name} had not entered since, and answered`, row),
    ]);
  }
}

/** Compares with the highest request granted so far. Of sections that no message orders, exclusion has all to say. */
function checkGrantOrder(state: State, section: CriticalSection): void {
  const { history, must, granted } = state;
  const name = formatIncarnation(history, section.process);
  if (Number.isNaN(section.clock))
    return state.unjudged('request-order', 'unsupported', `request ${section.request} of ${name} has no clock`);
  const isSameNode = granted?.node === section.node;
  // A later life asked later, whatever clock it began with: that is for the clock's own checker to tell.
  if (granted === undefined || isAfter(section, granted) || (isSameNode && granted.process !== section.process)) {
    state.granted = section;
    return;
  }
  if (!isSameNode && !must.knows(section.process, granted.process, history.position[granted.entered!])) return;
  const before = formatIncarnation(history, granted.process);
  state.tell('request-order', () => [
    `${before} got the critical section before ${name}, although ${name} had asked for it first`,
    step(`${name} asks, at clock ${section.clock}`, section.requested),
    step(`${before} asks, at clock ${granted.clock}`, granted.requested),
    step(`${before} enters`, granted.entered),
    step(`${name} enters after that`, section.entered),
  ]);
}

/** Or the same: that a node's clock stands still is for the clock's own checker to tell. */
function isAfter(a: CriticalSection, b: CriticalSection): boolean {
  return a.clock === b.clock ? a.node >= b.node : a.clock > b.clock;
}

/** Living nodes do not wait, and are not inside, when the system has come to rest. Returns how many never left. */
function checkStuck({ history, reader, unreported, tell, unjudged }: State): number {
  const { settled } = runMilestonesOf(history);
  const outstanding = reader.sections.filter(
    ({ node, entered, left }) => left === undefined && !(entered !== undefined && unreported.leave.has(node)),
  );
  const notFinal = whyNoFinalState(history);
  if (notFinal !== undefined) unjudged('stuck', ...notFinal);
  for (const { process, requested, entered, request } of notFinal === undefined ? outstanding : []) {
    if ((entered ?? requested!) > settled || !isAlive(history, process)) continue;
    const node = formatIncarnation(history, process);
    tell('stuck', () => [
      `${node} ${entered === undefined ? 'asked for the critical section and never got it' : 'never left its critical section'}`,
      step(`${node} makes its request ${request}`, requested),
      step('and enters', entered),
      step('the system has come to rest, and nothing more happens', settled),
    ]);
  }
  return outstanding.length;
}
