import { harnessOf, NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { findDelay } from './delays.js';
import type { Focus } from './event-label.js';
import { faultSpansOf } from './faults.js';
import { fieldUsageOf } from './field-usage.js';
import {
  findBroadcast,
  findCarrier,
  findLastReceived,
  findReceipt,
  findSendOutcome,
  isRejection,
  kindNameAt,
  participantAt,
} from './messages.js';
import { collectTopics, requestOrSelf, topicsOf } from './topics.js';

/**
 * A report has room for only a few of the events that led to a violation. This file gives each event near the witness a
 * score, and select-events.ts chooses by it. The scores are heuristic points that affect no verdict, and only their
 * relative sizes matter. It uses these terms:
 *
 *     carrier   the event whose line in the report shows another event, such as the send for a delivery
 *     topic     what an event is about, such as `tx c1-1` or `slot 4`
 *     attempt   a client's request, numbered among those of the same type that its operation sent
 *     epoch     a term or a ballot
 */

/** An event that could explain a violation. A send stands for its whole broadcast and for its retransmissions. */
export interface Candidate {
  row: number;
  score: number;
  /** The kind of event or the type of message. Each further candidate of a category tells the reader less. */
  category: string;
  /** The later messages that differ from it only in their counters. */
  repeats: number[];
}

/** How many events around the witness are read. It keeps the cost independent of the length of the history. */
const MAX_SCANNED_EVENTS = 8000;
/** In a run with few operations each one is part of the story. In a longer run most are unrelated. */
export const MAX_SCRIPTED_OPERATIONS = 10;
/** A node may need this many messages of one type for a transaction, such as one for each phase. */
const MAX_MENTIONS = 3;
const INTERNAL_KINDS = new Set(Object.values(NODE_KINDS).map((k) => `node ${k}`));
/** Disk events that destroy or refuse data. The others are routine. */
const DISK_DAMAGE = new Set(
  ['lost', 'torn', 'flipped', 'failed', 'nospace', 'undone', 'cached'].map((k) => `disk ${k}`),
);

/**
 * Scores the events around a violation's witness. An event matters if it is about the same transaction, slot or key, if
 * it is what a witness's node received or did just before or after, if it was lost or held, if it changes the leader,
 * or if it is in the witness of a related violation.
 */
export function scoreCandidates(
  history: History,
  witness: readonly number[],
  relatedWitness: readonly number[],
  focus: Focus,
): Candidate[] {
  const context = analyzeWitness(history, witness, relatedWitness, focus);
  const { rows, requests, hasUnanswered, isBusy, last } = context;
  const scoreRetries = createRetryScorer();
  const scoreElection = createElectionScorer(context);
  const candidates = new Map<string, Candidate>();
  /** The sends of the broadcasts that have been scored. */
  const covered = new Set<number>();
  for (const row of rows) {
    if (covered.has(row)) continue;
    const kind = kindNameAt(history, row);
    if (kind.startsWith('client ')) {
      const score = scoreOperation(history, row, witness);
      candidates.set(`${row}`, { row, category: 'operation', repeats: [], score });
      continue;
    }
    if (isUnrelatedInvariant(history, row, witness)) continue;
    // A client that searches for the leader says little about the nodes.
    if (kind === 'relay send' && isRejection(history, row) && !requests.has(row) && !hasUnanswered) continue;
    const event = describeEvent(context, row);
    for (const send of event.sends) covered.add(send);
    const key = repetitionKeyOf(context, event);
    const repeated = candidates.get(key);
    const score =
      scoreRelation(context, event) +
      scoreKind(context, event) +
      scorePosition(context, event) +
      scoreElection(event) +
      (repeated === undefined ? scoreRetries(event) : 0);
    // The first of a message's retransmissions stands for all, unless in a long run a later one is clearly more relevant.
    if (repeated === undefined || (isBusy && score >= repeated.score + 1)) {
      // Among equals, the event closest to the end of the witness wins.
      const tieBreak = 1 / (2 + Math.abs(last - row) / 50);
      candidates.set(key, { row, category: event.category, repeats: [], score: score + tieBreak });
    } else if (row <= last) {
      repeated.repeats.push(row);
      repeated.score = Math.max(repeated.score, score);
    }
  }
  return [...candidates.values()];
}

type WitnessContext = ReturnType<typeof analyzeWitness>;

/** Collects the facts about a witness and its surroundings on which the scores depend. */
function analyzeWitness(history: History, witness: readonly number[], relatedWitness: readonly number[], focus: Focus) {
  // Only heartbeats show whether the nodes were in contact while an operation waited in vain.
  const unanswered = witness.find((row) => kindNameAt(history, row) === 'client info');
  const waitStart = unanswered === undefined ? history.length : history.ref[unanswered]!;
  const rows = scannedRows(history, witness).filter(
    (row) =>
      deservesLine(history, row) &&
      (!isBackground(history, row, focus) || row > waitStart || isSingledOut(history, row)),
  );
  const attempts = numberAttempts(history, rows);
  const carriers = witness.map((row) => findCarrier(history, row));
  const faults = faultSpansOf(history);
  const firstInvoke = history.kind.indexOf(history.kindOf('client', 'invoke'));
  const isAboutStartup = witness.some((row) => row < firstInvoke);
  const last = Math.max(...witness);
  const hasFaults = faults.some(({ begin }) => begin < last);
  return {
    history,
    focus,
    /** The events to score. */
    rows,
    attempts,
    /** The last event of the witness. */
    last,
    /** Whether a fault began before that event. */
    hasFaults,
    hasUnanswered: unanswered !== undefined,
    /** Whether there are so many operations that most are unrelated. */
    isBusy: new Set([...attempts.values()].map(({ invocation }) => invocation)).size > MAX_SCRIPTED_OPERATIONS,
    /** The kinds of the witness's local events, the requests behind it, and its participants. */
    witnessKinds: new Set(witness.map((row) => kindNameAt(history, row)).filter((one) => one.startsWith('node '))),
    requests: new Set(carriers.map((row) => requestOrSelf(history, row))),
    actors: new Set([...witness, ...carriers].map((row) => participantAt(history, row))),
    topicWeights: collectTopics(history, witness, rows, focus),
    nearness: scoreNeighbors(history, witness, rows),
    related: new Set(relatedWitness.map((row) => findCarrier(history, row))),
    /** The events before this one are routine startup. */
    startupEnd: isAboutStartup ? 0 : Math.min(firstInvoke, faults[0]?.begin ?? firstInvoke),
    nextCrash: faults.find(({ name, begin }) => name === 'down' && begin > last)?.begin ?? history.length,
    votes: hasFaults ? findDecidingVotes(history, rows) : new Set<number>(),
    fieldUsage: fieldUsageOf(history),
  };
}

type ScoredEvent = ReturnType<typeof describeEvent>;

/** Describes a local event, a disk event, or a send together with the rest of its broadcast. */
function describeEvent({ history, focus, attempts }: WitnessContext, row: number) {
  const kind = kindNameAt(history, row);
  const sends = kind === 'relay send' ? findBroadcast(history, row, focus) : [];
  const topics = [row, requestOrSelf(history, row)].flatMap((one) => [...topicsOf(history, one).keys()]);
  return {
    row,
    kind,
    sends,
    outcomes: sends.map((send) => findSendOutcome(history, send)),
    actor: participantAt(history, row),
    body: history.body(row),
    attempt: attempts.get(row) ?? attempts.get(requestOrSelf(history, row)),
    category: sends.length === 0 ? kind : `send ${history.type[row]}`,
    topics,
    /** The transactions that a message is about. Empty for other events. */
    transactions: sends.length === 0 ? [] : topics.filter((topic) => topic.startsWith('tx ')),
  };
}

/** Returns a key that a message shares with its retransmissions: they differ only in counters, and had the same outcome. */
function repetitionKeyOf({ history, requests, fieldUsage }: WitnessContext, event: ScoredEvent): string {
  const { row, sends, outcomes, body, attempt } = event;
  if (sends.length === 0 || requests.has(row)) return `${row}`;
  const results = outcomes.map(({ to, lost, held }, i) => [to, lost, held, isSingledOut(history, sends[i]!)]).sort();
  // Replies are the same if their requests are. The `msg_id` of a nested message stays, because it tells forwarded requests apart.
  const request = history.ref[row]! < 0 ? undefined : { ...history.body(history.ref[row]!), msg_id: undefined };
  const content = { ...body, msg_id: undefined, in_reply_to: request };
  const { counters, noise } = fieldUsage;
  const withoutCounters = (name: string, value: unknown) => (counters.has(name) || noise.has(name) ? undefined : value);
  return JSON.stringify([history.process[row], attempt?.invocation, content, results], withoutCounters);
}

/** Scores what an event has in common with the witness. */
function scoreRelation(context: WitnessContext, event: ScoredEvent): number {
  const { topicWeights, nearness, witnessKinds, requests, actors } = context;
  const { row, kind, sends, outcomes, actor, body, attempt, topics } = event;
  let score = Math.max(0, ...topics.map((topic) => topicWeights.get(topic) ?? 0));
  score += Math.max(...[row, ...sends].map((one) => nearness.get(one) ?? 0));
  if (witnessKinds.has(kind)) score += 3;
  if (requests.has(row)) score += 8;
  else if (attempt !== undefined && (attempt.number > 1 || body.type === 'error')) score -= 3 + attempt.number;
  if (actors.has(actor) || outcomes.some(({ to }) => actors.has(to))) score += 1;
  else score -= sends.length === 0 ? 3 : 1;
  return score;
}

/** Scores what an event is and what happened to it, such as a lost message or damage to a disk. */
function scoreKind({ history, focus, isBusy }: WitnessContext, event: ScoredEvent): number {
  const { row, kind, sends, outcomes, actor, transactions } = event;
  const ends = [actor!, ...outcomes.map(({ to }) => to)];
  const isClientMessage = sends.length > 0 && ends.some((name) => !history.header.nodes.includes(name));
  const wasDisturbed = outcomes.some(({ lost, held, arrivals }) => (lost ?? held) !== undefined || arrivals.length > 1);
  let score = 0;
  if (isClientMessage) score += isBusy ? -2.5 : 3;
  // `analyzeWitness` has kept only the heartbeats that matter.
  if (isBackground(history, row, focus)) score += 3;
  if (wasDisturbed) score += 2;
  if (sends.some((send) => isSingledOut(history, send))) score += isBusy ? 2 : 8;
  if (DISK_DAMAGE.has(kind) || kind === 'node reject') score += 6;
  if (transactions.length > 0) score += 1.5;
  return score;
}

/** Events during startup or after the violation matter less, unless they are in the witness of a related violation. */
function scorePosition(context: WitnessContext, { row, kind, sends }: ScoredEvent): number {
  const { last, nextCrash, startupEnd, related } = context;
  let score = 0;
  if (row > last) score -= row > nextCrash ? 9 : 4.5;
  if (row < startupEnd && kind !== 'node lead') score -= 6;
  if ([row, ...sends].some((one) => related.has(one))) score += row > nextCrash ? 12.5 : 8;
  return score;
}

/** A node that sends one transaction again and again, in whatever wrapping, is retrying. Pass the events in order. */
function createRetryScorer(): (event: ScoredEvent) => number {
  const mentions = new Map<string, number>();
  return ({ actor, category, transactions }) => {
    if (transactions.length === 0) return 0;
    const subject = `${actor} ${category} ${transactions}`;
    const count = (mentions.get(subject) ?? 0) + 1;
    mentions.set(subject, count);
    return -3 * Math.max(0, count - MAX_MENTIONS);
  };
}

/** Elections matter after a fault. Without one, the first election is routine. Pass the events in order. */
function createElectionScorer({ hasFaults, focus, votes }: WitnessContext): (event: ScoredEvent) => number {
  const seen = new Set<string>();
  let isRoutineElection = !hasFaults && !focus.fields.includes('ballot');
  return ({ kind, sends, actor, body, category, topics }) => {
    let score = 0;
    if (kind === 'node lead') score += hasFaults ? 8 : 3;
    if (sends.some((send) => votes.has(send))) score += 5;
    const epoch = JSON.stringify(body.term ?? body.ballot);
    if (epoch === undefined) return score;
    // The first message of each type in an epoch shows the election. The later ones are routine.
    const key = `${actor} ${category} ${epoch}`;
    if (hasFaults && !seen.has(key)) score += 2;
    seen.add(key);
    // The first election is over once a message with an epoch carries data.
    if (topics.some((topic) => /^(tx|slot|number) /.test(topic))) isRoutineElection = false;
    if (isRoutineElection && kind !== 'node lead') score -= 14;
    return score;
  };
}

/**
 * Scores a client's event that no message shows, as in an imported log. A completed operation matters if it overlaps an
 * operation of the witness, or if it wrote the value that one of them read.
 */
function scoreOperation(history: History, row: number, witness: readonly number[]): number {
  const invocation = history.ref[row]!;
  if (invocation < 0 || witness.includes(row) || kindNameAt(history, row) === 'client fail') return 0;
  const { f, value } = history.body(row);
  const scores = witness.map((other) => {
    const start = kindNameAt(history, other).startsWith('client ') ? history.ref[other]! : -1;
    if (start < 0 || invocation > other) return 0;
    const theirs = history.body(other);
    // The result of a compare-and-set is the last element of its value.
    const isSource = f !== theirs.f && value != null && [value].flat().at(-1) === theirs.value;
    const closeness = 1 / (1 + Math.abs(other - row) / 20);
    return isSource ? 3 + 8 * closeness : row > start ? 6 + closeness : 0;
  });
  return Math.max(0, ...scores);
}

/**
 * Nodes report invariants all the time. A value that only grows matters where the witness has it, and one that the nodes
 * agree on matters unless the witness is about keys of another family, such as `vote/…` instead of `apply/…`.
 */
function isUnrelatedInvariant(history: History, row: number, witness: readonly number[]): boolean {
  const isInvariant = (one: number) => ['node agree', 'node monotonic'].includes(kindNameAt(history, one));
  if (!isInvariant(row)) return false;
  const familyOf = (one: number) => String(history.body(one).key).replace(/[/\d].*/, '');
  const cited = witness.filter(isInvariant);
  const related = cited.filter((one) => familyOf(one) === familyOf(row));
  return kindNameAt(history, row) === 'node agree'
    ? cited.length > 0 && related.length === 0
    : !related.some((one) => participantAt(history, one) === participantAt(history, row));
}

function scannedRows(history: History, witness: readonly number[]): number[] {
  const radius = Math.floor(MAX_SCANNED_EVENTS / witness.length);
  const rows = new Set<number>();
  for (const center of witness)
    for (let row = Math.max(0, center - radius); row < Math.min(history.length, center + radius / 8); row++)
      rows.add(row);
  return [...rows].sort((a, b) => a - b);
}

/** Leaves out the harness's traffic, bookkeeping, and events that another line already shows. */
export function deservesLine(history: History, row: number): boolean {
  const kind = kindNameAt(history, row);
  const harness = harnessOf(history.header);
  if (participantAt(history, row) === harness || history.participants[history.to[row]!] === harness) return false;
  if (kind.startsWith('client ') || DISK_DAMAGE.has(kind)) return findCarrier(history, row) === row;
  return kind === 'relay send' || (kind.startsWith('node ') && !INTERNAL_KINDS.has(kind));
}

/** Whether an event is a message that a fault delayed while it let others pass. */
function isSingledOut(history: History, row: number): boolean {
  return kindNameAt(history, row) === 'relay send' && findDelay(history, row)?.isSelective === true;
}

/** Whether an event is a heartbeat or a similar message that is not part of the violation. */
function isBackground(history: History, row: number, focus: Focus): boolean {
  const type = history.types[history.type[row]!] ?? '';
  return history.header.spec.background.includes(type) && !focus.types.has(history.type[row]!);
}

/** Returns for each client's request its operation, and how many requests of its type the operation has sent. */
function numberAttempts(
  history: History,
  rows: readonly number[],
): Map<number, { invocation: number; number: number }> {
  const attempts = new Map<number, { invocation: number; number: number }>();
  const current = new Map<number, { invocation: number; counts: Map<number, number> }>();
  const invoke = history.kindOf('client', 'invoke');
  const isScanned = new Set(rows);
  for (let row = Math.max(0, (rows[0] ?? 0) - 1); row <= (rows.at(-1) ?? -1); row++) {
    if (history.kind[row] === invoke) current.set(history.process[row]!, { invocation: row, counts: new Map() });
    const operation = history.type[row]! < 0 ? undefined : current.get(history.process[row]!);
    if (operation === undefined || !isScanned.has(row)) continue;
    const number = (operation.counts.get(history.type[row]!) ?? 0) + 1;
    operation.counts.set(history.type[row]!, number);
    attempts.set(row, { invocation: operation.invocation, number });
  }
  return attempts;
}

/** Returns the last message that each new leader received before it took over, and the request that led to it. */
function findDecidingVotes(history: History, rows: readonly number[]): Set<number> {
  const leads = rows.filter((row) => kindNameAt(history, row) === 'node lead');
  const causesOf = (events: readonly number[]) => events.flatMap((row) => findLastReceived(history, row) ?? []);
  const votes = causesOf(leads);
  return new Set([...votes, ...causesOf(votes)]);
}

/** Scores what the participant of each witness event received or did just before it, and did just after it. */
function scoreNeighbors(history: History, witness: readonly number[], rows: readonly number[]): Map<number, number> {
  const scores = new Map<number, number>();
  const award = (neighbors: number[], points: number[]) => {
    for (const [i, row] of neighbors.slice(0, points.length).entries())
      scores.set(row, Math.max(scores.get(row) ?? 0, points[i]!));
  };
  for (const event of witness) {
    const center = kindNameAt(history, event).startsWith('client ') ? findCarrier(history, event) : event;
    const actor = participantAt(history, center);
    if (actor === undefined) continue;
    const own = rows.filter((row) => participantAt(history, row) === actor);
    const received = rows
      .filter((row) => row < center && history.participants[history.to[row]!] === actor)
      .map((row) => ({
        row,
        at: findSendOutcome(history, row).arrivals.findLast((one) => findReceipt(history, one) <= center) ?? -1,
      }))
      .filter(({ at }) => at >= 0)
      .sort((a, b) => b.at - a.at)
      .map(({ row }) => row);
    award(received, [5, 4, 3, 2.5, 2]);
    award(own.filter((row) => row < center).reverse(), [4, 3.5, 3, 2.5, 2]);
    award(
      own.filter((row) => row > center),
      [4, 3, 2],
    );
  }
  return scores;
}
