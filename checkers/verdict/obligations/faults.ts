/**
 * A run says nothing about a fault that did not happen. A fault fires when its trigger occurs, and hits if it then touches
 * something. A delay that begins at 2 s has fired, but it has hit only if it delayed a message. For the user's own faults:
 *
 *     it never fired                                              the run is undecided
 *     it hit nothing, and could not have (it is futile)           the run is undecided
 *     it is an operator's step, and had no effect                 the run is undecided
 *     it hit nothing otherwise                                    a note, but in a simulation some entry of `faults` must hit
 *
 * `optional: true` waives these. A generated scenario was not written for this program, so its faults need not fire. The exception
 * is a kept one, which is a failure that was saved as a regression test.
 */

import { INVARIANT_KINDS } from '../../../src/history/event.js';
import type { FaultTarget } from '../../../src/history/fault-kind-row.js';
import { findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { MEMBER_MESSAGE_KINDS } from '../../../src/history/member-messages.js';
import { readOperatorStep } from '../../../src/history/operator-steps.js';
import { isCrashExit, readExitStatus } from '../../../src/history/recorded-why.js';
import { UNKNOWN_DIGEST } from '../../../src/history/revision.js';
import { traitsOf } from '../../../src/history/traits.js';
import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import { noteOccurrence, type Obligation, obligate } from '../../base/obligation.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import {
  faultImpactOf,
  faultInstancesOf,
  listTriggerEvents,
  type ScenarioFault,
  scenarioFaultsOf,
} from '../../evidence/faults/fault-impact.js';
import { hasMessageBetweenNodes } from '../../evidence/faults/fault-touch.js';
import {
  adviseOnUnfiredFaults,
  explainFutileFault,
  explainUnmatchedRequest,
} from '../../evidence/faults/futile-faults.js';
import { warnAboutUnreplacedLeaders } from '../../evidence/faults/leader-changes.js';
import { hasOccurred } from '../../evidence/faults/observed-conditions.js';
import { describeExitCause } from '../../more/protocol/exit-summary.js';
import { type RunFacts, scenarioFieldsOf, systemSourceOf } from './run-facts.js';

/** Each fault that the user wrote must fire and suit the system, an operator's must succeed, and one of `faults` must have an effect. */
export function listFaultObligations(facts: RunFacts): Obligation[] {
  const { history } = facts;
  const faults = listPlannedFaults(facts);
  const note = (what: string, why: string, group?: string) =>
    obligate('fault-effect', what, 'faults').note(why, { group });
  const unfired = faults.filter(({ hasFired }) => !hasFired);
  const unmatched = unfired.flatMap(
    ({ entry, isRequired }) => (isRequired && explainUnmatchedRequest(history, Object(entry.when))) || [],
  );
  const hints = [...warnMisspelledTriggers(history, faults), ...unmatched];
  return [
    ...requireFiring(history, faults),
    ...hints.map((text) => note('the triggers name what occurs', text)),
    ...requireHits(history, faults),
    ...requireKeptHits(facts, faults),
    ...requireSomeEffect(facts, faults),
    ...noteUndrawnFaults(facts),
    ...requireActions(facts, faults),
    ...warnProxyMisses(history).map((text) => note('the faults on proxies affect connections', text)),
    ...warnAboutUnreplacedLeaders(history).map(({ text, group }) =>
      note('an isolated leader is replaced', text, group),
    ),
    ...requireCleanExits(facts),
    ...noteSupervisedExits(history),
    ...noteOverdueStops(history),
  ];
}

type FaultResult = ReturnType<typeof listFaultResults>[number];
type RequestedFault = FaultResult & { isRequired: boolean };

function listPlannedFaults({ history, author, isSelection }: RunFacts): RequestedFault[] {
  const faults = listFaultResults(history);
  const isAsked = !isSelection && (author === 'user' || isEditedWithoutDigest(history, faults));
  return faults.map((fault) => ({ ...fault, isRequired: isAsked && fault.entry.optional !== true }));
}

/** An older shrunk file has no digest that would show an edit. But the shrinker never misspells a trigger. */
function isEditedWithoutDigest(history: History, faults: readonly FaultResult[]): boolean {
  return scenarioFieldsOf(history).digest === UNKNOWN_DIGEST && warnMisspelledTriggers(history, faults).length > 0;
}

