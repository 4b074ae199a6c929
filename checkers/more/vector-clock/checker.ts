import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { createFieldScanner } from '../../../src/history/json/field-scanner.js';
import { createVectorStore } from '../../../src/history/vector-store.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { createFindings, step, uncheckedFindings } from '../../base/findings.js';
import { createBroadcastTracker, createClockFilter, formatNodeEvent } from '../../evidence/events/clocks.js';
import { consumptionOf, createConsumptionCursor } from '../../evidence/events/consumption.js';
import { createCountReader } from '../../evidence/events/count-reader.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';
import { firstUntoleratedCrash, formatUntoleratedCrash } from '../../evidence/faults/preconditions.js';
import {
  describeLateSend,
  isPrintedSend,
  memberEvidenceOf,
  requireCertainOrder,
} from '../../evidence/members/member-order.js';

/**
 * Checks vector clocks (Fidge 1988, Mattern 1989): V(e) < V(f) if and only if e happens before f. A "claim" is a message
 * or local event that carries a clock. Comparing all pairs would be quadratic, so the checker verifies a sufficient local
 * condition: each claim is the join of the process's previous claim and the claims on the messages consumed since, except
 * for the node's own component, which must increase. The node may choose when and by how much that component ticks.
 *
 * A claim is compared with the clocks that the process received, even if those were wrong. This reports only the node
 * that introduced an error, not every node that merged it. O(events x nodes).
 */
export const vectorClock: Checker = {
  name: 'vector-clock',
  assumesStableStorage: true,
  says: "a vector clock is the join of the clocks that its node received, and the node's own component increases",
  rules: safetyRules({
    own: "a node's own component never decreases, and increases from one message to the next",
    'too-little': 'each component is at least as high as in every message that the node has consumed',
    'too-much': "no other node's component is higher than in the messages that the node has consumed",
    malformed: 'a vector clock is an object that maps node names to non-negative integers',
    missing: 'a node that reports vector clocks includes one in every message and event for which the spec requires it',
  }),
  needs: {
    steps: 'a node that reports at least two clocks',
    receives: 'a clock reported after consuming a message that carries one',
  },
  check,
};

function check(history: History): Findings {
  const findings = checkClaims(history);
  const late = findings.violations.length > 0 ? findSendWithCurrentClock(history) : undefined;
  if (late === undefined) return findings;
  const why = `a "send" was printed after a delay, with the clock of an earlier "recv" (event ${late}). Either it lacks an increment, or it does not show its message's clock. Match a line that is printed when the message is stamped`;
  return uncheckedFindings(vectorClock, 'ambiguous', why);
}

function findSendWithCurrentClock(history: History): number | undefined {
  const receivedAt = new Map<string, number>();
  for (const { row, member, body, notBefore } of memberEvidenceOf(history)?.events.values() ?? []) {
    if (body!.vclock === undefined) continue;
    const key = `${member} ${canonicalJson(body!.vclock)}`;
    if (body!.kind === 'recv') receivedAt.set(key, history.time[row]);
    else if (isPrintedSend(history, row) && receivedAt.get(key)! < notBefore) return row;
  }
  return undefined;
}

function checkClaims(history: History): Findings {
  if (hasMessageClocksInReceipts(history))
    return uncheckedFindings(
      vectorClock,
      'bad-evidence',
      `every "recv" has the "vclock" of its message. It must be the receiver's own, after the message`,
    );
  const state = createState(history);
  const { incarnations, findings } = state;
  const inbox = createConsumptionCursor(history, (process, delivery, isCertain) =>
    onMessage(state, process, delivery, isCertain),
  );
  for (let row = 0; row < history.length; row++) {
    inbox.step(row);
    if (history.position[row] >= 0) onOwnEvent(state, row);
  }
  for (const [p, { last, possible }] of incarnations.entries()) {
    if (last < 0 || possible === undefined || consumptionOf(history).exact[p] === 1) continue;
    const why = `${formatIncarnation(history, p)} does not report which messages it consumed before each clock`;
    findings.unjudged(['too-little', 'too-much'], 'ambiguous', why);
  }
  const reporting = new Set(incarnations.flatMap(({ last }, p) => (last < 0 ? [] : history.processes[p].participant)));
  const hasSent = (node: string) =>
    rowsOfKind(history, 'relay', 'send').some(
      (row) => nodeAt(history, row) === node && history.header.nodes.includes(history.participants[history.to[row]]),
    );
  const silent = history.header.nodes.filter((node) => !reporting.has(node) && hasSent(node));
  if (silent.length > 0 && reporting.size > 0)
    findings.unjudged(
      Object.keys(vectorClock.rules),
      'unsupported',
      `${silent.join(', ')} sent messages, but reported no vector clocks`,
    );
  return findings.done(state.counts);
}

