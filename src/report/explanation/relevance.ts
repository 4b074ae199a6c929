import { harnessOf, NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { findDelay } from './delays.js';
import type { Focus } from './event-label.js';
import { faultSpansOf } from './faults.js';
import { fieldUsageOf } from './field-usage.js';
import {
  findBroadcast,
  findCarrier,
  findConsumption,
  findLastReceived,
  findSendOutcome,
  isRejection,
  kindNameAt,
  participantAt,
} from './messages.js';

/** An event that could explain a violation. A send stands for its whole broadcast and for its retransmissions. */
export interface Candidate {
  row: number;
  score: number;
  /** Candidates of one category tell the reader less with each further one. */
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
const DISK_DAMAGE = new Set(['lost', 'torn', 'flipped', 'failed', 'nospace', 'undone'].map((k) => `disk ${k}`));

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
  // Only heartbeats show whether the nodes were in contact while an operation waited in vain.
  const unanswered = witness.find((row) => kindNameAt(history, row) === 'client info');
  const waitStart = unanswered === undefined ? history.length : history.ref[unanswered]!;
  const rows = scannedRows(history, witness).filter(
    (row) =>
      deservesLine(history, row) &&
      (!isBackground(history, row, focus) || row > waitStart || isSingledOut(history, row)),
  );
  const witnessKinds = new Set(witness.map((row) => kindNameAt(history, row)).filter((one) => one.startsWith('node ')));
  const requests = new Set(witness.map((row) => findRequest(history, findCarrier(history, row))));
  const attempts = numberAttempts(history, rows);
  const isBusy = new Set([...attempts.values()].map(({ invocation }) => invocation)).size > MAX_SCRIPTED_OPERATIONS;
  const topics = collectTopics(history, witness, rows, focus);
  const nearness = scoreNeighbors(history, witness, rows);
  const actors = new Set(
    witness.flatMap((row) => [row, findCarrier(history, row)]).map((row) => participantAt(history, row)),
  );
  const related = new Set(relatedWitness.map((row) => findCarrier(history, row)));
  const firstInvoke = history.kind.indexOf(history.kindOf('client', 'invoke'));
  const startupEnd = witness.some((row) => row < firstInvoke)
    ? 0
    : Math.min(firstInvoke, faultSpansOf(history)[0]?.begin ?? firstInvoke);
  const last = Math.max(...witness);
  const hasFaults = faultSpansOf(history).some(({ begin }) => begin < last);
  const nextCrash =
    faultSpansOf(history).find(({ name, begin }) => name === 'down' && begin > last)?.begin ?? history.length;
  const votes = hasFaults ? findDecidingVotes(history, rows) : new Set<number>();
  const { counters, noise } = fieldUsageOf(history);
  // The `msg_id` of a nested message stays, because it tells forwarded requests apart.
  const withoutCounters = (name: string, value: unknown) => (counters.has(name) || noise.has(name) ? undefined : value);
  const candidates = new Map<string, Candidate>();
  const covered = new Set<number>();
  const epochs = new Set<string>();
  const mentions = new Map<string, number>();
  let isRoutineElection = !hasFaults && !focus.fields.includes('ballot');
  for (const row of rows) {
    if (covered.has(row)) continue;
    const kind = kindNameAt(history, row);
    if (kind.startsWith('client ')) {
      candidates.set(`${row}`, {
        row,
        category: 'operation',
        repeats: [],
        score: scoreOperation(history, row, witness),
      });
      continue;
    }
    if (isUnrelatedInvariant(history, row, witness)) continue;
    // A client that searches for the leader says little about the nodes.
    if (kind === 'relay send' && isRejection(history, row) && !requests.has(row) && unanswered === undefined) continue;
    const sends = kind === 'relay send' ? findBroadcast(history, row, focus) : [];
    for (const send of sends) covered.add(send);
    const outcomes = sends.map((send) => findSendOutcome(history, send));
    const actor = participantAt(history, row);
    const content = history.body(row);
    const results = outcomes.map(({ to, lost, held }, i) => [to, lost, held, isSingledOut(history, sends[i]!)]).sort();
    // Replies are the same if their requests are.
    const request = history.ref[row]! < 0 ? undefined : { ...history.body(history.ref[row]!), msg_id: undefined };
    const attempt = attempts.get(row) ?? attempts.get(findRequest(history, row));
    const identity = [
      history.process[row],
      attempt?.invocation,
      { ...content, msg_id: undefined, in_reply_to: request },
      results,
    ];
    const key = sends.length === 0 || requests.has(row) ? `${row}` : JSON.stringify(identity, withoutCounters);
    const near = Math.max(...[row, ...sends].map((one) => nearness.get(one) ?? 0));
    const repeated = candidates.get(key);

    const category = sends.length === 0 ? kind : `send ${history.type[row]}`;
    const isClientTraffic = [actor!, ...outcomes.map(({ to }) => to)].some(
      (name) => !history.header.nodes.includes(name),
    );
    const shared = [row, findRequest(history, row)].flatMap((one) => [...topicsOf(history, one).keys()]);
    let score = Math.max(0, ...shared.map((topic) => topics.get(topic) ?? 0)) + near;
    if (isClientTraffic && sends.length > 0) score += isBusy ? -2.5 : 3;
    if (witnessKinds.has(kind)) score += 3;
    if (isBackground(history, row, focus)) score += 3;
    // A node that sends one transaction again and again, in whatever wrapping, is retrying.
    const transactions = shared.filter((topic) => topic.startsWith('tx '));
    const subject = `${actor} ${category} ${transactions}`;
    if (sends.length > 0 && transactions.length > 0 && repeated === undefined) {
      mentions.set(subject, (mentions.get(subject) ?? 0) + 1);
      score -= 3 * Math.max(0, mentions.get(subject)! - MAX_MENTIONS);
    }
    if (requests.has(row)) score += 8;
    else if (attempt !== undefined && (attempt.number > 1 || content.type === 'error')) score -= 3 + attempt.number;
    if (outcomes.some(({ lost, held, arrivals }) => (lost ?? held) !== undefined || arrivals.length > 1)) score += 2;
    if (sends.some((send) => isSingledOut(history, send))) score += isBusy ? 2 : 8;
    if (actors.has(actor) || outcomes.some(({ to }) => actors.has(to))) score += 1;
    else score -= sends.length === 0 ? 3 : 1;
    if (DISK_DAMAGE.has(kind) || kind === 'node reject') score += 6;
    if (kind === 'node lead') score += hasFaults ? 8 : 3;
    if (sends.some((send) => votes.has(send))) score += 5;
    // The first message of each type in a term shows the election. The later ones are routine.
    const epoch = JSON.stringify(content.term ?? content.ballot);
    if (hasFaults && epoch !== undefined && !epochs.has(`${actor} ${category} ${epoch}`)) score += 2;
    if (epoch !== undefined && shared.some((topic) => /^(tx|slot|number) /.test(topic))) isRoutineElection = false;
    if (epoch !== undefined && isRoutineElection) score -= kind === 'node lead' ? 0 : 14;
    epochs.add(`${actor} ${category} ${epoch}`);
    if (row > last) score -= row > nextCrash ? 9 : 4.5;
    if (row < startupEnd && kind !== 'node lead') score -= 6;
    if (sends.length > 0 && transactions.length > 0) score += 1.5;
    if ([row, ...sends].some((one) => related.has(one))) score += row > nextCrash ? 12.5 : 8;
    // Among equals, the event closest to the end of the evidence wins.
    // The first of a message's retransmissions stands for all, unless in a long run a later one is clearly more relevant.
    if (repeated === undefined || (isBusy && score >= repeated.score + 1))
      candidates.set(key, { row, category, repeats: [], score: score + 1 / (2 + Math.abs(last - row) / 50) });
    else if (row <= last) {
      repeated.repeats.push(row);
      repeated.score = Math.max(repeated.score, score);
    }
  }
  return [...candidates.values()];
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

/** Returns the keys that an event, or the request that it answers, is about. */
export function listKeysOfEvent(history: History, row: number): string[] {
  return [row, findRequest(history, row)]
    .flatMap((one) => [...topicsOf(history, one).keys()])
    .filter((topic) => topic.startsWith('key '));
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

/** Returns the request that an event answers, or the event itself. */
function findRequest(history: History, row: number): number {
  return history.ref[row]! < 0 ? row : history.ref[row]!;
}

/** Returns the topics of the witness, and the slots that carried its transactions. */
function collectTopics(
  history: History,
  witness: readonly number[],
  rows: readonly number[],
  focus: Focus,
): Map<string, number> {
  const carriers = witness.map((row) => findCarrier(history, row));
  const sources = [...witness, ...carriers, ...carriers.map((row) => findRequest(history, row))];
  const topics = new Map(sources.flatMap((row) => [...topicsOf(history, row)]));
  for (const value of focus.values) topics.set(`tx ${JSON.stringify(value)}`, 6);
  for (const row of rows) {
    const own = [...topicsOf(history, row).keys()];
    const slots = own.filter((topic) => /^(slot|number) /.test(topic));
    if (slots.length === 1 && !topics.has(slots[0]!) && own.some((one) => one.startsWith('tx ') && topics.has(one)))
      topics.set(slots[0]!, 4);
  }
  return topics;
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
        at: findSendOutcome(history, row).arrivals.findLast((one) => findConsumption(history, one) <= center) ?? -1,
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

/** The fields that say what an event is about, with how strongly a shared value relates two events. */
const TOPIC_WEIGHTS = new Map(
  Object.entries({ tx: 6, snapshot: 6, slot: 5, number: 5, height: 4, key: 4, account: 2, ballot: 1, term: 1 }),
);
const MAX_DEPTH = 4;
const MAX_ELEMENTS = 16;

/** Returns what an event is about, as strings such as `tx c1-1` with their weights. Nested fields count too. */
function topicsOf(history: History, row: number): Map<string, number> {
  const topics = new Map<string, number>();
  const visit = (value: unknown, depth: number): void => {
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return;
    for (const [name, field] of Object.entries(Array.isArray(value) ? value.slice(0, MAX_ELEMENTS) : value)) {
      const weight = TOPIC_WEIGHTS.get(name);
      if (weight === undefined) visit(field, depth + 1);
      else topics.set(`${name} ${JSON.stringify(field)}`, weight);
    }
  };
  visit(history.body(row), 0);
  return topics;
}