/** A kept file tests its failure only while its faults hit what they hit then. After an edit, the idle ones must fire. */
function requireKeptHits({ history, isSelection }: RunFacts, faults: readonly FaultResult[]): Obligation[] {
  const { kept, digest } = scenarioFieldsOf(history);
  if (kept === undefined || isSelection) return [];
  const idle = new Set([Object(kept).idle].flat());
  return faults.flatMap(({ label, source, entry, hasFired, hasHit }, i) => {
    const wasIdle = idle.has(i + 1);
    if (wasIdle && (digest === undefined || entry.optional === true)) return [];
    const obligation = obligate('fault-effect', `${label} still hits`, source);
    const why = `${label} hit nothing, so this file no longer tests its failure. Update it or delete it`;
    return hasHit || (wasIdle && hasFired) ? obligation.met() : obligation.open(why, { cause: 'chance' });
  });
}

const listFaultResults = oncePerHistory((history: History) => {
  const planned = scenarioFaultsOf(history);
  const results = Map.groupBy(faultImpactOf(history).faults, ({ fault }) => fault);
  const eventsByFault = (k: string) => Map.groupBy(rowsOfKind(history, 'fault', k), (row) => history.seq[row]);
  const begins = eventsByFault('begin');
  const misses = eventsByFault('missed');
  const byKind = Map.groupBy(planned, ({ kind }) => kind);
  return planned.map(({ kind: plannedKind, entry, step }, i) => {
    const kinds = results.get(i + 1)!;
    const [{ kind, fired }] = kinds;
    const hasHit = kinds.some(({ touched }) => touched > 0);
    const begin = hasHit ? undefined : begins.get(i + 1)?.[0];
    const details = { hasTwin: byKind.get(plannedKind)!.length > 1, lacksRole: fired === 0 && misses.has(i + 1) };
    return {
      label: `${step === undefined ? `fault ${i + 1}` : `step ${step}`} (${plannedKind})`,
      name: hasHit ? '' : formatFault(planned[i], i + 1, details),
      source: step === undefined ? `faults[${i}]` : `steps[${step - 1}]`,
      target: begin !== undefined && isOnProxy(history, begin) ? 'proxy' : findFaultKind(kind)?.target,
      hasFired: fired > 0,
      begin,
      kind,
      entry,
      step,
      hasHit,
    };
  });
});

/** Returns the faults that never fired and those that affected no message, each as `fault 2 (delay)`. */
export function findIneffectiveFaults(history: History): { never: string[]; idle: string[] } {
  const faults = listFaultResults(history).filter(({ hasHit }) => !hasHit);
  return {
    never: faults.flatMap(({ name, hasFired }) => (hasFired ? [] : name)),
    idle: faults.flatMap(({ name, hasFired, target }) => (hasFired && target === 'message' ? name : [])),
  };
}

const WAIVER = 'or add "optional: true" to it';

function requireFiring(history: History, faults: readonly RequestedFault[]): Obligation[] {
  const unfired = Map.groupBy(
    faults.filter(({ hasFired }) => !hasFired),
    ({ isRequired }) => isRequired,
  );
  const advice = unfired.has(true) ? `. ${adviseOnUnfiredFaults(history, unfired.get(true)!)}, ${WAIVER}` : '';
  return faults.map(({ label, name, source, hasFired, isRequired }) => {
    const obligation = obligate('fault', `${label} fires`, source, isRequired);
    if (hasFired) return obligation.met();
    const why = `${nameFaults(unfired.get(isRequired)!)} never fired${isRequired ? advice : ''}`;
    return obligation.open(why, { group: `${name} never fired`, cause: 'chance' });
  });
}

/** The outcome of a fault that touched nothing. A proxy's faults are reported by their options instead. */
const MISSES: Readonly<Partial<Record<FaultTarget, string>>> = {
  message: 'did not affect any message',
  disk: 'did not affect any write or sync',
  process: 'hit only gateway nodes or adapters, and not the system behind them',
};

function describeFutility(history: History, { kind, entry, begin, isRequired }: RequestedFault): string | undefined {
  if (!isRequired || begin === undefined) return undefined;
  return explainFutileFault(history, kind, entry, Object(history.body(begin).options));
}

