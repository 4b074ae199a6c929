import type { ComparedRun } from '../../../../checkers/base/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { kindNameAt, participantAt } from '../../../report/explanation/messages.js';
import type { WireCall, WireTask } from '../../clusters/report/traffic/tasks.js';
import { maskLiterals, readWholeRequest } from '../../clusters/report/traffic/wire-text.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';

/**
 * Finds which of two racing requests each statement has served, so that a report can write "UPDATE accounts ... for
 * withdraw". The traffic does not show that directly. The connection is no help, because a pool lends one to both
 * requests in turn, and a Redis client shares one. The grouping into tasks is only a guess. Three kinds of evidence are
 * used instead:
 *
 * - Time. Only one request was in progress at that member, or the other one was waiting for a reply.
 * - Content. In the serial runs, only one of the requests sent that statement, or one that differs only in its
 *   literals.
 * - The transaction, all of whose statements serve one request.
 *
 * A statement has no owner if there is no evidence, or if the evidence disagrees.
 */

/** One request of a run, as the possible owner of statements. */
export interface TrialSender {
  /** As the report lists it. Equal requests have the same name. */
  name: string;
  client: string;
  /** Its statements are later than this. */
  start: number;
  /** Infinity if the client gave up, because the handler may have gone on. */
  end: number;
  /** The members to which the client sent it. */
  receivers: string[];
}

/** A statement of a serial run, which the latest request has caused unless a timer has. */
interface SerialCall {
  call: WireCall;
  run: ComparedRun;
  /** The name of the latest request. */
  name: string | undefined;
  /** Whether no request was in progress. */
  isBackground: boolean;
}

const textOf = ({ exchange }: WireCall) => readWholeRequest(exchange);
const formOf = (call: WireCall) => maskLiterals(textOf(call));

/** Returns the request that each statement of a run has served, as far as the traffic shows that. */
export function findStatementOwners(
  history: History,
  tasks: readonly WireTask[],
  run: ComparedRun,
  serial: readonly ComparedRun[],
): Map<WireCall, TrialSender> {
  const all = tasks.flatMap(({ calls }) => calls).sort((a, b) => a.index - b.index);
  const listCalls = (one: ComparedRun) => {
    const [first, last] = one.events;
    const isObserving = createObserverTest(history, tasks, one);
    return all.filter(
      ({ exchange: { from, start } }) =>
        from !== ADAPTER_NAME && start >= history.time[first] && start <= history.time[last] && !isObserving(start),
    );
  };
  const serialCalls = serial.flatMap((one) => {
    const senders = listSenders(history, tasks, one);
    return listCalls(one).map((call): SerialCall => {
      const sender = senders.findLast(({ start }) => start <= call.exchange.start);
      return { call, run: one, name: sender?.name, isBackground: !sender || call.exchange.start > sender.end };
    });
  });
  const senders = listSenders(history, tasks, run);
  const calls = listCalls(run);
  const byContent = [textOf, formOf].map((keyOf) => createContentLookup(keyOf, serialCalls, calls, serial));
  const findByTime = createTimeLookup(history, tasks, senders, serialCalls);

  function findByContent(call: WireCall): TrialSender | undefined {
    const name = byContent.map((find) => find(call)).find(Boolean);
    const named = senders.filter((one) => one.name === name && one.start < call.exchange.start);
    return named.length === 1 ? named[0] : undefined;
  }

  const evidence = new Map<WireCall, TrialSender[]>();
  const latest = new Map<TrialSender, WireCall>();
  for (const call of calls) {
    const found = [...new Set([findByTime(call, latest), findByContent(call)])].filter((one) => one !== undefined);
    evidence.set(call, found);
    if (found.length === 1) latest.set(found[0], call);
  }
  // A transaction gets an owner as a whole, and any other statement by itself.
  const owners = new Map<WireCall, TrialSender>();
  for (const unit of Map.groupBy(calls, (call) => call.transaction ?? call).values()) {
    const found = new Set(unit.flatMap((call) => evidence.get(call)!));
    if (found.size === 1) for (const call of unit) owners.set(call, [...found][0]);
  }
  return owners;
}

/**
 * Returns a function that names the only request that could have sent a statement at its time. Its `latest` has the last statement
 * that each request is known to have sent before.
 */
