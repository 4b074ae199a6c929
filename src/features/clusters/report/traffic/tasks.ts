import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import { serverKindOf } from '../../traffic/protocols.js';
import { isDelivery, isEmptyReply, isUndecoded, listWireValues, maskLiterals, stripMemberNumber } from './wire-text.js';

/** A client's operation, as far as it helps to find its traffic. */
export interface WireOperation {
  client: string;
  type: string;
  /** The member that it was meant for. */
  at: string | undefined;
  start: number;
  /** Infinity if it never completed. */
  end: number;
  /** Its arguments as JSON. */
  args: string;
  /** Set if it ended with an error. */
  hasFailed?: boolean;
}

/** An exchange, with its place among the others. */
export interface WireCall {
  exchange: TrafficExchange;
  /** Its index in the captured traffic. */
  index: number;
  /** The values in its request and its reply. */
  values: readonly string[];
  /** Its request without literals. */
  shape: string;
  /** The calls of its transaction, from BEGIN on. */
  transaction?: WireCall[];
  /** For a published message, its deliveries. */
  deliveries?: WireCall[];
  /** For a delivery, the call that published the message. */
  publication?: WireCall | undefined;
}

/** What one machine did for one reason: an operation of a client, a request or message that it handled, or a timer. */
export interface WireTask {
  machine: string;
  /** The request or message that it handles. */
  trigger?: WireCall;
  /** The task that sent the trigger, or that published it. */
  parent?: WireTask | undefined;
  /** The operation that waits for it. */
  operation?: WireOperation | undefined;
  /** What it sent, in order. */
  calls: WireCall[];
  values: Set<string>;
  start: number;
  /** When its last call ended. */
  end: number;
  /** When it replied. Undefined if it has no reply to send. */
  deadline?: number;
}

/** A program that does not sleep sends its next request within this time after an input. */
const REACTION_NS = 3e6;
/** How long a task may sleep between two calls if it has no reply to send, and they share a value. */
const MAX_SLEEP_NS = 2e9;
/** Bounds the work for each call. */
const MAX_OPEN_TASKS = 64;

/**
 * Groups exchanges into tasks. The wire does not say why a member sent something, so this is a guess from transactions,
 * timing and shared values. Returns the tasks in the order of their start, without those that did nothing. A task does
 * not outlive its process, and `deaths` says when those ended.
 */
export function groupIntoTasks(
  exchanges: readonly TrafficExchange[],
  operations: readonly WireOperation[],
  deaths: readonly { member: string; time: number }[] = [],
): WireTask[] {
  const calls = listCalls(exchanges);
  const ofOperations = operations.map((operation): WireTask => {
    const { start, end } = operation;
    return { machine: ADAPTER_NAME, operation, calls: [], values: new Set(), start, end: start, deadline: end };
  });
  const handlers = calls.flatMap((call) => createHandler(call) ?? []);
  const tasks = [...ofOperations, ...handlers].sort((a, b) => a.start - b.start);
  const waiting = tasks.toReversed();
  const open = new Map<string, WireTask[]>();
  const openTask = (task: WireTask): WireTask => {
    const ofMachine = open.getOrInsertComputed(task.machine, () => []);
    if (ofMachine.push(task) > MAX_OPEN_TASKS) ofMachine.splice(findLeastActive(ofMachine, task.start), 1);
    return task;
  };
  const laterDeaths = deaths.toSorted((a, b) => b.time - a.time);
  const polls = new Set<string>();
  const senders = new Map<WireCall | undefined, WireTask>();
  for (const call of calls) {
    const { from, start, end, replied } = call.exchange;
    while (waiting.length > 0 && waiting.at(-1)!.start <= start) openTask(waiting.pop()!);
    while (laterDeaths.length > 0 && laterDeaths.at(-1)!.time < start) {
      const { member, time } = laterDeaths.pop()!;
      open.set(member, open.get(member)?.filter((task) => task.start > time) ?? []);
    }
    if (isDelivery(call.exchange)) continue;
    const statement = statementOf(call).shape;
    let task = senders.get(call.transaction?.[0]);
    // A timer that fires while a request is being handled would otherwise be taken for a part of it.
    task ??= findSender(
      call,
      (open.get(from) ?? []).filter(({ trigger }) => trigger === undefined || !polls.has(statement)),
    );
    // A request that could not be sent matters, but a client library also reconnects by itself.
    if (isTroubledHandshake(call.exchange) && task?.trigger === undefined) continue;
    // Sizes say nothing by themselves, but they show how far a request got.
    if (isUndecoded(call.exchange) && task?.trigger === undefined) continue;
    if (task === undefined) {
      if (isEmptyReply(statementOf(call).exchange)) polls.add(statement);
      open.set(
        from,
        (open.get(from) ?? []).filter((one) => !isPreviousRound(one, call)),
      );
      task = openTask({ machine: from, calls: [], values: new Set(), start, end: start });
      tasks.push(task);
    }
    senders.set(call, task);
    task.calls.push(call);
    task.end = Math.max(task.end, end ?? replied ?? start);
    for (const value of call.values) task.values.add(value);
  }
  for (const task of tasks.sort((a, b) => a.start - b.start)) {
    if (task.trigger === undefined) continue;
    task.parent = senders.get(task.trigger.publication ?? task.trigger);
    if (task.deadline !== undefined) task.operation = task.parent?.operation;
  }
  return tasks.filter(({ calls, trigger }) => calls.length > 0 || (trigger && !senders.has(trigger)));
}