function describeMiss(history: History, fault: RequestedFault): string | undefined {
  const { kind, target } = fault;
  if (target === undefined || target === 'proxy') return undefined;
  return (
    describeFutility(history, fault) ??
    (traitsOf(history.header.spec).recordsFaultMisses ? findFaultKind(kind)?.memberMiss : undefined) ??
    MISSES[target]
  );
}

function requireHits(history: History, faults: readonly RequestedFault[]): Obligation[] {
  const fired = faults.filter(({ hasFired }) => hasFired);
  const missed = Map.groupBy(
    fired.filter(({ hasHit }) => !hasHit),
    (fault) => describeMiss(history, fault),
  );
  return fired.map((fault) => {
    const { label, name, source, hasHit, target } = fault;
    const isFutile = describeFutility(history, fault) !== undefined;
    const isRequired = isFutile || (fault.isRequired && target === 'operator');
    const obligation = obligate('fault-effect', `${label} has an effect`, source, isRequired);
    if (hasHit) return obligation.met();
    const miss = describeMiss(history, fault);
    if (miss === undefined) return obligation.note(`${name} had no effect`, { isQuiet: true });
    const advice = isRequired
      ? `${isFutile || findFaultKind(fault.kind)?.stopsGracefully ? '' : ". See the adapter's log"}, ${WAIVER}`
      : '';
    const why = `${nameFaults(missed.get(miss)!)} ${miss}${advice}`;
    return obligation.open(why, { group: `${name} ${miss}`, cause: 'chance' });
  });
}

/** In real time, it is luck whether a short fault meets a message. */
function requireSomeEffect({ history }: RunFacts, faults: readonly RequestedFault[]): Obligation[] {
  const listed = faults.filter(({ step }) => step === undefined);
  if (!listed.some(({ isRequired, hasFired }) => isRequired && hasFired)) return [];
  const { host, spec } = history.header;
  const obligation = obligate('fault-effect', 'one of the faults has an effect', 'faults', host === 'sim');
  // A power loss that finds nothing on the disk is still a crash.
  if (listed.some(({ hasHit, hasFired, kind }) => hasHit || (hasFired && kind === 'power-loss')))
    return [obligation.met()];
  // Maelstrom's tests partition nodes also to show that they need no messages.
  const { assumesOnlyPartitions, recordsPeerMessages } = traitsOf(spec);
  const areOnMessages = listed.every(({ target }) => target === 'message');
  if (assumesOnlyPartitions && recordsPeerMessages && areOnMessages && !hasMessageBetweenNodes(history))
    return [obligation.excused('the nodes sent each other nothing', { isQuiet: true })];
  const why =
    'no fault had an effect, so the run tested none. Make one last until the nodes act, or add "optional: true" to each';
  return [obligation.open(why, { cause: 'chance', isQuiet: true })];
}

/** Notes the random faults that chance has left out. */
function noteUndrawnFaults({ history, exercise, author }: RunFacts): Obligation[] {
  if (author !== 'user') return [];
  const { loss, duplicate } = Object(scenarioFieldsOf(history).network);
  const results = Map.groupBy(exercise.faults, ({ fault }) => fault);
  const ofRandom = scenarioFaultsOf(history).flatMap(({ entry }, i) => {
    const drawn = (results.get(i + 1) ?? []).flatMap(({ kind, fired }) => (fired > 0 ? kind : []));
    const kinds = drawn.length === 0 ? [] : Object.entries(Object(Object(entry.random).of));
    return kinds.flatMap(([kind, weight]) =>
      weight && findFaultKind(kind)
        ? noteOccurrence(`the ${kind} of fault ${i + 1}`, 'faults', drawn.includes(kind))
        : [],
    );
  });
  return [
    ...(loss ? [noteOccurrence("the network's loss", 'network', hasOccurred(history, 'loss'))] : []),
    ...(duplicate ? [noteOccurrence("the network's duplication", 'network', hasOccurred(history, 'duplication'))] : []),
    ...ofRandom,
  ];
}

/** Returns the events of each action that was called, by its name. Those with a `why` have failed. */
export function listActionCalls(history: History): ReadonlyMap<string, number[]> {
  const rows = [...rowsOfKind(history, 'run', 'operator')].filter((row) => history.body(row).step === 'action');
  return Map.groupBy(rows, (row) => readOperatorStep(history, row).name);
}

