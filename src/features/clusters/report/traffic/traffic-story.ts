import type { Violation } from '../../../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../../../checkers/evidence/events/event-index.js';
import { askedNodeOf } from '../../../../../checkers/evidence/members/asked-members.js';
import { ADAPTER_NAME, HARNESS } from '../../../../history/event.js';
import type { CapturedTraffic, TrafficExchange } from '../../../../history/exchange.js';
import { findFaultKind } from '../../../../history/fault-kinds.js';
import type { History } from '../../../../history/history.js';
import { isMessageLoss } from '../../../../history/lost-replies.js';
import { readMemberLoss } from '../../../../history/member-losses.js';
import type { Narration } from '../../../../report/explainer.js';
import { type FaultSpan, faultSpansOf } from '../../../../report/explanation/faults.js';
import { findCarrier, findCompletion, kindNameAt, participantAt } from '../../../../report/explanation/messages.js';
import { MAX_SCRIPTED_OPERATIONS } from '../../../../report/explanation/relevance.js';
import type { Story } from '../../../../report/explanation/select-events.js';
import { type ExplanationStep, RELEVANCE } from '../../../../report/explanation/step.js';
import { stepsInTimeOrder, witnessRowsOf } from '../../../../report/violations.js';
import { describeActivities, type ExchangeLine } from './exchange-lines.js';
import { groupByCaller, selectLastRequests } from './last-requests.js';
import { CUT_SHORT_NS, rankActivities, type WireActivity } from './rank-tasks.js';
import { groupIntoTasks, type WireOperation, type WireTask } from './tasks.js';
import { listResources, listWireValues } from './wire-text.js';

/** An operation with its events: the invocation, the request, and if it completed, the reply and the completion. */
interface RecordedOperation extends WireOperation {
  requestRows: number[];
  replyRows: number[];
}

/** The story of a violation, revised in the light of the traffic. */
export interface TrafficStory extends Omit<Narration, 'asides'> {
  /** The members that use a database, a broker or another service. Those that got stuck come first. */
  callers: string[];
}

const MAX_FAULTS = 4;
/** Shrinking leaves only the faults that the failure needs. */
const MAX_SCRIPTED_FAULTS = 6;
const MAX_SUSPECTS = 6;
const MAX_REPEATED_LENGTH = 80;
/** If a violation cites more operations, they compete for room like any others. */
const MAX_PINNED_OPERATIONS = 4;

/**
 * Adds the exchanges behind a violation to its story. If the members pass requests on to a database, a broker or another
 * service, the exchanges replace the operations. Otherwise they only get the room that is left.
 */