/** A pattern may take the timestamp that a member prints for its own clock. A receiver that has sent knows more. */
function hasMessageClocksInReceipts(history: History): boolean {
  const clockAt = (row: number) => canonicalJson(history.body(row).vclock);
  const events = [...(memberEvidenceOf(history)?.events.values() ?? [])];
  const receipts = events.filter(({ row, body }) => history.ref[row] >= 0 && body!.vclock !== undefined);
  const senders = new Set(receipts.map(({ row }) => history.process[history.ref[row]]));
  return senders.size > 1 && receipts.every(({ row }) => clockAt(row) === clockAt(history.ref[row]));
}

type State = ReturnType<typeof createState>;

function createState(history: History) {
  const { nodes } = history.header;
  const others = new Set(history.participants.filter((name) => !nodes.includes(name)));
  return {
    history,
    findings: createFindings(history, requireCertainOrder(history, ['own', 'too-little', 'too-much'])),
    counts: { claims: 0, steps: 0, receives: 0 },
    reader: createCountReader(nodes, others),
    fields: createFieldScanner(history, ['vclock']),
    isStamped: createClockFilter(history, 'vclock'),
    incarnationEnd: firstUntoleratedCrash(history),
    send: history.kindOf('relay', 'send'),
    nodeOf: history.processes.map(({ participant }) => nodes.indexOf(participant)),
    incarnations: history.processes.map(() => createIncarnation(nodes.length)),
    /** For each participant: its latest incarnation that has claimed a clock. */
    latest: new Map<string, Incarnation>(),
    continuesBroadcast: createBroadcastTracker(history),
    /** The clocks of messages that have not been consumed yet. */
    claims: createVectorStore(nodes.length, (length) => new Float64Array(length)),
    /** For each send: the slot of its clock in `claims`, or -1. */
    claimSlots: new Int32Array(history.length).fill(-1),
  };
}

type Incarnation = ReturnType<typeof createIncarnation>;

function createIncarnation(nodes: number) {
  return {
    /** The lower bound for the next claim: the join of the last claim and the messages certainly consumed since. */
    known: new Float64Array(nodes),
    /** For each component of `known`: the event that set it. */
    by: new Int32Array(nodes).fill(-1),
    /** The join of the clocks that the node may or may not have merged. */
    possible: undefined as Float64Array | undefined,
    /** The last claim and the last send with a claim, followed by the node's own component in each. */
    last: -1,
    lastSend: -1,
    own: 0,
    sent: 0,
    /** The number of messages with a clock consumed since the last claim. */
    received: 0,
  };
}

function onMessage(
  { history, nodeOf, claims, claimSlots, incarnations }: State,
  p: number,
  delivery: number,
  isCertain: boolean,
) {
  const sent = history.ref[delivery];
  if (nodeOf[p] < 0) return;
  if (!(claimSlots[sent] >= 0)) {
    // A member's message may have carried a clock that it did not report.
    if (memberEvidenceOf(history)?.events.has(sent))
      mergePossible(
        incarnations[p],
        incarnations[p].known.map(() => Infinity),
      );
    return;
  }
  const incarnation = incarnations[p];
  const from = claimSlots[sent] * incarnation.known.length;
  // A client may carry a clock from one node to another. The receiving node may merge it but need not.
  if (isCertain && nodeOf[history.process[sent]] >= 0) mergeCertain(incarnation, claims.data, from, sent);
  else mergePossible(incarnation, claims.data.subarray(from));
  incarnation.received++;
  // A member's message without a receiver goes to all others.
  if (!isCertain || history.to[sent] < 0) return;
  claims.release(claimSlots[sent]);
  claimSlots[sent] = -1;
}

function mergeCertain({ known, by }: Incarnation, claims: Float64Array, from: number, row: number): void {
  for (let k = 0; k < known.length; k++) {
    if (claims[from + k] <= known[k]) continue;
    known[k] = claims[from + k];
    by[k] = row;
  }
}

function mergePossible(incarnation: Incarnation, claim: Float64Array): void {
  const upperBound = (incarnation.possible ??= new Float64Array(incarnation.known.length));
  for (let k = 0; k < upperBound.length; k++) upperBound[k] = Math.max(upperBound[k], claim[k]);
}

