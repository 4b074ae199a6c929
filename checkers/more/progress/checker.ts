import { UNMATCHED } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { RAW_BODY_FIELD } from '../../../src/history/raw-requests.js';
import { WHY_TIMEOUT } from '../../../src/history/recorded-why.js';
import { traitsOf } from '../../../src/history/traits.js';
import { type Checker, type Findings, livenessRules } from '../../base/checker.js';
import { createFindings, endSentence, type FindingsBuilder, step, withCause } from '../../base/findings.js';
import type { UnknownReason } from '../../base/verdict.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { explainUnsettled, explainWaitingOperation } from '../../diagnosis/stuck-transaction.js';
import { transactionNamedBy } from '../../engines/paxos/trace.js';
import { listIgnoredByMembers } from '../../evidence/availability/lost-requests.js';
import { LONG_SILENCE } from '../../evidence/availability/thresholds.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import {
  clientOperationsOf,
  ENDED_INFO,
  findFlood,
  findGivenFailure,
  PENDING,
} from '../../evidence/calls/operations.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { messageContractOf } from '../../evidence/events/message-contract.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import { checkAdapterErrors, checkSilentMembers, findAdapterErrorReplies } from './adapter-errors.js';
import { type Backlog, findBacklog } from './backlog.js';
import { checkRecovery } from './unrecovered.js';

/**
 * Checks bounded liveness. Nothing is required while a fault is active. An operation that overlaps no fault must get a
 * reply, and after all faults heal the system must settle and reply to the final reads. One pass, O(events).
 */
export const progress: Checker = {
  name: 'progress',
  readsAnyOperation: true,
  says: 'operations get replies, and the system settles after all faults heal',
  rules: livenessRules({
    unanswered: 'an operation that overlaps no fault gets a reply before its timeout',
    unsettled: 'after all faults heal, the system settles within the settle timeout',
    silent: "every node replies to the harness's final reads",
    unrecovered:
      'within limits.patience after the last fault, every node replies and every kind of operation works again',
  }),
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      everyNode: {
        description:
          'Whether every node must reply. If false, a node may ignore the requests that another one would serve. The default is true.',
        type: 'boolean',
      },
    },
  },
  needs: { operations: 'a client operation' },
  passesDespiteUnknownEffects: true,
  check,
};

/**
 * An operation ends as ok, as failed, with an unknown outcome (`ENDED_INFO`), or never (`PENDING`). One that timed out is a
 * violation only if nothing excuses it. The loop below tries these excuses in order:
 *
 * 1. It is a `raw` request to a user's system, and its step in the scenario says what should become of it.
 * 2. A fault overlapped it.
 * 3. Its client gave up before `limits.patience` had passed.
 * 4. The system may ignore requests, which gives a warning.
 * 5. The harness was overloaded or may have lost its broker, or a fault that the system does not tolerate came first.
 * 6. The nodes were working through a backlog, which leaves the rule unchecked.
 *
 * `questions` counts the harness's own requests.
 */