/** Whether a loop starts over with the call, which ends the task. */
function isPreviousRound({ trigger, machine, calls: [first], end }: WireTask, call: WireCall): boolean {
  if (trigger !== undefined || machine === ADAPTER_NAME || end > call.exchange.start) return false;
  return (
    first!.exchange.connection === call.exchange.connection && statementOf(first!).shape === statementOf(call).shape
  );
}

/** The capture has only the attempts to connect that failed or were slow. */
function isTroubledHandshake({ protocol, role, outcome }: TrafficExchange): boolean {
  return role === 'housekeeping' && (protocol === 'tcp' || outcome === 'reply-lost');
}

/** Whether a member asks one of another kind, such as its database. */
function isBackendRequest({ protocol, from, to, outcome }: TrafficExchange): boolean {
  const isRequest = protocol !== 'udp' && outcome !== 'sent';
  return isRequest && ![from, to].includes(ADAPTER_NAME) && stripMemberNumber(from) !== stripMemberNumber(to);
}

function listCalls(exchanges: readonly TrafficExchange[]): WireCall[] {
  const transactions = new Map<number, WireCall[]>();
  const publications = new Map<string, WireCall[]>();
  return exchanges.flatMap((exchange, index) => {
    const { role, connection, request, reply = '' } = exchange;
    if (role === 'housekeeping' && !isTroubledHandshake(exchange)) return [];
    if (isUndecoded(exchange) && !isBackendRequest(exchange)) return [];
    const values = [...listWireValues(request), ...listWireValues(reply)];
    const call: WireCall = { exchange, index, values, shape: maskLiterals(request) };
    if (exchange.transaction === 'begin') transactions.set(connection, []);
    const transaction = transactions.get(connection);
    if (transaction?.push(call)) call.transaction = transaction;
    if (exchange.transaction === 'end') transactions.delete(connection);
    const { content } = exchange;
    if (content === undefined) return call;
    const published = publications.getOrInsertComputed(content, () => []);
    if (isDelivery(exchange)) {
      call.publication = findPublication(exchange, published.slice(-MAX_OPEN_TASKS));
      call.publication?.deliveries?.push(call);
    } else published.push(Object.assign(call, { deliveries: [] }));
    return call;
  });
}

/** Of equal messages, one that was published long before the latest is taken to be lost, unless a stream has kept it. */
function findPublication(delivery: TrafficExchange, equal: readonly WireCall[]): WireCall | undefined {
  const since = delivery.deliveries === 1 ? 0 : delivery.start - REACTION_NS;
  return (
    equal.find(({ exchange, deliveries }) => deliveries!.length === 0 && exchange.arrival! >= since) ?? equal.at(-1)
  );
}

function createHandler(trigger: WireCall): WireTask | undefined {
  const { protocol, to, arrival, replied } = trigger.exchange;
  const isRequest = serverKindOf(protocol) === 'service';
  if (arrival === undefined || !(isRequest || isDelivery(trigger.exchange))) return undefined;
  const task = { machine: to, trigger, calls: [], values: new Set(trigger.values), start: arrival, end: arrival };
  return isRequest ? { ...task, deadline: replied ?? Infinity } : task;
}

function findLeastActive(tasks: readonly WireTask[], now: number): number {
  const finished = tasks.findIndex(({ deadline, end }) => (deadline ?? end + REACTION_NS) < now);
  return Math.max(finished, 0);
}