function createTimeLookup(
  history: History,
  tasks: readonly WireTask[],
  senders: readonly TrialSender[],
  serialCalls: readonly SerialCall[],
): (call: WireCall, latest: ReadonlyMap<TrialSender, WireCall>) => TrialSender | undefined {
  const background = new Set(serialCalls.flatMap(({ call, isBackground }) => (isBackground ? formOf(call) : [])));
  const parallel = listParallelRequests(serialCalls);
  const handlers = tasks.filter(({ trigger, deadline }) => trigger !== undefined && deadline !== undefined);
  return (call, latest) => {
    const { from, start } = call.exchange;
    const open = handlers.filter((one) => one.machine === from && one.start <= start && start <= one.deadline!);
    // A worker or a timer is not bound to the time of a request.
    if (background.has(formOf(call)) || (open.length === 0 && !history.header.nodes.includes(from))) return undefined;
    // A request that went to another member cannot be the owner, unless a member may have forwarded it here.
    const isForwarded = open.some(({ trigger }) => trigger!.exchange.from !== ADAPTER_NAME);
    const isReceiver = senders.some(({ receivers }) => receivers.includes(from));
    const isElsewhere = ({ receivers }: TrialSender) =>
      isReceiver && !isForwarded && receivers.length > 0 && !receivers.includes(from);
    const isWaiting = (sender: TrialSender) => {
      const pending = latest.get(sender)?.exchange;
      return pending?.from === from && !parallel.has(sender.name) && (pending.end ?? 0) > start;
    };
    // A trial sends its second request at the very instant at which a statement of the first is held.
    const active = senders.filter((one) => one.start < start && start <= one.end && !isElsewhere(one));
    const ready = active.length > 1 ? active.filter((one) => !isWaiting(one)) : active;
    return ready.length === 1 ? ready[0] : undefined;
  };
}

/**
 * Returns a test of whether a time falls within one of the reads that observe the state after a run. Those may fill a
 * cache, but are never the cause of a finding.
 */
export function createObserverTest(
  history: History,
  tasks: readonly WireTask[],
  run: ComparedRun,
): (time: number) => boolean {
  const [start, end] = run.events.map((row) => history.time[row]);
  const lastSent = Math.max(start, ...run.requests.map(({ events }) => history.time[events[0]]));
  const reads = tasks.flatMap(({ machine, operation }) =>
    machine === ADAPTER_NAME && operation && operation.start > lastSent && operation.end <= end ? operation : [],
  );
  return (time) => reads.some((read) => read.start <= time && time <= read.end);
}

function listSenders(history: History, tasks: readonly WireTask[], { requests }: ComparedRun): TrialSender[] {
  return requests.map(({ name, events: [invocation, completion] }) => {
    const client = participantAt(history, invocation)!;
    const start = history.time[invocation];
    const sent = tasks
      .filter(
        ({ machine, operation }) =>
          machine === ADAPTER_NAME && operation?.client === client && operation.start === start,
      )
      .flatMap(({ calls }) => calls.map(({ exchange }) => exchange));
    const isAbandoned = kindNameAt(history, completion) === 'client info' && !sent.at(-1)?.replied;
    const receivers = sent.flatMap(({ protocol, to }) => (serverKindOf(protocol) === 'service' ? to : []));
    const arrival = sent[0]?.arrival ?? start;
    // A simulated member may react at the very instant of the arrival, so the start is 1 ns earlier.
    return {
      name,
      client,
      start: arrival > start ? arrival - 1 : start,
      end: isAbandoned ? Infinity : history.time[completion],
      receivers,
    };
  });
}

/** Returns a function that names the only request that has sent such a statement in the serial runs. */
function createContentLookup(
  keyOf: (call: WireCall) => string,
  serialCalls: readonly SerialCall[],
  calls: readonly WireCall[],
  serial: readonly ComparedRun[],
): (call: WireCall) => string | undefined {
  const known = Map.groupBy(serialCalls, ({ call }) => keyOf(call));
  const seen = Map.groupBy(calls, keyOf);
  const hasTwoNames = new Set(serial.flatMap(({ requests }) => requests.map(({ name }) => name))).size > 1;
  return (call) => {
    const alike = known.get(keyOf(call)) ?? [];
    const name = alike[0]?.name;
    if (!hasTwoNames || alike.some((one) => one.name !== name)) return undefined;
    const counts = serial
      .filter(({ requests }) => requests.some((one) => one.name === name))
      .map((run) => alike.filter((one) => one.run === run).length);
    // A timer may have fired in one serial run by chance.
    if (alike.some(({ isBackground }) => isBackground) && counts.includes(0)) return undefined;
    // In a race, the other request may take a path that it takes in no serial run.
    return seen.get(keyOf(call))!.length > Math.max(0, ...counts) ? undefined : name;
  };
}

/**
 * Returns the requests that send statements in parallel. While such a request waits for one reply, it may still send
 * more.
 */
function listParallelRequests(serialCalls: readonly SerialCall[]): Set<string | undefined> {
  const foreground = serialCalls.filter(({ isBackground }) => !isBackground);
  const bySender = Map.groupBy(foreground, ({ call, run }) => `${run.events} ${call.exchange.from}`);
  return new Set(
    [...bySender.values()].flatMap((own) =>
      own.flatMap(({ call, name }, i) =>
        i > 0 && call.exchange.start < (own[i - 1].call.exchange.end ?? 0) ? [name] : [],
      ),
    ),
  );
}