function check(history: History, { everyNode }: Record<string, unknown>): Findings {
  const { patience = 0, spec } = history.header;
  const mayIgnoreRequests = everyNode === false || traitsOf(spec).toleratesErrors;
  const findings = createFindings(history);
  const { unsettled, done } = runMilestonesOf(history);
  const { count, session, invoke, end, ending, isHarness, isGiven, isProbe } = clientOperationsOf(history);
  const counts = { operations: 0, answered: 0, disturbed: 0, questions: 0 };
  const adapterErrors = findAdapterErrorReplies(history);
  const untolerated = findUntoleratedFault(history);
  const isDisturbed = faultLookupOf(history);
  /** For each operation with an unknown outcome: the event at which its first reply was delivered. */
  const replyRows = new Map<number, number>();
  for (const { operation, delivered } of clientRepliesOf(history))
    if (delivered >= 0 && ending[operation] === ENDED_INFO)
      replyRows.set(operation, Math.min(delivered, replyRows.get(operation) ?? delivered));
  const isNodeEvent = (at: number, row: number) => at >= 0 && history.processes[history.process[row]].role === 'node';
  // In an aborted run, a timeout after the last event from any node may mean that the broker failed.
  const wasAborted = unsettled >= 0 && history.why(unsettled) !== '';
  const lastNodeEvent = wasAborted ? history.position.findLastIndex(isNodeEvent) : history.length;
  // In real time, a flood may keep the harness from passing a reply on.
  const isOverloaded = history.header.host !== 'sim' && findFlood(history) !== undefined;
  /** For each process that stopped responding: the event that records it. */
  const silent = new Map(Array.from(rowsOfKind(history, 'run', 'silent'), (row) => [history.process[row], row]));
  const notChecked = whyNotChecked(history, untolerated?.why, wasAborted);
  // The run stops at this event, whatever its clients are waiting for.
  const [unrecovered] = rowsOfKind(history, 'run', 'unrecovered');
  /** Maelstrom lets any operation time out, so for its systems these cause only a warning. */
  const timeouts: number[] = [];
  const backlog = findBacklog(history);
  function judgeUnanswered(i: number): void {
    if (backlog.explains(invoke[i], replyRows.get(i) ?? (done < 0 ? history.length - 1 : done)))
      leaveToBacklog(findings, 'unanswered', `an operation got no reply in time (event ${invoke[i]})`);
    else reportUnanswered(findings, i, replyRows.get(i));
  }
  for (let i = 0; i < count; i++) {
    if (isGiven(i) || isProbe(i)) continue;
    if (isHarness(i)) counts.questions++;
    else counts.operations++;
    if (isHarness(i)) continue;
    if (ending[i] === PENDING) {
      if (notChecked === undefined && unrecovered === undefined) judgeUnanswered(i);
    } else if (ending[i] === ENDED_INFO && silent.has(session[i]))
      reportSilentClient(findings, i, silent.get(session[i])!);
    else if (adapterErrors.has(i)) continue;
    // An indefinite error also counts as a reply.
    else if (ending[i] !== ENDED_INFO || replyRows.get(i)! <= end[i]) counts.answered++;
    else if (isLeftToStep(history, i)) continue;
    else if (isDisturbed(invoke[i], end[i])) counts.disturbed++;
    else if (history.time[end[i]] - history.time[invoke[i]] < patience) continue;
    else if (mayIgnoreRequests) timeouts.push(i);
    else if (!isOverloaded && end[i] < Math.min(lastNodeEvent, untolerated?.row ?? Infinity)) judgeUnanswered(i);
  }
  if (notChecked === undefined && everyNode !== false) checkIgnoredRequests(findings);
  if (timeouts.length > 0) warnOfTimeouts(findings, timeouts);
  if (notChecked === undefined && unrecovered !== undefined) reportUnrecoveredMembers(findings, unrecovered);
  else if (notChecked === undefined) {
    checkRecovery(findings, everyNode !== false);
    checkEndOfRun(findings, mayIgnoreRequests, backlog);
    checkAdapterErrors(findings, adapterErrors);
    if (everyNode !== false) checkSilentMembers(findings, adapterErrors);
  } else findings.unjudged(Object.keys(progress.rules), ...notChecked);
  return findings.done(counts);
}

/** A system of one's own need not answer a `raw` request, which may be invalid. The `expect` of its step says whether it should. */
function isLeftToStep(history: History, operation: number): boolean {
  const isRaw = RAW_BODY_FIELD in clientOperationsOf(history).args(operation);
  return isRaw && !traitsOf(history.header.spec).prescribesProtocol && isExpected(history, operation);
}

function leaveToBacklog({ unjudged }: FindingsBuilder, rule: string, what: string): void {
  const limit = rule === 'unsettled' ? 'limits.settle' : 'limits.timeout';
  const why = `${what}, but the nodes kept answering a long queue of requests. Lower the load, or raise ${limit}`;
  unjudged(rule, 'ambiguous', why, 'long-queue');
}