/** The user wrote an action even if a search calls it. There, one call may fail by chance, and any during an outage. */
function requireActions({ history, author }: RunFacts, faults: readonly RequestedFault[]): Obligation[] {
  return [...listActionCalls(history)].map(([name, rows]) => {
    const callers = faults.filter(({ entry, isRequired }) => isRequired && entry.action === name);
    const caller = callers.at(0);
    const targets = callers.flatMap(({ entry }) => entry.on);
    const obligation = obligate(
      'action',
      `the action ${name} succeeds`,
      caller?.source ?? systemSourceOf(history, 'adapter'),
      Boolean(caller),
    );
    const byMember = Map.groupBy(rows, (row) => readOperatorStep(history, row).member);
    // A fault may leave the choice of the member to chance, and an action may suit only the leader.
    const [member, failures] =
      [...byMember].find(
        ([one, calls]) => (targets.includes(one) || targets.includes('all')) && calls.every((row) => history.why(row)),
      ) ?? [];
    const hasSucceeded = rows.some((row) => history.why(row) === '');
    if (hasSucceeded && member === undefined) return obligation.met();
    const group = `the action ${name} never succeeded${hasSucceeded ? ` on ${member}` : ''}`;
    const isUndisturbed = (row: number) =>
      faultInstancesOf(history).every(
        ({ kind, begin, end }) => kind === 'action' || !findFaultKind(kind)?.isOutage || row < begin || end < row,
      );
    const isRequiredOnce = author === 'search' && rows.filter(isUndisturbed).length > 1;
    const waiver = isRequiredOnce ? 'search with --without-faults action' : 'add "optional: true" to its fault';
    const advice = caller || isRequiredOnce ? `. If it may fail, ${waiver}` : '';
    return obligation.open(`${group}. It last failed ${history.why((failures ?? rows).at(-1)!)}${advice}`, {
      group,
      cause: 'chance',
      isRequiredOnce,
    });
  });
}

/** A server may refuse to run until it has joined, so a replacement excuses an exit. It does not excuse a crash. */
function requireCleanExits({ history, isSelection }: RunFacts): Obligation[] {
  const exits = [...rowsOfKind(history, 'run', 'operator')].flatMap((row) => {
    const { member, step, hasJoined } = readOperatorStep(history, row);
    const status = readExitStatus(history.why(row));
    if (step !== 'exit' || (status === 'code 0' && !hasJoined)) return [];
    const when = hasJoined ? 'after it had joined' : 'during its replacement';
    const obligation = obligate('member-exit', 'no member crashes while it is replaced', 'faults', !isSelection);
    const text = `${member} exited ${when} (event ${row}, ${describeExitCause(history.why(row))})`;
    const details = { group: `a member exited with ${status} ${when}`, cause: 'defect' as const };
    return isCrashExit(history.why(row))
      ? obligation.open(`${text}. See its log. If it only refuses to run, make it exit with a code instead`, details)
      : obligation.excused(`${text}. That was excused, so check its log`, details);
  });
  return [...Map.groupBy(exits, ({ group }) => group).values()].map(([first]) => first!);
}

export function noteSupervisedExits(history: History): Obligation[] {
  const byMember = Map.groupBy([...rowsOfKind(history, 'run', 'member-restart')], (row) => history.body(row).member);
  return [...byMember].map(([member, rows]) => {
    const group = `${member} exited and was restarted, because it is supervised`;
    const when = rows.length === 1 ? 'event' : `${rows.length} times, first at event`;
    return obligate('member-exit', `${member} keeps running`, systemSourceOf(history)).note(
      `${group} (${when} ${rows[0]}, ${describeExitCause(history.why(rows[0]))})`,
      { group, cause: 'defect' },
    );
  });
}

/** A member may be right to wait for its work or its peers, so SIGKILL is no violation. What that loses may be one. */
function noteOverdueStops(history: History): Obligation[] {
  const rows = [...rowsOfKind(history, 'run', 'operator')].filter(
    (row) => history.body(row).step === 'stop' && history.why(row) !== '',
  );
  return [...Map.groupBy(rows, (row) => readOperatorStep(history, row).member)].map(([member, [row]]) => {
    const group = `${member} ${history.why(row)}`;
    return obligate('member-exit', `${member} stops within its stopTimeout`, systemSourceOf(history)).note(
      `${group}, and was killed (event ${row}). Check what its shutdown waits for, or raise stopTimeout`,
      { group, cause: 'defect' },
    );
  });
}