/** Of equally likely tasks, returns the oldest, because programs mostly serve in the order of arrival. */
function findSender(call: WireCall, tasks: readonly WireTask[]): WireTask | undefined {
  const { from, start } = call.exchange;
  const values = new Set((call.transaction ?? [call]).flatMap((one) => one.values));
  const awaited = tasks.filter(({ deadline = -1 }) => start <= deadline);
  // A value that only one of several open requests has distinguishes them, however short it is.
  const owners = [...values]
    .map((value) => awaited.filter((task) => task.values.has(value)))
    .filter(({ length }) => length === 1)
    .flat();
  const rate = (task: WireTask) =>
    from === ADAPTER_NAME
      ? rateOperation(task, call)
      : rateSender(task, call, values, awaited.length > 1 && owners.includes(task));
  let best: WireTask | undefined;
  let bestScore = 0;
  for (const task of from === ADAPTER_NAME ? awaited : tasks) {
    const score = rate(task);
    if (score > bestScore) [best, bestScore] = [task, score];
  }
  return best;
}

/** Rates how well a client's request fits an operation that is in progress. Its arguments count most. */
function rateOperation({ operation, calls, end, deadline }: WireTask, { exchange }: WireCall): number {
  const [args, sent] = [operation!.args, exchange.request].map(listWireValues) as [string[], string[]];
  const share = args.length === 0 ? 0.75 : args.filter((value) => sent.includes(value)).length / args.length;
  const pause = exchange.start - end;
  const rest = deadline! - (exchange.end ?? exchange.start);
  const hasWritten = calls.some((call) => call.exchange.role === 'write');
  // A probe for the recovery from a fault may fall within any operation.
  const isUnrelated = exchange.role === 'read' && (args.length === 0 ? hasWritten : share === 0);
  if (isUnrelated && (pause < 0 || pause > REACTION_NS)) return 0;
  const fits = [
    pause >= 0,
    pause >= 0 && pause <= REACTION_NS,
    exchange.to === operation!.at,
    rest >= 0,
    Math.abs(rest) < REACTION_NS / 3,
  ];
  // Of two equal operations, the reply shows which one has failed. Its time may not, because a client pauses after an error.
  const sharesError = operation!.hasFailed === true && exchange.outcome === 'error';
  return 1 + 8 * share + fits.filter(Boolean).length + 1.5 * Number(sharesError);
}

/** Returns the call itself, or the first statement of its transaction. */
function statementOf(call: WireCall): WireCall {
  return call.transaction?.[1] ?? call;
}

/** Returns 0 or less if the task has probably not sent the call. */
function rateSender(task: WireTask, call: WireCall, values: ReadonlySet<string>, isSingledOut: boolean): number {
  const { start } = call.exchange;
  const { deadline } = task;
  const pause = start - task.end;
  const isAwaited = deadline !== undefined && start <= deadline;
  if (!isAwaited && pause > MAX_SLEEP_NS) return 0;
  const shared = [...values].reduce(
    (sum, value) => sum + (task.values.has(value) ? Math.min(value.length, 3) : 0),
    isSingledOut ? 3 : 0,
  );
  const isPrompt = pause >= 0 && pause <= REACTION_NS;
  const end = (call.transaction?.at(-1) ?? call).exchange.end ?? start;
  // A loop that polls without a pause would otherwise be one endless task.
  if (task.trigger === undefined && statementOf(task.calls[0]!).shape === statementOf(call).shape) return 0;
  // A task rarely has two transactions at once.
  if (call.transaction && (task.calls.at(-1)?.transaction?.at(-1)?.index ?? 0) > call.index) return 0;
  // A handler that never replied may have died, so it takes a shared value to show that later work is its own.
  const isAlive = isAwaited && deadline !== Infinity && end <= deadline;
  // A task that waits for a reply may still send something, but only a shared value suggests that.
  if (pause < 0) return shared + (isAlive ? 0.5 : 0) - (start - task.start <= REACTION_NS ? 0 : 1);
  if (isAlive) return 4 + shared + (isPrompt ? 2 : 0);
  if (isPrompt) return deadline === undefined || isAwaited ? 3 + shared : shared;
  if (task.trigger === undefined) return 0;
  if (isAwaited) return shared;
  // Of two deliveries of one message, the later is being handled, although the earlier has seen more of its values.
  const inTrigger = task.trigger.values.filter((value) => value.length > 2 && values.has(value)).length;
  return shared > 2 ? 1 + inTrigger - pause / MAX_SLEEP_NS / 2 : 0;
}