/** An adapter never sees a late reply, so only a long wait shows that its member is not just slow. */
function checkIgnoredRequests(findings: FindingsBuilder): void {
  const { history } = findings;
  const { invoke, end } = clientOperationsOf(history);
  const { patience = LONG_SILENCE } = history.header;
  for (const i of listIgnoredByMembers(history)) {
    if (history.time[end[i]] - history.time[invoke[i]] < patience || isExpected(history, i)) continue;
    if (operationClassesOf(history)[i].reply?.[UNMATCHED] !== true) reportUnanswered(findings, i);
    else
      findings.unjudged(
        'unanswered',
        'ambiguous',
        `a console printed no matching reply (event ${invoke[i]}). The member hangs, or the pattern is wrong`,
        'unstated-assumption',
      );
  }
}

function reportUnrecoveredMembers({ history, violation }: FindingsBuilder, row: number): void {
  violation(
    'unrecovered',
    endSentence(history.why(row)),
    step('the last fault begins', rowsOfKind(history, 'fault', 'begin').at(-1) ?? -1),
    step('every member is running and connected again, but the cluster serves no requests', row),
  );
}

function warnOfTimeouts({ history, warn }: FindingsBuilder, operations: readonly number[]): void {
  const { args, invoke } = clientOperationsOf(history);
  const { do: name, at } = args(operations[0]);
  const count = operations.length === 1 ? '1 operation' : `${operations.length} operations`;
  warn(`${count} timed out while no fault was active, first "${name}" at ${at} (event ${invoke[operations[0]]})`);
}

function whyNotChecked(
  history: History,
  untolerated: string | undefined,
  wasAborted: boolean,
): [UnknownReason, string] | undefined {
  const { done, unsettled } = runMilestonesOf(history);
  if (untolerated !== undefined) return ['precondition', untolerated];
  if (findGivenFailure(history) !== undefined) return ['precondition', 'a request of "given" failed'];
  if (wasAborted) return ['incomplete-history', `the run was aborted: ${history.why(unsettled)}`];
  return done === -1 ? ['incomplete-history', 'the history does not record the end of the run'] : undefined;
}

/**
 * Reports an operation left open by the client program rather than a node. `silent` is the event that detected this.
 */
function reportSilentClient({ history, violation }: FindingsBuilder, operation: number, silent: number): void {
  const { args, session, invoke } = clientOperationsOf(history);
  const client = formatIncarnation(history, session[operation]);
  const name = `"${args(operation).do ?? '?'}"`;
  violation(
    'unanswered',
    `client ${client} never reported the result of its ${name} operation, although it was not waiting for any node.`,
    step(`the harness assigns the ${name} operation to ${client}`, invoke[operation]),
    step(`${client} ${history.why(silent)}`, silent),
  );
}

/** `replyRow` is the delivery of a reply that arrived after the timeout, or -1. */
function reportUnanswered({ history, lazyViolation }: FindingsBuilder, operation: number, replyRow = -1): void {
  const { args, session, ...rows } = clientOperationsOf(history);
  const invoke = rows.invoke[operation];
  const end = rows.end[operation];
  const { do: name, at = 'the node' } = args(operation);
  const client = formatIncarnation(history, session[operation]);
  const what = `${client}'s "${name ?? '?'}" operation`;
  const why = end < 0 ? 'the run ended' : history.why(end) || 'no reason recorded';
  const waited = (row: number) => formatWait(history.time[row] - history.time[invoke]);
  const isScenarioTimeout = history.header.scenario !== null && why === WHY_TIMEOUT;
  const hint = isScenarioTimeout ? " The scenario's limits.timeout sets this timeout." : '';
  const ofMember = traitsOf(history.header.spec).hasAdapterErrors && end >= 0;
  const wait = ofMember ? ` in ${waited(end)}. If it may take longer, raise limits.patience` : '';
  lazyViolation('unanswered', () =>
    withCause(
      explainWaitingOperation(history, operation, end < 0 ? history.length : end),
      replyRow < 0
        ? `${at} never replied to ${what}${wait}.`
        : `${at} replied to ${what} after ${waited(replyRow)}, but the client had given up after ${waited(end)}.${hint}`,
      step(`${client} invokes the operation`, invoke),
      step(
        `${client} stops waiting (${why}), with no fault to explain the delay`,
        end < 0 ? runMilestonesOf(history).done : end,
      ),
      step(`${client} receives the reply (too late)`, replyRow),
    ),
  );
}

