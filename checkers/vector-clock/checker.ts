import type { History } from '../../src/history/history.js';
import { createFieldScanner } from '../../src/history/json/field-scanner.js';
import { createVectorStore } from '../../src/history/vector-store.js';
import { createBroadcastTracker, createClockFilter, formatNodeEvent } from '../analysis/clocks.js';
import { consumptionOf, createConsumptionCursor } from '../analysis/consumption.js';
import { createCountReader } from '../analysis/count-reader.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, step } from '../core/findings.js';
import { firstUntoleratedCrash, formatUntoleratedCrash } from '../core/preconditions.js';

/**
 * Vector clocks (Fidge 1988, Mattern 1989): V(e) < V(f) exactly where e happens before f. Looked at pair by pair that is
 * quadratic; it holds if each claim is the join of the claim before it in its process and of those that came with the
 * messages consumed since, all but its own component, which goes up. When an own component ticks, and by how much, is
 * its node's affair. A claim is compared with what its process was told, right or wrong, so that only the one who made
 * a mistake is named, and not all who believed it. O(events x nodes).
 */
export const vectorClock: Checker = {
  name: 'vector-clock',
  says: 'a vector clock tells of each other node exactly what its messages told, and its own part goes up',
  rules: safetyRules({
    own: "a node's own component never goes down, and up from one message to the next",
    'too-little': 'a clock knows of each node all that the messages consumed before told of it',
    'too-much': 'a clock knows of no node more than the messages consumed before told of it',
    malformed: 'a vector clock is an object of whole numbers, at least 0, by node',
    missing: 'a node that claims vector clocks gives one with every message and event that the system stamps',
  }),
  needs: { steps: 'a node that claims two clocks', receives: 'a clock that a node claims after a message with one' },
  check,
};

function check(history: History): Findings {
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
    const why = `${formatIncarnation(history, p)} does not tell which messages it had consumed before it claimed a clock`;
    findings.unjudged(['too-little', 'too-much'], 'ambiguous', why);
  }
  return findings.done(state.counts);
}

type State = ReturnType<typeof createState>;

function createState(history: History) {
  const { nodes } = history.header;
  const others = new Set(history.participants.filter((name) => !nodes.includes(name)));
  return {
    history,
    findings: createFindings(history),
    counts: { claims: 0, steps: 0, receives: 0 },
    reader: createCountReader(nodes, others),
    fields: createFieldScanner(history, ['vclock']),
    isStamped: createClockFilter(history, 'vclock'),
    incarnationEnd: firstUntoleratedCrash(history),
    send: history.kindOf('relay', 'send'),
    nodeOf: history.processes.map(({ participant }) => nodes.indexOf(participant)),
    incarnations: history.processes.map(() => createIncarnation(nodes.length)),
    /** By participant: the latest of its lives that has claimed anything. */
    latest: new Map<string, Incarnation>(),
    continuesBroadcast: createBroadcastTracker(history),
    /** The claims of messages until they are consumed; by row of a send: the place of its own, or -1. */
    claims: createVectorStore(nodes.length, (length) => new Float64Array(length)),
    places: new Int32Array(history.length).fill(-1),
  };
}

type Incarnation = ReturnType<typeof createIncarnation>;

function createIncarnation(nodes: number) {
  return {
    /** What it knows at least: the join of its last claim and of what it certainly consumed since; and the rows that told it. */
    known: new Float64Array(nodes),
    by: new Int32Array(nodes).fill(-1),
    /** What else it may know, where that is not certain. */
    possible: undefined as Float64Array | undefined,
    /** Its last claim, its last send with one, and what they claimed of the node itself. */
    last: -1,
    lastSend: -1,
    own: 0,
    sent: 0,
    /** Messages with a claim since the last claim. */
    received: 0,
  };
}

function onMessage(
  { history, nodeOf, claims, places, incarnations }: State,
  p: number,
  delivery: number,
  isCertain: boolean,
) {
  const sent = history.ref[delivery];
  if (nodeOf[p] < 0 || !(places[sent] >= 0)) return;
  const incarnation = incarnations[p];
  const from = places[sent] * incarnation.known.length;
  // A client may carry what nodes told it from one to another, and a node may go by it.
  if (isCertain && nodeOf[history.process[sent]] >= 0) mergeCertain(incarnation, claims.data, from, sent);
  else mergePossible(incarnation, claims.data.subarray(from));
  incarnation.received++;
  if (!isCertain) return;
  claims.release(places[sent]);
  places[sent] = -1;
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
  const offset = fields.scan(row) ? fields.offsets[0] : -1;
  if (offset >= 0 && reader.read(fields.bytes(), offset)) {
    if (isNode) onClaim(state, row, p, isSend);
    if (isSend) state.places[row] = state.claims.put(reader.counts, 0, 1);
  } else if (isNode && offset >= 0) {
    const summary = `${formatNodeEvent(history, row)} carries a vector clock that is no object of whole numbers by node`;
    findings.violation('malformed', summary, step('the event', row));
  } else if (isNode && incarnations[p].last >= 0 && state.isStamped(row)) {
    const summary = `${formatNodeEvent(history, row)} carries no vector clock, although ${formatIncarnation(history, p)} has claimed one before`;
    findings.violation('missing', summary, step('an earlier claim', incarnations[p].last), step('none here', row));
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
  const why = claimed < expected ? `it had been told of ${expected}` : `nothing had told it of more than ${upperBound}`;
  findings.tell(rule, () => [
    `${formatNodeEvent(history, row)} claims to know ${claimed} of ${name}, although ${why}`,
    step(
      expected === 0 ? '' : `${formatNodeEvent(history, incarnation.by[k])} tells of ${expected}`,
      incarnation.by[k],
    ),
    step(`what it claims: ${claimed} of ${name}`, row),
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
  findings.tell('own', () => [
    before < 0
      ? `${event} carries ${own} of itself, as if nothing had happened there yet`
      : `${name} claims ${own} of itself in ${event}, after ${last} in ${formatNodeEvent(history, before)}`,
    step(`it claims ${last} of itself`, before),
    step(`and then ${own}`, row),
  ]);
}

/** A later life may know what the one before knew, if it was on its disk; its own component has to go on. */
function inherit({ history, latest }: State, incarnation: Incarnation, p: number): void {
  const { participant } = history.processes[p];
  const before = latest.get(participant);
  latest.set(participant, incarnation);
  if (before === undefined) return;
  for (const claim of [before.known, before.possible]) if (claim !== undefined) mergePossible(incarnation, claim);
  const { own, sent, last, lastSend } = before;
  Object.assign(incarnation, { own, sent, last, lastSend });
}