export function addTraffic(
  history: History,
  violation: Violation,
  story: Story,
  traffic?: CapturedTraffic,
): TrafficStory {
  const unchanged = { story, exchanges: [], callers: [], rate: ({ relevance }: ExplanationStep) => relevance };
  const witness = witnessRowsOf(violation);
  if (traffic === undefined || witness.size === 0) return unchanged;
  const { operations, tasks } = groupTraffic(history, traffic);
  const cited = operations
    .filter((one) => rowsOf(one).some((row) => witness.has(row)))
    .sort((a, b) => rowsOf(a).at(-1)! - rowsOf(b).at(-1)!);
  const isScripted = operations.filter(({ client }) => client !== HARNESS).length <= MAX_SCRIPTED_OPERATIONS;
  const spans = faultSpansOf(history);
  const evidenceEnd = [...witness].reduce((max, row) => Math.max(max, history.time[row]!), 0);
  const activities = rankActivities(tasks, {
    summary: violation.summary,
    cited,
    isScripted,
    workloadStart: operations[0]?.start ?? 0,
    evidenceEnd,
    faults: spans.map(({ begin, nodes }) => ({ time: history.time[begin]!, members: nodes })),
  });
  // All work has stopped by the time of a final read.
  const isOfClient = ({ client }: WireOperation) => client !== HARNESS;
  const evidenceStart = (cited.find(isOfClient) ?? operations.findLast(isOfClient))?.start ?? 0;
  const lastRequests = isAboutWaiting(history, cited)
    ? selectLastRequests(traffic.exchanges, evidenceStart, evidenceEnd)
    : [];
  const requests = groupByCaller(traffic.exchanges);
  const callers = [...new Set([...lastRequests.map(({ exchange }) => exchange!.from), ...requests.keys()])];
  // Each message that `lose-reply` or `lose-request` discards has a step of its own.
  const earlier = spans.filter(({ name, begin }) => !isMessageLoss(name) && history.time[begin]! <= evidenceEnd);
  const blamed = [...new Set(lastRequests.flatMap((step) => findFaultAt(history, earlier, step)))].slice(0, MAX_FAULTS);
  const edgesOf = ({ begin, end }: FaultSpan) => [begin, end].filter((row) => history.time[row]! <= evidenceEnd);
  if (!tasks.some((task) => isPassedOn(history, task)) && !sharesClientData([...requests.values()].flat(), traffic)) {
    const edges = blamed.flatMap(edgesOf);
    return {
      story: { ...story, rows: [...story.rows, ...edges.filter((row) => !story.rows.includes(row))] },
      exchanges: mergeExchanges(selectMinorSteps(activities, callers), lastRequests),
      callers,
      rate: ({ events, relevance }) =>
        events.some((row) => edges.includes(row)) ? Math.max(relevance, RELEVANCE.fault) : relevance,
    };
  }

  const lines = describeActivities(activities);
  const { exchanges, replaced } = replaceOperations(history, violation, lines, cited);
  // An operation that has traffic, but none that was selected, has nothing to do with the violation.
  const unrelated = new Set(
    tasks.flatMap(({ operation }) => (operation ? rowsOf(operation as RecordedOperation) : [])),
  );
  const hits = [...blamed, ...findHits(history, earlier, lines)];
  const suspected = hits.length > 0 ? [...new Set(hits)] : sortByDistance(history, earlier, evidenceStart);
  const showsAll = earlier.length <= (isScripted ? MAX_SCRIPTED_FAULTS : MAX_FAULTS);
  const faultRows = (showsAll ? earlier : suspected.slice(0, MAX_FAULTS)).flatMap(edgesOf);
  const lastReply = new Set(cited.at(-1)?.replyRows);
  const rows = story.rows.filter(
    (row) => !replaced.has(row) && (witness.has(row) || lastReply.has(row) || !unrelated.has(row)),
  );
  const senders = new Set(lines.map(({ call }) => call.publication ?? call).map(({ exchange }) => exchange.from));
  function rate({ kind, events, subject, relevance }: ExplanationStep): number {
    if (kind === 'exchange') return relevance;
    if (events.some((row) => faultRows.includes(row))) return RELEVANCE.fault;
    if (spans.some(({ begin, end }) => events.includes(begin) || events.includes(end))) return RELEVANCE.none;
    // Unless it lost data, a crash has said it all.
    const loss = events.find((row) => kindNameAt(history, row) === 'run member-loss');
    if (loss !== undefined && readMemberLoss(history, loss).dropped.length === 0) return RELEVANCE.none;
    // An exchange says itself that it arrived late.
    if (kind === 'event' && relevance <= RELEVANCE.heldData) return RELEVANCE.none;
    // After a fault, the lines that it brought out say more than the latest ones.
    if (kind === 'log' && earlier.length > 0 && relevance <= RELEVANCE.bystanderLog) return RELEVANCE.none;
    // The replies of a database say more than its log.
    if (kind === 'log') return senders.has(subject) || relevance > RELEVANCE.log ? relevance : RELEVANCE.none;
    const isOneOfMany =
      cited.length > MAX_PINNED_OPERATIONS && events.some((row) => unrelated.has(row) && !lastReply.has(row));
    return isOneOfMany ? RELEVANCE.minorTraffic : relevance;
  }
  return {
    story: { ...story, rows: [...new Set([...rows, ...faultRows])] },
    exchanges: mergeExchanges(exchanges, lastRequests),
    callers,
    rate,
  };
}

/** Whether the evidence may be that something never happened: it has a final read, or anything but successful operations. */
function isAboutWaiting(history: History, cited: readonly RecordedOperation[]): boolean {
  const hasSucceeded = ({ replyRows }: RecordedOperation) =>
    replyRows.some((row) => kindNameAt(history, row) === 'client ok');
  return cited.length === 0 || cited.some((one) => one.client === HARNESS || !hasSucceeded(one));
}

/** Whether members work on a key or table that the clients write directly, as the workers of a queue do. */
function sharesClientData(requests: readonly TrafficExchange[], { exchanges }: CapturedTraffic): boolean {
  const written = new Set(
    exchanges.filter(({ from, role }) => from === ADAPTER_NAME && role === 'write').flatMap(listResources),
  );
  return requests.some((one) => listResources(one).some((name) => written.has(name)));
}

/** An exchange that both lists have keeps its text, which may include its transaction, and gets the notes of both. */
function mergeExchanges(
  steps: readonly ExplanationStep[],
  lastRequests: readonly ExplanationStep[],
): ExplanationStep[] {
  const merged = new Map(steps.map((step) => [step.exchange!.index, step]));
  for (const last of lastRequests) {
    const step = merged.get(last.exchange!.index) ?? last;
    const warnings = [...new Set([...step.warnings, ...last.warnings])];
    merged.set(last.exchange!.index, { ...step, warnings, relevance: last.relevance });
  }
  return [...merged.values()].sort((a, b) => a.time! - b.time!);
}