function onOwnEvent(state: State, row: number): void {
  const { history, fields, reader, findings, incarnations } = state;
  const p = history.process[row];
  const isSend = history.kind[row] === state.send;
  const isNode = state.nodeOf[p] >= 0;
  if (!isNode && !isSend) return;
  const memberEvents = memberEvidenceOf(history)?.events;
  // An adapter has no clock.
  if (memberEvents?.has(row) === false) return;
  const offset = fields.scan(row) ? fields.offsets[0] : -1;
  if (offset >= 0 && reader.read(fields.bytes(), offset)) {
    // A member that prints a send late shows the clock of its message, which may be behind what it has received since.
    const mayBeLate = isPrintedSend(history, row) && incarnations[p].known.some((n, k) => reader.counts[k] < n);
    if (mayBeLate) findings.unjudged(['own', 'too-little'], 'ambiguous', describeLateSend(history, row));
    else if (isNode) onClaim(state, row, p, isSend);
    if (isSend) state.claimSlots[row] = state.claims.put(reader.counts, 0, 1);
  } else if (memberEvents !== undefined) {
    if (offset >= 0)
      findings.unjudged(
        Object.keys(vectorClock.rules),
        'bad-evidence',
        `the "vclock" of event ${row} is neither a list with a count for each member, nor a map by their names or IDs`,
      );
  } else if (isNode && offset >= 0) {
    const summary = `${formatNodeEvent(history, row)} has a malformed vector clock. Expected an object that maps node names to non-negative integers.`;
    findings.violation(
      'malformed',
      summary,
      step(`${formatIncarnation(history, p)} publishes the malformed clock`, row),
    );
  } else if (isNode && incarnations[p].last >= 0 && state.isStamped(row)) {
    const node = formatIncarnation(history, p);
    const summary = `${formatNodeEvent(history, row)} has no vector clock, but ${node} reported one earlier.`;
    findings.violation(
      'missing',
      summary,
      step(`${node} publishes with a vector clock`, incarnations[p].last),
      step(`${node} publishes without one`, row),
    );
  }
}

function onClaim(state: State, row: number, p: number, isSend: boolean): void {
  const { counts, incarnations, reader } = state;
  const incarnation = incarnations[p];
  const { known, by } = incarnation;
  counts.claims++;
  if (incarnation.last >= 0) counts.steps++;
  else inherit(state, incarnation, p);
  if (incarnation.received > 0) counts.receives++;
  incarnation.received = 0;
  const node = state.nodeOf[p];
  for (let k = 0; k < known.length; k++) {
    const claimed = reader.counts[k];
    if (claimed === known[k]) continue;
    if (k !== node) checkComponent(state, row, k, claimed, incarnation);
    known[k] = claimed;
    by[k] = row;
  }
  checkOwnComponent(state, row, incarnation, known[node], isSend);
  incarnation.last = row;
}

function checkComponent(
  { history, findings, incarnationEnd }: State,
  row: number,
  k: number,
  claimed: number,
  incarnation: Incarnation,
): void {
  const expected = incarnation.known[k];
  const upperBound = Math.max(expected, incarnation.possible?.[k] ?? 0);
  if (claimed > expected && claimed <= upperBound) return;
  const rule = claimed < expected ? 'too-little' : 'too-much';
  if (incarnationEnd >= 0 && incarnationEnd < row)
    return findings.unjudged(rule, 'precondition', formatUntoleratedCrash(history, incarnationEnd));
  const name = history.header.nodes[k];
  const [bound, limit] = claimed < expected ? ['at least', expected] : ['at most', upperBound];
  findings.lazyViolation(rule, () => [
    `${formatNodeEvent(history, row)} has vector clock component ${name} = ${claimed}. Expected ${bound} ${limit}, the highest value that the node had received.`,
    step(
      expected === 0 ? '' : `${formatNodeEvent(history, incarnation.by[k])} has ${name} = ${expected}`,
      incarnation.by[k],
    ),
    step(`${formatNodeEvent(history, row)} has ${name} = ${claimed}`, row),
  ]);
}

function checkOwnComponent(state: State, row: number, incarnation: Incarnation, own: number, isSend: boolean): void {
  const continuesBroadcast = state.continuesBroadcast(row, own);
  if (own < incarnation.own) reportOwnComponent(state, row, own, incarnation.last, incarnation.own);
  else if (isSend && own <= incarnation.sent && !continuesBroadcast)
    reportOwnComponent(state, row, own, incarnation.lastSend, incarnation.sent);
  incarnation.own = own;
  if (!isSend) return;
  incarnation.sent = own;
  incarnation.lastSend = row;
}

function reportOwnComponent(state: State, row: number, own: number, before: number, last: number): void {
  const { history, findings, incarnationEnd } = state;
  if (incarnationEnd >= 0 && incarnationEnd < row)
    return findings.unjudged('own', 'precondition', formatUntoleratedCrash(history, incarnationEnd));
  const event = formatNodeEvent(history, row);
  const name = history.processes[history.process[row]].participant;
  findings.lazyViolation('own', () => [
    before < 0
      ? `${event} has ${own} as the sender's own vector clock component. Expected at least 1, because sending ticks the clock.`
      : `${name}'s own vector clock component did not increase: it went from ${last} to ${own}.`,
    step(before < 0 ? '' : `${formatNodeEvent(history, before)} has ${name} = ${last}`, before),
    step(`${event} has ${name} = ${own}`, row),
  ]);
}

/** A restarted node may have recovered any of its earlier clock from disk. Its own component must keep increasing. */
function inherit({ history, latest }: State, incarnation: Incarnation, p: number): void {
  const { participant } = history.processes[p];
  const before = latest.get(participant);
  latest.set(participant, incarnation);
  if (before === undefined) return;
  for (const claim of [before.known, before.possible]) if (claim !== undefined) mergePossible(incarnation, claim);
  const { own, sent, last, lastSend } = before;
  Object.assign(incarnation, { own, sent, last, lastSend });
}
