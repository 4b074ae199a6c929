import { createFieldScanner } from '../src/history/body-scan.js';
import type { History } from '../src/history/history.js';
import { createVectorStore } from '../src/history/vector-store.js';
import { createBroadcasts, spellEvent, stampedWith } from './evidence/clock-claims.js';
import { consumptionOf, createInbox } from './evidence/consumption.js';
import { createCountReader } from './evidence/counts.js';
import { nameOf } from './evidence/lives.js';
import { type Checker, type Findings, safety } from './verdict/checker.js';
import { createFindings, step } from './verdict/findings.js';
import { firstLifeEnd, whyLifeEnd } from './verdict/preconditions.js';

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
  rules: safety({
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
  const watch = createWatch(history);
  const { lives, findings } = watch;
  const inbox = createInbox(history, (process, delivery, isCertain) => onMessage(watch, process, delivery, isCertain));
  for (let row = 0; row < history.length; row++) {
    inbox.step(row);
    if (history.position[row] >= 0) onOwnEvent(watch, row);
  }
  for (const [p, { last, perhaps }] of lives.entries()) {
    if (last < 0 || perhaps === undefined || consumptionOf(history).exact[p] === 1) continue;
    const why = `${nameOf(history, p)} does not tell which messages it had consumed before it claimed a clock`;
    findings.unjudged(['too-little', 'too-much'], 'ambiguous', why);
  }
  return findings.done(watch.counts);
}

type Watch = ReturnType<typeof createWatch>;

function createWatch(history: History) {
  const { nodes } = history.header;
  const others = new Set(history.participants.filter((name) => !nodes.includes(name)));
  return {
    history,
    findings: createFindings(history),
    counts: { claims: 0, steps: 0, receives: 0 },
    reader: createCountReader(nodes, others),
    fields: createFieldScanner(history, ['vclock']),
    isStamped: stampedWith(history, 'vclock'),
    lifeEnd: firstLifeEnd(history),
    send: history.kindOf('relay', 'send'),
    nodeOf: history.processes.map(({ participant }) => nodes.indexOf(participant)),
    lives: history.processes.map(() => createLife(nodes.length)),
    /** By participant: the latest of its lives that has claimed anything. */
    latest: new Map<string, Life>(),
    isMore: createBroadcasts(history),
    /** The claims of messages until they are consumed; by row of a send: the place of its own, or -1. */
    claims: createVectorStore(nodes.length, (length) => new Float64Array(length)),
    places: new Int32Array(history.length).fill(-1),
  };
}

type Life = ReturnType<typeof createLife>;

function createLife(nodes: number) {
  return {
    /** What it knows at least: the join of its last claim and of what it certainly consumed since; and the rows that told it. */
    known: new Float64Array(nodes),
    by: new Int32Array(nodes).fill(-1),
    /** What else it may know, where that is not certain. */
    perhaps: undefined as Float64Array | undefined,
    /** Its last claim, its last send with one, and what they claimed of the node itself. */
    last: -1,
    lastSend: -1,
    own: 0,
    sent: 0,
    /** Messages with a claim since the last claim. */
    told: 0,
  };
}

function onMessage({ history, nodeOf, claims, places, lives }: Watch, p: number, delivery: number, isCertain: boolean) {
  const sent = history.ref[delivery];
  if (nodeOf[p] < 0 || !(places[sent] >= 0)) return;
  const life = lives[p];
  const from = places[sent] * life.known.length;
  // A client may carry what nodes told it from one to another, and a node may go by it.
  if (isCertain && nodeOf[history.process[sent]] >= 0) learn(life, claims.data, from, sent);
  else suspect(life, claims.data.subarray(from));
  life.told++;
  if (!isCertain) return;
  claims.release(places[sent]);
  places[sent] = -1;
}

function learn({ known, by }: Life, claims: Float64Array, from: number, row: number): void {
  for (let k = 0; k < known.length; k++) {
    if (claims[from + k] <= known[k]) continue;
    known[k] = claims[from + k];
    by[k] = row;
  }
}

function suspect(life: Life, claim: Float64Array): void {
  const most = (life.perhaps ??= new Float64Array(life.known.length));
  for (let k = 0; k < most.length; k++) most[k] = Math.max(most[k], claim[k]);
}

function onOwnEvent(watch: Watch, row: number): void {
  const { history, fields, reader, findings, lives } = watch;
  const p = history.process[row];
  const isSend = history.kind[row] === watch.send;
  const isNode = watch.nodeOf[p] >= 0;
  if (!isNode && !isSend) return;
  const place = fields.scan(row) ? fields.places[0] : -1;
  if (place >= 0 && reader.read(fields.bytes(), place)) {
    if (isNode) onClaim(watch, row, p, isSend);
    if (isSend) watch.places[row] = watch.claims.put(reader.counts, 0, 1);
  } else if (isNode && place >= 0) {
    const summary = `${spellEvent(history, row)} carries a vector clock that is no object of whole numbers by node`;
    findings.violation('malformed', summary, step('the event', row));
  } else if (isNode && lives[p].last >= 0 && watch.isStamped(row)) {
    const summary = `${spellEvent(history, row)} carries no vector clock, although ${nameOf(history, p)} has claimed one before`;
    findings.violation('missing', summary, step('an earlier claim', lives[p].last), step('none here', row));
  }
}

function onClaim(watch: Watch, row: number, p: number, isSend: boolean): void {
  const { counts, lives, reader } = watch;
  const life = lives[p];
  const { known, by } = life;
  counts.claims++;
  if (life.last >= 0) counts.steps++;
  else inherit(watch, life, p);
  if (life.told > 0) counts.receives++;
  life.told = 0;
  const node = watch.nodeOf[p];
  for (let k = 0; k < known.length; k++) {
    const claimed = reader.counts[k];
    if (claimed === known[k]) continue;
    if (k !== node) judgeComponent(watch, row, k, claimed, life);
    known[k] = claimed;
    by[k] = row;
  }
  judgeOwn(watch, row, life, known[node], isSend);
  life.last = row;
}

function judgeComponent(
  { history, findings, lifeEnd }: Watch,
  row: number,
  k: number,
  claimed: number,
  life: Life,
): void {
  const due = life.known[k];
  const most = Math.max(due, life.perhaps?.[k] ?? 0);
  if (claimed > due && claimed <= most) return;
  const rule = claimed < due ? 'too-little' : 'too-much';
  if (lifeEnd >= 0 && lifeEnd < row) return findings.unjudged(rule, 'precondition', whyLifeEnd(history, lifeEnd));
  const name = history.header.nodes[k];
  const why = claimed < due ? `it had been told of ${due}` : `nothing had told it of more than ${most}`;
  findings.tell(rule, () => [
    `${spellEvent(history, row)} claims to know ${claimed} of ${name}, although ${why}`,
    step(due === 0 ? '' : `${spellEvent(history, life.by[k])} tells of ${due}`, life.by[k]),
    step(`what it claims: ${claimed} of ${name}`, row),
  ]);
}

function judgeOwn(watch: Watch, row: number, life: Life, own: number, isSend: boolean): void {
  const isMore = watch.isMore(row, own);
  if (own < life.own) tellOwn(watch, row, own, life.last, life.own);
  else if (isSend && own <= life.sent && !isMore) tellOwn(watch, row, own, life.lastSend, life.sent);
  life.own = own;
  if (!isSend) return;
  life.sent = own;
  life.lastSend = row;
}

function tellOwn(watch: Watch, row: number, own: number, before: number, last: number): void {
  const { history, findings, lifeEnd } = watch;
  if (lifeEnd >= 0 && lifeEnd < row) return findings.unjudged('own', 'precondition', whyLifeEnd(history, lifeEnd));
  const event = spellEvent(history, row);
  const name = history.processes[history.process[row]].participant;
  findings.tell('own', () => [
    before < 0
      ? `${event} carries ${own} of itself, as if nothing had happened there yet`
      : `${name} claims ${own} of itself in ${event}, after ${last} in ${spellEvent(history, before)}`,
    step(`it claims ${last} of itself`, before),
    step(`and then ${own}`, row),
  ]);
}

/** A later life may know what the one before knew, if it was on its disk; its own component has to go on. */
function inherit({ history, latest }: Watch, life: Life, p: number): void {
  const { participant } = history.processes[p];
  const before = latest.get(participant);
  latest.set(participant, life);
  if (before === undefined) return;
  for (const claim of [before.known, before.perhaps]) if (claim !== undefined) suspect(life, claim);
  const { own, sent, last, lastSend } = before;
  Object.assign(life, { own, sent, last, lastSend });
}