function sortByDistance({ time }: History, spans: readonly FaultSpan[], moment: number): FaultSpan[] {
  const distanceOf = ({ begin, end }: FaultSpan) =>
    Math.max(time[begin]! - moment, moment - (time[end] ?? Infinity), 0);
  return spans.toSorted((a, b) => distanceOf(a) - distanceOf(b));
}

/** Returns the faults on the route of an exchange that were active when it was sent, or else the previous and the next one. */
function findFaultAt(history: History, spans: readonly FaultSpan[], { exchange, time }: ExplanationStep): FaultSpan[] {
  const onRoute = spans.filter(
    ({ nodes }) => nodes.length === 0 || nodes.includes(exchange!.from) || nodes.includes(exchange!.to),
  );
  const begun = onRoute.filter(({ begin }) => history.time[begin]! <= time!);
  const active = begun.filter(({ end }) => (history.time[end] ?? Infinity) >= time!);
  return active.length > 0 ? active : onRoute.slice(Math.max(begun.length - 1, 0), begun.length + 1);
}

/** A page explains many violations from the same traffic. */
const groupings = new WeakMap<CapturedTraffic, { operations: RecordedOperation[]; tasks: WireTask[] }>();

export function groupTraffic(history: History, traffic: CapturedTraffic) {
  if (!groupings.has(traffic)) {
    const operations = listOperations(history);
    const deaths = faultSpansOf(history)
      .filter(({ name }) => findFaultKind(name)?.stops === 'kill')
      .flatMap(({ begin, nodes }) => nodes.map((member) => ({ member, time: history.time[begin]! })));
    groupings.set(traffic, { operations, tasks: groupIntoTasks(traffic.exchanges, operations, deaths) });
  }
  return groupings.get(traffic)!;
}

function listOperations(history: History): RecordedOperation[] {
  return Array.from(rowsOfKind(history, 'client', 'invoke'), (invoke) => {
    const completion = findCompletion(history, invoke);
    const { do: type, at: _, ...args } = history.body(invoke);
    const at = askedNodeOf(history, invoke);
    return {
      client: participantAt(history, invoke)!,
      type: String(type),
      at: typeof at === 'string' ? at : undefined,
      start: history.time[invoke]!,
      end: completion === undefined ? Infinity : history.time[completion]!,
      args: JSON.stringify(args),
      hasFailed: completion !== undefined && kindNameAt(history, completion) !== 'client ok',
      requestRows: [invoke, findCarrier(history, invoke)],
      replyRows: completion === undefined ? [] : [findCarrier(history, completion), completion],
    };
  });
}

function rowsOf({ requestRows, replyRows }: RecordedOperation): number[] {
  return [...requestRows, ...replyRows];
}

/** Whether a member handles a client's request or message by calling a member of another kind. Replicas call each other. */
function isPassedOn({ header: { nodes } }: History, { machine, parent, calls }: WireTask): boolean {
  return (
    parent?.machine === ADAPTER_NAME &&
    machine !== ADAPTER_NAME &&
    calls.some(({ exchange: { to } }) => !nodes.includes(to) || !nodes.includes(machine))
  );
}

/** Keeps what an operation does not say itself: its failed attempts, and what its member asked the others. */
function selectMinorSteps(activities: readonly WireActivity[], callers: readonly string[]): ExplanationStep[] {
  const lines = describeActivities(
    activities.filter(({ operation, tasks }) => operation !== undefined || callers.includes(tasks[0]!.machine)),
  );
  const isRetried = ({ call, activity }: ExchangeLine) =>
    call.exchange.outcome === 'reply-lost' && call !== activity.tasks[0]!.calls.at(-1);
  const added = lines.filter((line) => line.call.exchange.from !== ADAPTER_NAME || isRetried(line));
  return toSteps(added, RELEVANCE.none, RELEVANCE.minorTraffic).map((step, i) =>
    isRetried(added[i]!) ? { ...step, relevance: RELEVANCE.input } : step,
  );
}

/** Spreads the relevance between two bounds. No two steps get the same, so each is fitted on its own. */
function toSteps(lines: readonly ExchangeLine[], low: number, high: number): ExplanationStep[] {
  const ranked = lines.toSorted((a, b) => b.score - a.score);
  return lines.map((line) => {
    const { call, from, time, subject, text, pageText = text, context, warnings } = line;
    const { protocol, to, arrival } = call.exchange;
    return {
      kind: 'exchange',
      events: [],
      time,
      subject,
      text,
      ...(pageText !== text && { pageText }),
      context,
      warnings,
      proves: [],
      relevance: high - ((high - low) * ranked.indexOf(line)) / ranked.length,
      ...(arrival === undefined && { outcome: 'lost' }),
      exchange: { index: call.index, protocol, from, to },
    };
  });
}