/** A run that ends after its first episode may leave dozens of faults unused. */
const MAX_NAMED_FAULTS = 5;

function nameFaults(faults: readonly FaultResult[]): string {
  const names = faults.slice(0, MAX_NAMED_FAULTS).map(({ name }) => name);
  const more = faults.length > names.length ? ` and ${faults.length - names.length} more faults` : '';
  return `${names.join(', ')}${more} of the scenario`;
}

function formatFault(
  { kind, entry, step }: ScenarioFault,
  fault: number,
  { hasTwin, lacksRole }: Record<'hasTwin' | 'lacksRole', boolean>,
): string {
  const name = kind === 'nemesis' ? `${entry.nemesis} nemesis` : kind;
  if (step !== undefined) return `step ${step} (${name})`;
  return `fault ${fault} (${name}${hasTwin ? formatTrigger(entry) : ''}${lacksRole ? ' aimed at a role that no node reported' : ''})`;
}

type Trigger = { when?: Partial<Record<'message' | 'handling' | 'event' | 'packet' | 'prints' | 'from', unknown>> };

/** Distinguishes a fault from others of its kind, which may have fired. */
function formatTrigger({ when }: Trigger): string {
  const trigger = when?.message ?? when?.handling ?? when?.event ?? when?.packet ?? when?.prints;
  if (typeof trigger !== 'string') return '';
  return ` on ${trigger}${typeof when?.from === 'string' ? ` from ${when.from}` : ''}`;
}

/** A system with its own messages accepts any type in a trigger, so a typo shows only after the run. */
function warnMisspelledTriggers(history: History, faults: readonly FaultResult[]): string[] {
  const unfired = faults.filter(({ hasFired }) => !hasFired);
  if (unfired.length === 0) return [];
  const triggers = unfired.flatMap(({ entry }: { entry: Trigger }) => [entry.when?.message, entry.when?.handling]);
  const known = [...Object.keys(history.header.spec.events), ...INVARIANT_KINDS, ...MEMBER_MESSAGE_KINDS];
  const ofEvents = listTriggerEvents(history).flatMap((kind) => {
    if (known.includes(kind) || history.kindOf('node', kind) >= 0) return [];
    const similar = didYouMean(kind, known);
    return similar === undefined ? [] : `the system has no event "${kind}", but has "${similar}"`;
  });
  const ofMessages = [...new Set(triggers)].flatMap((type) => {
    if (typeof type !== 'string' || history.typeOf(type) >= 0 || history.header.spec.messages?.[type] !== undefined)
      return [];
    const similar = didYouMean(type, history.types);
    return similar === undefined ? [] : `no "${type}" message was sent, but "${similar}" was`;
  });
  return [...ofMessages, ...ofEvents].map((text) => `${text}. Check the fault's spelling`);
}

/** `row` is an event of the fault. One that can also act on machines has a `name` only if it acts on a proxy. */
function isOnProxy(history: History, row: number): boolean {
  const { name, options } = history.body(row);
  const target = findFaultKind(name)?.target;
  return target === 'proxy' || (target === 'machine' && Object(options).name !== undefined);
}

/** Instances with the same options are counted together. */
function warnProxyMisses(history: History): string[] {
  const labelsOf = (kind: string) =>
    [...rowsOfKind(history, 'fault', kind)].flatMap((row) => {
      const { name, options } = history.body(row) as { name?: string; options?: { name?: unknown; after?: unknown } };
      const after = options?.after === undefined ? '' : `, after: ${options.after}`;
      return isOnProxy(history, row) ? [`${name}: ${options?.name}${after}`] : [];
    });
  const missed = labelsOf('missed');
  if (missed.length === 0) return [];
  const begun = labelsOf('begin');
  return [...new Set(missed)].map((label) => {
    const [misses, begins] = [missed, begun].map((labels) => labels.filter((one) => one === label).length);
    return `the fault "${label}" did not affect any connection${misses < begins ? ` ${misses} of ${begins} times` : ''}`;
  });
}
