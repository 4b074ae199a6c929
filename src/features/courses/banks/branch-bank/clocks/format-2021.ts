import type { BankFile } from '../bank-file.js';
import {
  type BranchHistoryBuilder,
  type BranchMessageRef,
  createBranchHistoryBuilder,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import { lookupList, lookupNumber, lookupText } from '../json-fields.js';
import { lookupValue, type TolerantValue } from '../tolerant-json.js';
import { checksForClockOutput, indexInputRequests, reportMissingBranches } from './history.js';
import { type BranchInputRequest, branchRequestTx, createRequestEmitter } from './request-events.js';

/**
 * One stage of a request at one branch. The origin branch receives, executes and answers the request. The others
 * receive it from the origin.
 */
interface Stage {
  branch: number;
  request: number;
  isPropagated: boolean;
  stage: 'request' | 'execute' | 'response';
  clock: number;
  line: number;
}

const NAME = /^(query|deposit|withdraw)_(?:(prop[ao]gate|broadcast)_)?(request|execute|response)$/;

/**
 * Whether the output uses the 2021 format, which lists events by process and by event ID, with the stage in each name.
 */
export function is2021Format(values: readonly TolerantValue[]): boolean {
  return values.some((value) => lookupValue(value, 'pid', 'eventid') !== undefined);
}

/**
 * Builds a history from a clock output in the 2021 format. That format does not name senders and receivers, but they can
 * be inferred: the branch that executes a request sends it to all others, and each acknowledges it. The format also does
 * not say which branch a `propagate_response` came from. The k-th response is matched with the acknowledgment that has
 * the k-th smallest clock. If any matching satisfies the clock rules, this one does.
 */
export function historyFrom2021Format(input: BankFile, inputName: string, values: readonly TolerantValue[]): string[] {
  const requests = indexInputRequests(input, inputName);
  const branches = input.branches.map(({ id }) => id);
  const history = createBranchHistoryBuilder(input, {
    checks: checksForClockOutput(requests),
    specOverrides: ({ messages, events }) => ({
      messages: {
        ...messages,
        answer: { says: 'confirms that the sender has executed the request', from: 'node', to: 'node', body: {} },
      },
      events: { ...events, ...Object.fromEntries(EXTRA_EVENT_KINDS.map((kind) => [kind, { says: kind, fields: {} }])) },
      lamportClock: { ticks: ['receive', 'perform', 'response'], restart: 'fresh', receives: ['receive'] },
    }),
  });
  const stages = readStages(values, requests, new Set(branches), history);
  checkListsByEvent(values, stages, history);
  checkStages(stages, requests, branches.length - 1, history);
  reportMissingBranches(branches, new Set(stages.map(({ branch }) => branch)), requests, history);
  for (const branch of new Set(stages.map((stage) => stage.branch))) history.markListed(outputBranchName(branch));
  interleaveStages(stages, requests, branches, history);
  history.settle();
  return history.build();
}

/**
 * An `execute` event has the same clock as the messages that it sends. A `perform` event is an execution that sends
 * none.
 */
const EXTRA_EVENT_KINDS = ['execute', 'perform', 'response'];

function readStages(
  values: readonly TolerantValue[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  branches: ReadonlySet<number>,
  { reportUnreadable }: BranchHistoryBuilder,
): Stage[] {
  return values.flatMap((value) => {
    const branch = lookupNumber(value, 'pid');
    if (branch === undefined) return [];
    if (!branches.has(branch)) {
      reportUnreadable(`the output lists process ${branch}, which is not a branch`, value.line);
      return [];
    }
    return (lookupList(value, 'data') ?? []).flatMap((entry) => {
      const request = lookupNumber(entry, 'id');
      const clock = lookupNumber(entry, 'clock');
      const name = NAME.exec(lookupText(entry, 'name')?.toLowerCase() ?? '');
      const inputRequest = requests.get(request ?? Number.NaN);
      if (
        name === null ||
        clock === undefined ||
        !Number.isSafeInteger(clock) ||
        clock < 0 ||
        inputRequest === undefined
      ) {
        const missing =
          name === null
            ? 'a name such as deposit_execute'
            : inputRequest === undefined
              ? 'the id of an event in the input'
              : 'a nonnegative integer clock';
        reportUnreadable(`an event of ${outputBranchName(branch)} lacks ${missing}`, entry.line);
        return [];
      }
      const [, interface_, propagated, stage] = name;
      const belongsToOrigin = stage === 'response' || propagated === undefined;
      if (belongsToOrigin && branch !== inputRequest.branch) {
        const observed = `${outputBranchName(branch)} lists ${name[0]} of event ${request}`;
        reportUnreadable(
          `${observed}, but only ${outputBranchName(inputRequest.branch)}, which received the customer's request, can have that stage`,
          entry.line,
        );
        return [];
      }
      if (interface_ !== inputRequest.interface)
        reportUnreadable(
          `${outputBranchName(branch)} lists event ${request} as "${interface_}", but the input has "${inputRequest.interface}"`,
          entry.line,
        );
      return [
        {
          branch,
          request: request!,
          isPropagated: propagated !== undefined,
          stage: stage as Stage['stage'],
          clock,
          line: entry.line,
        },
      ];
    });
  });
}

/**
 * The origin branch must list a request's stages in order: one request, one execute, one propagate_response per other
 * branch, and one response.
 */
function checkStages(
  stages: readonly Stage[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  others: number,
  { reportError }: BranchHistoryBuilder,
): void {
  const byRequest = Map.groupBy(stages, ({ request }) => request);
  for (const [request, { branch, interface: name, change }] of requests) {
    const all = byRequest.get(request) ?? [];
    const atOrigin = all.filter((stage) => stage.branch === branch);
    if (atOrigin.length === 0 && change === 0) continue;
    const mustPropagate = change > 0 || all.some(({ isPropagated }) => isPropagated);
    const expected: [string, number, (stage: Stage) => boolean][] = [
      [`${name}_request`, 1, (entry) => !entry.isPropagated && entry.stage === 'request'],
      [`${name}_execute`, 1, (entry) => !entry.isPropagated && entry.stage === 'execute'],
      [
        `${name}_propagate_response`,
        mustPropagate ? others : 0,
        (entry) => entry.isPropagated && entry.stage === 'response',
      ],
      [`${name}_response`, 1, (entry) => !entry.isPropagated && entry.stage === 'response'],
    ];
    let last = -1;
    for (const [stageName, count, matches] of expected) {
      const found = atOrigin.filter(matches);
      if (found.length !== count) {
        reportError(
          `${outputBranchName(branch)} lists ${stageName} of event ${request} ${found.length} times: expected ${count}`,
          found[0]?.line,
        );
      }
      const positions = found.map((entry) => atOrigin.indexOf(entry));
      if (positions.some((position) => position < last))
        reportError(`${outputBranchName(branch)} lists ${stageName} of event ${request} too early`, found[0]!.line);
      last = Math.max(last, ...positions);
    }
  }
}

/** The lists by event ID must have the same entries as the lists by process. */
function checkListsByEvent(
  values: readonly TolerantValue[],
  stages: readonly Stage[],
  { reportError }: BranchHistoryBuilder,
): void {
  const lists = values.filter((value) => lookupNumber(value, 'eventid') !== undefined);
  if (lists.length === 0) return;
  const differences = new Map<string, number>();
  const count = (key: string, delta: number) => differences.set(key, (differences.get(key) ?? 0) + delta);
  for (const { request, clock } of stages) count(`event ${request} with clock ${clock}`, 1);
  for (const list of lists) {
    for (const entry of lookupList(list, 'data') ?? []) {
      count(`event ${lookupNumber(list, 'eventid')} with clock ${lookupNumber(entry, 'clock')}`, -1);
    }
  }
  for (const [entry, difference] of differences) {
    if (difference > 0) reportError(`the lists by event ID are missing an entry for ${entry}`);
    if (difference < 0) reportError(`the lists by event ID have an entry for ${entry} that no process lists`);
  }
}

function interleaveStages(
  stages: readonly Stage[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  branches: readonly number[],
  history: BranchHistoryBuilder,
): void {
  const lists = branches.map((branch) => stages.filter((stage) => stage.branch === branch));
  const next = lists.map(() => 0);
  /** Messages in flight. Propagations are keyed by request and receiver, acknowledgments by request and sender. */
  const inFlight = new Map<string, BranchMessageRef>();
  const ackSenders = ackSendersByClock(stages);
  const { emitInvocation, emitApply, emitReply } = createRequestEmitter(requests, isApplied, history);
  const pendingRequests = new Map<string, number>();
  const listed = new Set(stages.map(stageKey));
  const propagated = new Set(stages.filter(({ isPropagated }) => isPropagated).map(({ request }) => request));

  for (;;) {
    const ready = lists.findIndex((list, index) => next[index]! < list.length && canEmit(list[next[index]!]!));
    const firstUnfinished = lists.findIndex((list, index) => next[index]! < list.length);
    if (firstUnfinished < 0) break;
    const chosen = ready < 0 ? firstUnfinished : ready;
    const stage = lists[chosen]![next[chosen]!++]!;
    if (ready >= 0) emitStage(stage);
    else
      history.reportError(
        `the listed order is impossible: ${outputBranchName(stage.branch)} receives event ${stage.request} before it can have been sent`,
        stage.line,
      );
  }
  for (const [customer, request] of pendingRequests) emitReply(customer, request);

  function canEmit({ branch, request, isPropagated, stage }: Stage): boolean {
    if (!isPropagated || stage === 'execute') return true;
    if (stage === 'request') {
      const origin = requests.get(request)!.branch;
      const isSent = listed.has(stageKey({ branch: origin, request, isPropagated: false, stage: 'execute' }));
      return !isSent || inFlight.has(`${request} ${branch}`);
    }
    const [from] = ackSenders.get(request) ?? [];
    return from === undefined || inFlight.has(`answer ${request} ${from}`);
  }

  function emitStage({ branch, request, isPropagated, stage, clock, line }: Stage): void {
    const name = outputBranchName(branch);
    const inputRequest = requests.get(request)!;
    if (isPropagated && stage !== 'execute') {
      const key =
        stage === 'request' ? `${request} ${branch}` : `answer ${request} ${ackSenders.get(request)?.shift()}`;
      return emitReceipt(name, key, request, clock, line);
    }
    if (!isPropagated && stage === 'request') return emitRequest(name, request, clock);
    if (stage === 'response') return history.localEvent(name, 'response', clock);
    const others = isPropagated
      ? [inputRequest.branch]
      : branches.filter((other) =>
          listed.has(stageKey({ branch: other, request, isPropagated: true, stage: 'request' })),
        );
    for (const other of others) {
      const type = isPropagated ? 'answer' : `propagate_${inputRequest.interface}`;
      const sent = history.send(name, outputBranchName(other), { type, clock, body: { tx: branchRequestTx(request) } });
      inFlight.set(isPropagated ? `answer ${request} ${branch}` : `${request} ${other}`, sent);
    }
    history.localEvent(name, others.length > 0 ? 'execute' : 'perform', clock);
    if (isApplied(request)) emitApply(name, request);
  }

  function emitRequest(name: string, request: number, clock: number): void {
    const { customer, interface: operation } = requests.get(request)!;
    const client = outputCustomerName(customer);
    const before = pendingRequests.get(client);
    if (before !== undefined) emitReply(client, before);
    pendingRequests.set(client, request);
    const sent = emitInvocation(client, request);
    history.receive(sent, name, { kind: 'receive', clock, body: { request, interface: operation } });
  }

  function emitReceipt(name: string, key: string, request: number, clock: number, line: number): void {
    const sent = inFlight.get(key);
    inFlight.delete(key);
    if (sent === undefined)
      return history.reportError(`${name} receives a message for event ${request} that no branch sent to it`, line);
    history.receive(sent, name, {
      kind: 'receive',
      clock,
      body: { request, interface: requests.get(request)!.interface },
    });
  }

  /** A deposit always succeeds. A withdrawal succeeded if it was propagated, or if there is no other branch. */
  function isApplied(request: number): boolean {
    const { change } = requests.get(request)!;
    return change > 0 || (change < 0 && (branches.length === 1 || propagated.has(request)));
  }
}

/** Identifies a stage regardless of its clock and line. */
function stageKey({ branch, request, isPropagated, stage }: Omit<Stage, 'clock' | 'line'>): string {
  return `${branch} ${request} ${isPropagated} ${stage}`;
}

/**
 * Returns, for each request, the senders of its acknowledgments in order. If there are more acknowledgments than
 * branches that executed the request, the first ones have no sender (undefined).
 */
function ackSendersByClock(stages: readonly Stage[]): Map<number, (number | undefined)[]> {
  const ackSenders = new Map<number, (number | undefined)[]>();
  const executed = stages.filter(({ isPropagated, stage }) => isPropagated && stage === 'execute');
  for (const { request, branch } of executed.toSorted((a, b) => a.clock - b.clock))
    ackSenders.getOrInsertComputed(request, () => []).push(branch);
  const byRequest = Map.groupBy(stages, ({ request }) => request);
  for (const [request, from] of ackSenders) {
    const all = byRequest.get(request)!;
    const ackCount = all.filter(({ isPropagated, stage }) => isPropagated && stage === 'response').length;
    from.unshift(...Array<undefined>(Math.max(0, ackCount - from.length)));
  }
  return ackSenders;
}