const FINAL_REQUEST_NAMES = new Map([
  ['dump', 'read of its balances'],
  ['outcome', "query for a transfer's outcome"],
]);

function checkEndOfRun(findings: FindingsBuilder, mayIgnoreRequests: boolean, backlog: Backlog): void {
  const { history, violation, unjudged, warn } = findings;
  const { healed, unsettled } = runMilestonesOf(history);
  const unknownType = unsettled < 0 ? undefined : findUnknownType(history, healed, unsettled);
  if (unknownType !== undefined)
    unjudged('unsettled', 'bad-evidence', `messages of the unknown type "${unknownType}" may be heartbeats`);
  else if (unsettled >= 0 && healed >= 0 && backlog.explains(healed, unsettled))
    leaveToBacklog(findings, 'unsettled', 'the system did not settle in time');
  else if (unsettled >= 0) {
    const { sender, message, last, times } = mostRepeatedMessage(history, healed, unsettled);
    violation(
      'unsettled',
      ...withCause(
        explainUnsettled(history, last, unsettled),
        `the system did not settle in time after all faults healed.${last < 0 ? '' : ` ${sender} sent ${message} ${times} times.`}`,
        step('all faults heal', healed),
        step(`${sender} sends ${message} again`, last),
        step('the settle timeout expires', unsettled),
      ),
    );
  }
  const { unanswered } = finalReadsOf(history);
  if (unsettled >= 0 && unanswered.length > 0)
    return unjudged(
      'silent',
      'incomplete-history',
      `${unanswered[0].node} may still have been busy during the final reads`,
    );
  for (const { row, node, requestType, why } of unanswered) {
    const what = FINAL_REQUEST_NAMES.get(requestType) ?? `"${requestType}" request`;
    if (mayIgnoreRequests) warn(`${node} did not reply to the final ${what}`);
    else if (backlog.explainsTimeout(row))
      leaveToBacklog(findings, 'silent', `${node} did not reply to the final ${what}`);
    else
      violation(
        'silent',
        `${node} did not reply to the final ${what}.`,
        step(`the harness's request to ${node} fails: ${why}`, row),
      );
  }
}

/** Returns a type that the spec does not define, if a node sent one between two events and `protocol` reports it. */
function findUnknownType(history: History, from: number, to: number): string | undefined {
  const { spec, checks } = history.header;
  if (!checks.some(({ name }) => name === 'protocol')) return undefined;
  const { messages } = messageContractOf(spec);
  const sent = rowsOfKind(history, 'relay', 'send').filter(
    (row) => row > from && row < to && history.processes[history.process[row]].role === 'node',
  );
  return Array.from(sent, (row) => history.types[history.type[row]]).find((type) => !messages.has(type));
}

/**
 * Finds the message repeated most often between two events. Its sender is probably retrying while it waits for
 * something.
 */
function mostRepeatedMessage(history: History, from: number, to: number) {
  const sent = new Map<string, number>();
  let top = { sender: '', message: '', last: -1, times: 1 };
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    const type = history.types[history.type[row]];
    if (row < from || row > to || history.header.spec.background.includes(type)) continue;
    const tx = history.tx[row] < 0 ? transactionNamedBy(history, row) : history.txName(history.tx[row]);
    const about = tx === undefined ? '' : ` for ${tx}`;
    const receiver = history.participants[history.to[row]];
    const sender = formatIncarnation(history, history.process[row]);
    const message = `${type}${about} to ${receiver}`;
    const key = `${sender} ${message}`;
    const times = (sent.get(key) ?? 0) + 1;
    sent.set(key, times);
    if (times > top.times) top = { sender, message, last: row, times };
  }
  return top;
}
