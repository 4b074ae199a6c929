/**
 * A run may end with signs of a problem that no checker has looked at: final reads that differ, a replica that returns only errors,
 * or a failed assertion in a member's output. None of them violates a rule, but a pass would be misleading. So each becomes an
 * obligation. An `open` one that is required leaves the run undecided, and a `note` or an `excused` one only appears in the report.
 *
 * The final state is not examined after a fault that the system does not tolerate. `isSelection` means that the user asked about
 * some checks alone, and not about the scenario.
 */

import { ERROR_CODES, isFinalAnswerCode, isUnavailableCode } from '../../../src/history/error-codes.js';
import { findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { readPendingWork } from '../../../src/history/pending-work.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import type { Checker } from '../../base/checker.js';
import { truncateMessage } from '../../base/findings.js';
import { formatTimes } from '../../base/format-times.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { isSentElsewhere } from '../../evidence/availability/node-answers.js';
import { MIN_RECOVERY_ATTEMPTS } from '../../evidence/availability/thresholds.js';
import { lastErrorsOf } from '../../evidence/calls/last-errors.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { faultImpactOf, faultInstancesOf } from '../../evidence/faults/fault-impact.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { addressedNodeOf } from '../../evidence/members/asked-members.js';
import {
  quotePrintedAssertions,
  quotePrintedException,
  warnMemberOutputGaps,
} from '../../evidence/members/member-output.js';
import { finalDisagreementsOf } from '../../evidence/replicas/final-disagreements.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import { findMisspelledInvariants } from '../../evidence/replicas/invariant-events.js';
import { formatReported } from '../../evidence/replicas/reported-values.js';
import { warnSilentReplicas } from '../../more/invariants/convergence.js';
import { findMalformedMemberEvent, warnUnusedMemberEvents } from '../member-evidence.js';
import { type CheckResult, operationSourceOf, type RunFacts, systemSourceOf } from './run-facts.js';

/** A check must read what the system has returned and reported. That is required if it shows a problem. */
export function listEvidenceObligations(facts: RunFacts): Obligation[] {
  const { history, checks, isSelection } = facts;
  const source = systemSourceOf(history);
  const ofEvents = (what: string) => obligate('reported-events', what, source);
  const isFinalStateDue = history.header.host !== 'import' && findUntoleratedFault(history) === undefined;
  const checkers = checks.map(({ by }) => by);
  return [
    ...(isFinalStateDue
      ? [
          ...requireFinishedWork(history),
          ...requireReadResults(facts),
          ...requireAvailableData(history),
          ...requireEveryReplica(facts),
        ]
      : []),
    ...excuseDisagreement(history),
    ...(checks.some(({ verdict }) => verdict === 'fail') ? [] : requireCleanOutput(facts)),
    ...(isFinalStateDue ? warnSilentReplicas(history) : []).map(({ text, group }) =>
      ofEvents('every replica keeps reporting').note(text, { group }),
    ),
    ...warnMemberOutputGaps(history).map(({ text, group }) =>
      ofEvents('the patterns, event files and exports are used').note(text, { group, cause: 'chance' }),
    ),
    ...warnUnusedMemberEvents(history, checkers).map((text) =>
      ofEvents("a check reads the members' events").note(text),
    ),
    ...[(isSelection ? undefined : findMalformedMemberEvent(history)) ?? []].flat().map((text) =>
      ofEvents("the members' events match their schemas").open(`${text}. Correct the event, or its "fields"`, {
        group: "a member's event did not match its schema",
        cause: 'defect',
      }),
    ),
    ...findMisspelledInvariants(history).map(({ text, isFalse }) =>
      ofEvents('a check reads the reported invariants').open(text, {
        required: isFalse && !isSelection,
        cause: 'defect',
      }),
    ),
  ];
}

function requireFinishedWork(history: History): Obligation[] {
  const pending = readPendingWork(history);
  if (pending === undefined) return [];
  const { what, due, others, isPremature } = pending;
  const obligation = obligate('final-state', 'the members finish their work', systemSourceOf(history));
  const work = `${what}${others > 0 ? ` (and ${others} more)` : ''}`;
  const dueAt = `${(Number(due) / 1e9).toFixed(1)} s`;
  if (!isPremature) {
    const group = 'work was unfinished when limits.patience ended';
    return [
      obligation.note(`${group}: ${work}${due === undefined ? '' : `. It was due again at ${dueAt}`}`, { group }),
    ];
  }
  const advice = 'Raise limits.patience, or let the consumer retry sooner';
  const why = `the system did not settle: ${work}. Its redelivery is due at ${dueAt}, after the patience ends. ${advice}`;
  const group = `a redelivery was due after the patience had ended. ${advice}`;
  // Otherwise a search would pass on its other runs, without ever testing a redelivery.
  return [obligation.open(why, { group, cause: 'defect', isRootCause: true })];
}

function requireCleanOutput({ history, checks, isSelection }: RunFacts): Obligation[] {
  const obligation = obligate(
    'reported-events',
    'no assertion of a member fails',
    systemSourceOf(history),
    !isSelection,
  );
  const printed = quotePrintedAssertions(history).map(({ text, group }) =>
    obligation.open(text, { group, cause: 'defect' }),
  );
  const exception = checks.every(({ verdict }) => verdict === 'pass') ? quotePrintedException(history) : undefined;
  if (printed.length > 0 || exception === undefined) return printed;
  // Programs exit with any code on their stop signal, so only the output shows that a shutdown went wrong.
  const wasStopped = faultInstancesOf(history).some(({ kind }) => findFaultKind(kind)?.stopsGracefully);
  const { text, group } = exception;
  return wasStopped || /assert/i.test(text) ? [obligation.note(text, { group, cause: 'defect' })] : [];
}

function excuseDisagreement(history: History): Obligation[] {
  const untolerated = findUntoleratedFault(history);
  const [differing] = untolerated === undefined ? [] : finalDisagreementsOf(history).disagreements;
  if (differing === undefined) return [];
  const group = `the final reads differ, but ${untolerated!.why}`;
  const why = `${group} (event ${untolerated!.row}). If it must, say so under "tolerates"`;
  return [
    obligate('final-reads', 'the final reads agree', systemSourceOf(history, 'finalRead')).excused(why, { group }),
  ];
}

function requireReadResults({ history, checks, isSelection }: RunFacts): Obligation[] {
  const { uninterpreted, disagreements } = finalDisagreementsOf(history);
  if (uninterpreted === 0) return [];
  const obligation = obligate('final-reads', 'a check reads the final reads', systemSourceOf(history, 'finalRead'));
  // The weaker levels of a model allow a replica to be behind, so they cannot accept that final reads differ.
  const isOwn = ({ by, checker }: CheckResult) =>
    by?.isCustom || (by?.usesModel && (checker === 'linearizability' || disagreements.length === 0));
  const own = checks.filter(isOwn).map(({ by }) => by!);
  const isQuiet = isSelection || checks.some(({ verdict }) => verdict !== 'pass');
  if (disagreements.length === 0) {
    // Running a checker again would be too costly for a note.
    const mayRead = ({ findReadRows }: Checker) => findReadRows === undefined || findReadRows(history).size > 0;
    if (checks.some(({ checker }) => checker === 'replica-agreement') || own.some(mayRead)) return [obligation.met()];
    const why = 'no check read the results of "finalRead". An "eventually" rule can';
    const isInherited = isOpenBank(history.header) && history.header.spec.definedAt?.finalRead === undefined;
    return [obligation.note(why, { cause: 'chance', isQuiet: isQuiet || isInherited })];
  }
  const read = new Set(
    own.flatMap((checker) => [...(checker.findReadRows?.(history) ?? watchReads(history, checker))]),
  );
  const unread = disagreements.find(({ reads }) => !reads.every(({ row }) => read.has(row)));
  if (unread === undefined) {
    const group = 'the final reads differ';
    return [{ ...obligation.met(), why: `your checks accept that ${disagreements[0].text}`, group, isQuiet }];
  }
  const group = 'the final reads never agreed';
  const advice = unread.isLasting
    ? 'If they must agree, list replica-agreement under "checks". Otherwise read them in a rule or a checker of your own'
    : 'They were still changing, so allow more time with limits.settle';
  return [
    obligation.open(`${group}: ${unread.text}. ${advice}`, { group, cause: unread.isLasting ? 'defect' : undefined }),
  ];
}

/** Checks compare the final reads that succeeded. A node that accepts updates has no reason to lack the whole state. */
function requireEveryReplica({ history, isSelection, author }: RunFacts): Obligation[] {
  const { invoke, ending, end, args, result, isHarness } = clientOperationsOf(history);
  const { custom, spec } = history.header;
  if ((custom === undefined && traitsOf(spec).hasStandardFinalRead) || isSelection) return [];
  const reads = finalReadsOf(history).operations.filter((i) =>
    Object.keys(args(i)).every((key) => key === 'do' || key === 'at'),
  );
  const hasFailed = (i: number) => ending[i] !== ENDED_OK || (result(i).ok === false && Boolean(result(i).error));
  const [unserved] = [...Map.groupBy(reads, (i) => args(i).do)].find(([, own]) => own.every(hasFailed)) ?? [];
  const source = systemSourceOf(history, 'finalRead');
  // If all fail, the final state has no read at all, which is another obligation.
  if (unserved !== undefined && spec.definedAt?.finalRead && reads.some((i) => ending[i] === ENDED_OK)) {
    const why = `the final "${unserved}" failed at every node. If it need not work, remove it from "finalRead"`;
    return [obligate('final-state', `the final "${unserved}" succeeds`, source).open(why)];
  }
  const accepting = new Map<unknown, boolean>();
  const acceptsUpdates = (node: unknown) =>
    accepting.getOrInsertComputed(
      node,
      () =>
        ending.findLast(
          (_, i) => addressedNodeOf(history, invoke[i]) === node && !isHarness(i) && isUpdateIn(spec, args(i)),
        ) === ENDED_OK,
    );
  const failed = [...reads, ...listReplicatedKeyReads(history)].filter((i) => {
    const code = ending[i] === ENDED_OK ? undefined : lastErrorsOf(history).get(i)?.code;
    // A bank's journal is optional evidence.
    if (isOpenBank(history.header) && args(i).do === 'journal') return false;
    if (code === undefined || code === ERROR_CODES.notSupported.code || isSentElsewhere(history, i)) return false;
    return acceptsUpdates(args(i).at);
  });
  // A node that is unavailable may still be recovering.
  const mayRecover = (i: number) => isUnavailableCode(lastErrorsOf(history).get(i)!.code);
  const missing = failed.find((i) => !mayRecover(i)) ?? failed.at(0);
  const obligation = obligate('final-state', 'every replica returns its state', source);
  if (missing === undefined) return finalReadsOf(history).operations.length === 0 ? [] : [obligation.met()];
  const group = `the final "${args(missing).do}" failed at ${args(missing).at}, which accepts updates`;
  const why = `${group}: ${truncateMessage(history.why(end[missing]))}. Return an empty result if there is nothing, or error 10 if the node keeps no state`;
  return [
    obligation.open(
      why,
      mayRecover(missing)
        ? { group, cause: 'timing', required: author === 'user', isRequiredOnce: author === 'search' }
        : { group, cause: 'defect' },
    ),
  ];
}

/** Returns each node's last final read of each key that another node has served, if every node should have every key. */
function listReplicatedKeyReads(history: History): number[] {
  const { spec } = history.header;
  if (spec.members?.shards !== undefined || !spec.checks.some((name) => name === 'set' || name === 'counter'))
    return [];
  const { ending, args } = clientOperationsOf(history);
  const keyed = finalReadsOf(history).operations.filter((i) => 'key' in args(i));
  return [...Map.groupBy(keyed, (i) => canonicalJson(args(i).key)).values()].flatMap((reads) =>
    reads.some((i) => ending[i] === ENDED_OK) ? [...new Map(reads.map((i) => [args(i).at, i])).values()] : [],
  );
}

/** A checker does not declare what it reads, so it runs once more, and its reads are observed. */
function watchReads(history: History, checker: Checker): Set<number> {
  const rows = new Set<number>();
  const observe =
    <Body>(read: (row: number) => Body) =>
    (row: number) => {
      rows.add(row);
      return read(row);
    };
  const { body, bodyText, bodyBytes } = history;
  const view = { ...history, body: observe(body), bodyText: observe(bodyText), bodyBytes: observe(bodyBytes) };
  checker.check({ ...view, readings: new Map() }, {});
  return rows;
}

/**
 * Finds a key or an account that got only errors after the last fault, from a node that meanwhile served others. If that
 * includes all its final reads, its state is unknown.
 */
function requireAvailableData(history: History): Obligation[] {
  const { invoke, end, ending, at, args, isHarness } = clientOperationsOf(history);
  if (ending.every((one) => one === ENDED_OK)) return [];
  const { lastEnd } = faultImpactOf(history);
  const errors = lastErrorsOf(history);
  if (errors.size < MIN_RECOVERY_ATTEMPTS) return [];
  const isServed = (i: number) => ending[i] === ENDED_OK || isFinalAnswerCode(errors.get(i)?.code);
  const subjectOf = (i: number) => {
    const field = ['account', 'key'].find((name) => args(i)[name] !== undefined);
    return field === undefined ? '' : `${field} ${formatReported(args(i)[field])}`;
  };
  const calm = [...invoke.keys()].filter((i) => invoke[i] > lastEnd && end[i] >= 0);
  const lastServed = new Map(calm.filter(isServed).map((i) => [`${at[i]} ${args(i).do}`, i]));
  const found = new Map<boolean, Obligation>();
  for (const [subject, operations] of Map.groupBy(calm, subjectOf)) {
    // Take the failures since the last success. One counts only if its node later served the same kind of operation.
    const failed = operations.slice(operations.findLastIndex(isServed) + 1);
    const refused = failed.filter(
      (i) => errors.has(i) && !isSentElsewhere(history, i) && lastServed.get(`${at[i]} ${args(i).do}`)! > i,
    );
    if (subject === '' || refused.length < MIN_RECOVERY_ATTEMPTS) continue;
    const { code, text } = errors.get(refused.at(-1)!)!;
    const error = text === undefined ? `error ${code}` : `"${truncateMessage(String(text))}" (error ${code})`;
    const required = failed.some(isHarness) && !operations.some((i) => isHarness(i) && isServed(i));
    const obligation = obligate(
      'final-reads',
      'every key and account is available',
      operationSourceOf(history),
      required,
    );
    const why = `${subject} stayed unavailable without a fault: it failed ${formatTimes(failed.length)} from event ${invoke[failed[0]]} on, last with ${error}, while others were served`;
    found.getOrInsertComputed(required, () =>
      obligation.open(why, { group: 'a key or an account stayed unavailable without a fault' }),
    );
  }
  return [...found.values()];
}
