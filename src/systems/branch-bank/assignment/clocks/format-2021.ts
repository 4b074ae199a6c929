import { JOINT_ACCOUNT } from '../../config.js';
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
import { type BranchInputRequest, branchRequestTx } from './interleave.js';

/** One stage of a request at one branch: its own branch hears, does and answers it; others hear it from there. */
interface Stage {
  branch: number;
  request: number;
  isPropagated: boolean;
  stage: 'request' | 'execute' | 'response';
  clock: number;
  line: number;
}

const NAME = /^(query|deposit|withdraw)_(?:(prop[ao]gate|broadcast)_)?(request|execute|response)$/;

/** Whether these are entries of the form of 2021: events by process, and by event, with the stage in their names. */
export function is2021Format(values: readonly TolerantValue[]): boolean {
  return values.some((value) => lookupValue(value, 'pid', 'eventid') !== undefined);
}

/**
 * An output of clocks in the form of 2021 as a history. It does not say who sent what to whom, and need not: a request
 * goes from the branch that executes it to all others, and each answers. Which answer a `propagate_response` is of is not
 * told either; the k-th to come is taken for that of the k-th smallest clock, which succeeds if anything does.
 */
export function historyFrom2021Format(input: BankFile, inputName: string, values: readonly TolerantValue[]): string[] {
  const requests = indexInputRequests(input, inputName);
  const branches = input.branches.map(({ id }) => id);
  const history = createBranchHistoryBuilder({
    branches,
    customers: input.customers.map(({ id }) => id),
    initialBalance: input.branches[0]!.balance,
    checks: checksForClockOutput(requests),
    specOverrides: ({ messages, events }) => ({
      messages: { ...messages, answer: { says: 'has done it, too', from: 'node', to: 'node', body: {} } },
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

/** `execute` bears the clock of the messages that it causes; `perform` causes none. */
const EXTRA_EVENT_KINDS = ['execute', 'perform', 'response'];

function readStages(
  values: readonly TolerantValue[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  branches: ReadonlySet<number>,
  { unreadableEvent: unread }: BranchHistoryBuilder,
): Stage[] {
  return values.flatMap((value) => {
    const branch = lookupNumber(value, 'pid');
    if (branch === undefined) return [];
    if (!branches.has(branch)) {
      unread(`the output tells of process ${branch}, who is no branch`, value.line);
      return [];
    }
    return (lookupList(value, 'data') ?? []).flatMap((entry) => {
      const [request, clock] = [lookupNumber(entry, 'id'), lookupNumber(entry, 'clock')];
      const name = NAME.exec(lookupText(entry, 'name')?.toLowerCase() ?? '');
      const inputRequest = requests.get(request ?? Number.NaN);
      if (
        name === null ||
        clock === undefined ||
        !Number.isSafeInteger(clock) ||
        clock < 0 ||
        inputRequest === undefined
      ) {
        const what =
          name === null
            ? 'a name such as deposit_execute'
            : inputRequest === undefined
              ? 'the id of an event of the input'
              : 'a clock that is a whole number';
        unread(`an event of ${outputBranchName(branch)} lacks ${what}`, entry.line);
        return [];
      }
      const [, interface_, propagated, stage] = name;
      const belongsToOrigin = stage === 'response' || propagated === undefined;
      if (belongsToOrigin && branch !== inputRequest.branch) {
        const what = `${outputBranchName(branch)} lists ${name[0]} of event ${request}`;
        unread(
          `${what}, which belongs to ${outputBranchName(inputRequest.branch)}: that one was asked, and is answered`,
          entry.line,
        );
        return [];
      }
      if (interface_ !== inputRequest.interface)
        unread(
          `${outputBranchName(branch)} lists event ${request} as a ${interface_}; the input says ${inputRequest.interface}`,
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

/** At its own branch a request is heard, done, passed on, confirmed by all others, and answered, each once and in this order. */
function checkStages(
  stages: readonly Stage[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  others: number,
  { formatError: misprint }: BranchHistoryBuilder,
): void {
  const byRequest = stagesByRequest(stages);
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
    for (const [what, count, matches] of expected) {
      const found = atOrigin.filter(matches);
      if (found.length !== count) {
        misprint(
          `${outputBranchName(branch)} lists ${what} of event ${request} ${found.length} times: expected ${count}`,
          found[0]?.line,
        );
      }
      const positions = found.map((entry) => atOrigin.indexOf(entry));
      if (positions.some((position) => position < last))
        misprint(`${outputBranchName(branch)} lists ${what} of event ${request} too early`, found[0]!.line);
      last = Math.max(last, ...positions);
    }
  }
}

/** The lists by event hold what the lists by process hold. */
function checkListsByEvent(
  values: readonly TolerantValue[],
  stages: readonly Stage[],
  { formatError: misprint }: BranchHistoryBuilder,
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
  for (const [what, difference] of differences) {
    if (difference > 0) misprint(`the lists by event lack one of ${what}`);
    if (difference < 0) misprint(`the lists by event have one that no process lists, ${what}`);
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
  /** What is on its way: by request and branch that it goes to; answers by request and branch that they come from. */
  const inFlight = new Map<string, BranchMessageRef>();
  const ackSenders = ackSendersByClock(stages);
  const writeIds = new Map<number, [by: number, seq: number]>();
  const lastSeqs = new Map<number, number>();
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
      history.formatError(
        `the lists cannot have happened in their order: ${outputBranchName(stage.branch)} hears of event ${stage.request} before it can have been sent`,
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
    const { customer, branch, interface: what, change } = requests.get(request)!;
    const client = outputCustomerName(customer);
    const before = pendingRequests.get(client);
    if (before !== undefined) emitReply(client, before);
    pendingRequests.set(client, request);
    history.invoke(client, {
      do: what,
      at: outputBranchName(branch),
      ...(change !== 0 && { amount: Math.abs(change), change, tx: branchRequestTx(request) }),
    });
    const sent = history.send(client, outputBranchName(branch), { type: what, body: { tx: branchRequestTx(request) } });
    history.receive(sent, name, { kind: 'receive', clock, body: { request, interface: what } });
  }

  function emitReceipt(name: string, key: string, request: number, clock: number, line: number): void {
    const sent = inFlight.get(key);
    inFlight.delete(key);
    if (sent === undefined)
      return history.formatError(`${name} hears of event ${request}, which nobody has sent it`, line);
    history.receive(sent, name, {
      kind: 'receive',
      clock,
      body: { request, interface: requests.get(request)!.interface },
    });
  }

  function emitApply(name: string, request: number): void {
    const { branch, change } = requests.get(request)!;
    if (!writeIds.has(request)) {
      lastSeqs.set(branch, (lastSeqs.get(branch) ?? 0) + 1);
      writeIds.set(request, [branch, lastSeqs.get(branch)!]);
    }
    const [by, seq] = writeIds.get(request)!;
    history.apply(name, {
      by: outputBranchName(by),
      seq,
      tx: branchRequestTx(request),
      account: JOINT_ACCOUNT,
      change,
    });
  }

  /** A deposit always succeeds; a withdrawal has if it was passed on. */
  function isApplied(request: number): boolean {
    const { change } = requests.get(request)!;
    return change > 0 || (change < 0 && (branches.length === 1 || propagated.has(request)));
  }

  function emitReply(customer: string, request: number): void {
    const { change } = requests.get(request)!;
    const result = change === 0 ? 'read' : isApplied(request) ? 'applied' : 'refused';
    history.complete(customer, { result, ...(change !== 0 && { tx: branchRequestTx(request) }) });
  }
}

function stagesByRequest(stages: readonly Stage[]): Map<number, Stage[]> {
  const byRequest = new Map<number, Stage[]>();
  for (const stage of stages) {
    if (!byRequest.has(stage.request)) byRequest.set(stage.request, []);
    byRequest.get(stage.request)!.push(stage);
  }
  return byRequest;
}

/** A stage apart from its clock and line, as a key. */
function stageKey({ branch, request, isPropagated, stage }: Omit<Stage, 'clock' | 'line'>): string {
  return `${branch} ${request} ${isPropagated} ${stage}`;
}

/**
 * By request: from which branch each answer comes, in their order. Where there are more answers than branches that can have
 * given them, the first ones come from nowhere (undefined).
 */
function ackSendersByClock(stages: readonly Stage[]): Map<number, (number | undefined)[]> {
  const ackSenders = new Map<number, (number | undefined)[]>();
  const executed = stages.filter(({ isPropagated, stage }) => isPropagated && stage === 'execute');
  for (const { request, branch } of executed.toSorted((a, b) => a.clock - b.clock)) {
    if (!ackSenders.has(request)) ackSenders.set(request, []);
    ackSenders.get(request)!.push(branch);
  }
  const byRequest = stagesByRequest(stages);
  for (const [request, from] of ackSenders) {
    const all = byRequest.get(request)!;
    const ackCount = all.filter(({ isPropagated, stage }) => isPropagated && stage === 'response').length;
    from.unshift(...Array<undefined>(Math.max(0, ackCount - from.length)));
  }
  return ackSenders;
}