/** Gives the events of each operation to its exchanges: the request to the first, and the reply to the last if that says the same. */
export function replaceOperations(
  history: History,
  violation: Violation,
  lines: readonly ExchangeLine[],
  cited: readonly RecordedOperation[],
) {
  const exchanges = toSteps(lines, RELEVANCE.traffic, RELEVANCE.input);
  const proofs = stepsInTimeOrder(violation).map(({ events }) => new Set(events));
  const replaced = new Set<number>();
  const own = lines.filter(({ call }) => call.exchange.from === ADAPTER_NAME);
  for (const line of own) {
    const operation = line.activity.operation as RecordedOperation | undefined;
    if (operation === undefined) continue;
    const step = exchanges[lines.indexOf(line)]!;
    const siblings = own.filter(({ activity }) => activity === line.activity);
    // The report of a trial begins with the results.
    const isKnown = violation.details?.kind === 'comparison' && line.call.exchange.outcome === 'ok';
    const hasReply = line === siblings.at(-1) && (isKnown || saysResult(history, operation, siblings));
    const { outcome, reply = '' } = line.call.exchange;
    // The operation's own line picks what matters from a long result, which the exchange would only repeat in part.
    const isLongResult = siblings.length === 1 && outcome === 'ok' && reply.length > MAX_REPEATED_LENGTH;
    if (!hasReply && isLongResult && cited.includes(operation)) {
      step.relevance = RELEVANCE.none;
      continue;
    }
    step.events = [
      ...new Set([...(line === siblings[0] ? operation.requestRows : []), ...(hasReply ? operation.replyRows : [])]),
    ];
    step.proves = proofs.flatMap((rows, i) => (step.events.some((row) => rows.has(row)) ? [i + 1] : []));
    for (const row of step.events) replaced.add(row);
    const isPinned =
      cited.length <= MAX_PINNED_OPERATIONS || operation === cited.at(-1) || operation.client === HARNESS;
    if (step.proves.length > 0 && isPinned) step.relevance += RELEVANCE.evidence;
  }
  // The same final read at another member.
  const textOf = ({ type, replyRows }: RecordedOperation) =>
    `${type} ${replyRows.map((row) => history.bodyText(row)).at(-1)}`;
  const finalReads = cited.filter(({ client }) => client === HARNESS);
  const shown = new Set(finalReads.filter((one) => rowsOf(one).some((row) => replaced.has(row))).map(textOf));
  for (const read of finalReads)
    if (shown.has(textOf(read)) && !replaced.has(read.requestRows[0]!))
      for (const row of rowsOf(read)) replaced.add(row);
  return { exchanges, replaced };
}

/** An adapter may compute its result, or report an error although the reply was fine. */
function saysResult(history: History, { replyRows }: RecordedOperation, lines: readonly ExchangeLine[]): boolean {
  const completion = replyRows.at(-1);
  if (completion === undefined) return true;
  const { outcome } = lines.at(-1)!.call.exchange;
  if (kindNameAt(history, completion) !== 'client ok') return outcome !== 'ok';
  const values = new Set(lines.flatMap(({ call }) => call.values));
  return listWireValues(history.bodyText(completion)).every((value) => values.has(value) || !/\d/.test(value));
}

/** Returns the faults that hit the best of the suspect exchanges, or that began right after one. */
function findHits(history: History, spans: readonly FaultSpan[], lines: readonly ExchangeLine[]): FaultSpan[] {
  const suspects = lines.filter(({ call, activity }) => activity.suspects.has(call)).sort((a, b) => b.score - a.score);
  return suspects.slice(0, MAX_SUSPECTS).flatMap(({ call, activity, warnings }) =>
    spans.filter(({ name, begin, end, nodes }) => {
      const route = [call, ...(call.deliveries ?? [])].flatMap(({ exchange }) => [exchange.from, exchange.to]);
      // The receiver of an undelivered message is unknown.
      const isOnRoute = call.deliveries?.length === 0 || nodes.some((node) => route.includes(node));
      const isStop = findFaultKind(name)?.stops !== undefined;
      const hasFailed = warnings.length > 0 || call.exchange.outcome === 'error';
      const overlaps =
        history.time[begin]! <= activity.end + CUT_SHORT_NS && (history.time[end] ?? Infinity) >= activity.start;
      return overlaps && (isStop ? isOnRoute : hasFailed && (isOnRoute || nodes.length === 0));
    }),
  );
}
