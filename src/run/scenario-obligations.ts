import { isBlocking, noteOccurrence, type Obligation, obligate } from '../../checkers/base/obligation.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { isBetweenGroups } from '../../checkers/evidence/bank/transfer-groups.js';
import {
  clientOperationsOf,
  findExceededLimit,
  findExpiredLimit,
  findFlood,
  findGivenFailure,
} from '../../checkers/evidence/calls/operations.js';
import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { runMilestonesOf } from '../../checkers/evidence/events/incarnations.js';
import { findProxyBypass } from '../../checkers/evidence/members/member-output.js';
import { type ExpectedVerdict, matchesExpectedVerdict } from '../../checkers/verdict/expected-verdict.js';
import { RUN_COMPLETES, type RunVerdict } from '../../checkers/verdict/obligations/conclude.js';
import {
  operationSourceOf,
  type ScenarioAuthor,
  scenarioFieldsOf,
} from '../../checkers/verdict/obligations/run-facts.js';
import { isBuiltInProgram } from '../banks/registry.js';
import { harnessOf } from '../history/event.js';
import type { History } from '../history/history.js';
import { declaresMeaning, ownNameFor } from '../history/meaning.js';
import { inCheckWordsByStep } from '../history/meaning-view.js';
import type { UnresolvedEvent } from '../history/references.js';
import { findReshardings } from '../history/reshardings.js';
import { traitsOf } from '../history/traits.js';
import { recordedTransactionsOf } from '../history/transaction-steps.js';
import type { Scenario } from '../scenario/scenario.js';
import { listPlannedRows, SECTIONS } from '../scenario/section.js';
import { pluralize } from '../support/text/pluralize.js';
import { splitMix } from '../system/clients/mix.js';
import { isWirePattern, type MessagePattern } from '../system/faults/fault.js';
import { listStepOperations, stuckReason } from './expectations.js';
import { listUncheckedOrders } from './expected-publications.js';
import { hasAdminClient } from './header.js';
import type { UnmetExpectation } from './result.js';
import { testbedOf } from './testbed.js';
import { findUnsupportedFeature } from './unsupported-features.js';

/** The obligations of a run that need its parsed scenario. The others are in checkers/verdict/obligations. */

/** Notes the parts of a plan that chance or the length of the run has left out. */
export function listPlanObligations(scenario: Scenario, history: History, author: ScenarioAuthor): Obligation[] {
  const isWhole = author === 'user' && runMilestonesOf(history).healed >= 0;
  return [
    ...noteReferenceNodes(scenario),
    ...noteUnmoved(scenario, history),
    ...(isWhole
      ? [
          ...noteUndrawn(scenario, history),
          ...noteUnusedPeriods(scenario, history),
          ...noteUnusedShare(scenario, history),
        ]
      : []),
    ...listPlannedRows(scenario, SECTIONS).flatMap(
      (section) => section.listObligations?.(scenario, history, isWhole) ?? [],
    ),
    ...noteBroadDelays(scenario),
    ...requireReferences(history, author),
    ...testbedOf(scenario).listObligations(scenario, history),
  ];
}

/** After a bypass, faults miss their steps and waiting ends too early. So this replaces all other obligations. */
export function requireProxiedTraffic(history: History): Obligation | undefined {
  const why = findProxyBypass(history);
  if (why === undefined) return undefined;
  return obligate('completion', 'all traffic passes through the proxies', 'members').open(why, { cause: 'defect' });
}

/** A fault or a fix may keep a source from succeeding, but neither explains a path that its results lack. */
function requireReferences(history: History, author: ScenarioAuthor): Obligation[] {
  const obligationOf = (from: string) => obligate('effect', `{from: ${from}} has a value`, operationSourceOf(history));
  const { spec } = history.header;
  // Each transaction of a script has its own name, and those that go to a follower may never begin.
  const generalize = (from: string) =>
    declaresMeaning(spec, 'begin') && from.endsWith('.txn') ? `${ownNameFor(spec, 'begin')}.txn` : from;
  const filled = new Set(
    [...rowsOfKind(history, 'run', 'reference')].flatMap((row) =>
      Object.keys(Object(history.body(row).sources)).map(generalize),
    ),
  );
  const byReference = new Map([...filled].map((from) => [from, obligationOf(from).met()]));
  for (const row of rowsOfKind(history, 'run', 'unresolved')) {
    const { lacksPath, client, ...event } = history.body(row) as unknown as UnresolvedEvent;
    const from = generalize(event.from);
    const isDerivedTransaction = from !== event.from && scenarioFieldsOf(history).generated === true;
    const isAsked =
      client === harnessOf(history.header) || (client !== undefined && author === 'user' && !isDerivedTransaction);
    if (filled.has(from) && !isAsked) continue;
    const required = lacksPath || isAsked;
    const details = { required, isRootCause: required, isRequiredOnce: true, cause: 'chance' } as const;
    byReference.set(from, obligationOf(from).open(history.why(row), details));
  }
  return [...byReference.values()];
}

/** Under `faults`, the same entry would delay only the request that it names. */
function noteBroadDelays({ faults }: Scenario): Obligation[] {
  return faults.flatMap(({ fault, trigger, only, lasts }) => {
    if (fault !== 'delay' || !('step' in trigger) || !isWirePattern(trigger.when) || only || lasts) return [];
    const { message } = trigger.when as MessagePattern;
    const why = `as a step, the delay at "${message}" slows all later traffic between members. To hold only that request, write "hold" in place of "delay"`;
    return obligate('workload', `the delay at "${message}" affects one request`, 'steps').note(why);
  });
}

/** The report bears the name of the user's system, which suggests that the user's program has run. */
function noteReferenceNodes({ definition, nodes, client }: Scenario): Obligation[] {
  const isInherited = definition.file !== undefined && isBuiltInProgram(definition.program);
  const { recordsTestedProcesses } = traitsOf(definition.spec);
  if (!isInherited || !recordsTestedProcesses || client || nodes.some(({ run }) => !('reference' in run))) return [];
  const advice = definition.node === undefined ? 'Pass --node' : 'Remove "run: reference"';
  const why = `your node was not tested, because every node ran the reference implementation. ${advice}`;
  return [obligate('workload', 'your node runs', 'nodes').note(why)];
}

function noteUnmoved(scenario: Scenario, history: History): Obligation[] {
  if (!hasAdminClient(scenario)) return [];
  const obligation = obligate('workload', 'the accounts move', operationSourceOf(history), false);
  const unmoved = findReshardings(history).reduce((sum, { end }) => sum + (end?.unmoved ?? 0), 0);
  const why = `the harness gave up on moving ${pluralize(unmoved, 'account')}, because their migrations failed or timed out`;
  return [unmoved === 0 ? obligation.met() : obligation.note(why)];
}

export function noteUndrawn({ workload, definition }: Scenario, history: History): Obligation[] {
  // Only a mix that the user wrote counts, in the scenario or as the weights of a system file.
  const { reads, mix = (reads ?? definition.file) === undefined ? {} : workload?.mix } = Object(
    scenarioFieldsOf(history).workload,
  );
  const { count, args, isHarness } = clientOperationsOf(history);
  const names = Object.keys(mix ?? {}).filter((name) => mix[name] > 0);
  const undrawn = new Set<unknown>(names);
  for (let i = 0; i < count && undrawn.size > 0; i++) if (!isHarness(i)) undrawn.delete(args(i).do);
  // The steps of a transaction are sent only once it has an ID, whatever their weights.
  const isBlocked = undrawn.size > 0 && hasOnlyBeginsWithoutId(history);
  const reported = isBlocked ? names.filter((name) => !undrawn.has(name)) : names;
  return reported.map((name) => {
    const obligation = obligate('workload', `"${name}" is sent`, 'workload.mix', false);
    const why = `"${name}" was never sent. Raise its weight or the number of operations`;
    return undrawn.has(name) ? obligation.note(why, { cause: 'chance' }) : obligation.met();
  });
}

function hasOnlyBeginsWithoutId(history: History): boolean {
  if (!declaresMeaning(history.header.spec, 'begin')) return false;
  const firstSteps = recordedTransactionsOf(inCheckWordsByStep(history)).map(({ steps }) => steps[0]);
  const begins = firstSteps.filter(({ meaning }) => meaning === 'begin');
  return begins.length > 0 && begins.every(({ result }) => (result.txn ?? null) === null);
}

function noteUnusedShare({ workload }: Scenario, history: History): Obligation[] {
  if (!workload?.crossShard) return [];
  const { invoke, args } = clientOperationsOf(history);
  const crosses = invoke.some((_, i) => isBetweenGroups(history, args(i)));
  return [noteOccurrence('a transfer between clusters', 'workload', crosses)];
}

function noteUnusedPeriods({ workload, definition }: Scenario, history: History): Obligation[] {
  if (workload?.periods === undefined) return [];
  const { invoke, isHarness } = clientOperationsOf(history);
  const [calm = runMilestonesOf(history).healed] = rowsOfKind(history, 'run', 'calm');
  const length = history.time[calm]! - history.time[invoke.find((_, i) => !isHarness(i)) ?? calm]!;
  const hasReads = splitMix(workload.mix, definition.operations).reads.length > 0;
  return workload.periods.map(({ from, readers }, i) => {
    const name = `period ${i + 1} of the workload`;
    const obligation = obligate('workload', `${name} applies`, `workload.periods[${i}]`, false);
    // Episodes have a clock of their own.
    if (from > (workload.episodes?.at(-1) ?? length))
      return obligation.note(`${name} never began, because the workload had ended`, { cause: 'chance' });
    return readers > 0 && !hasReads
      ? obligation.note(`${name} has "readers", but the mix has no read for them to send`)
      : obligation.met();
  });
}

const GIVEN_SUCCEEDS = 'the requests of "given" succeed';

export function isFailedGiven({ what, state }: Obligation): boolean {
  return what === GIVEN_SUCCEEDS && state === 'open';
}

/** Adds that the run must reach its end. `stopped` says why it did not, which may also explain what else is open. */
export function requireCompletion(
  obligations: readonly Obligation[],
  history: History,
  stopped: string | undefined,
): Obligation[] {
  if (stopped === undefined) return [...obligations, RUN_COMPLETES.met()];
  const stuck = stuckReason(history);
  if (findUnsupportedFeature(history) !== undefined)
    return [...obligations.filter(({ state }) => state === 'violated'), RUN_COMPLETES.open(stuck!)];
  const limit = findExceededLimit(history) ?? findFlood(history);
  if (limit !== undefined)
    return [...obligations.filter(({ state }) => state === 'violated'), RUN_COMPLETES.open(limit, { cause: 'defect' })];
  if (findGivenFailure(history) !== undefined) {
    const given = obligate('completion', GIVEN_SUCCEEDS, 'given');
    return [...obligations.filter(({ state }) => state === 'violated'), given.open(stuck!, { cause: 'defect' })];
  }
  if (stopped !== stuck) return [...obligations, RUN_COMPLETES.open(stopped)];
  const explained = obligations.map((one) =>
    isBlocking(one) && (one.cause === 'starvation' || one.cause === 'timing')
      ? { ...one, required: false, isQuiet: true }
      : one,
  );
  return [...explained, RUN_COMPLETES.open(`${stopped} (limits.${findExpiredLimit(history)})`)];
}

const expectationAt = (where: string) => obligate('expectation', `the expectation at ${where} holds`, where);

export function violateExpectation({ where, summary }: Pick<UnmetExpectation, 'where' | 'summary'>): Obligation {
  return expectationAt(where).violated(summary);
}

/** Lists what the steps, `emits`, `finally` and `targets` expect. A run that was stopped has not met it. */
export function listExpectations(
  { steps = [], emits = [], finally: finalStates = [], targets = [] }: Partial<Scenario>,
  unmet: readonly UnmetExpectation[],
  stopped: string | undefined,
  history: History,
): Obligation[] {
  const expecting = steps.flatMap(listStepOperations).filter(({ expect }) => expect !== undefined);
  // The final states are alternatives.
  const places = new Set([...expecting, ...emits, ...finalStates.slice(0, 1), ...targets].map(({ where }) => where));
  for (const { where } of unmet) places.delete(where);
  const unchecked =
    stopped === undefined ? listUncheckedOrders(emits, history).filter((one) => places.delete(one)) : [];
  const why = '"inOrder" was not checked, because it needs local events from a node that reports none';
  const others = [...places].map(expectationAt);
  return [
    ...unmet.map(violateExpectation),
    ...unchecked.map((where) => obligate('effect', `the order at ${where} is checked`, where).open(why)),
    ...others.map((one) => (stopped === undefined ? one.met() : one.note(stopped, { isQuiet: true }))),
  ];
}

/** A scenario that expects a violation or an unknown verdict requires that instead of a pass. */
export function requireExpectedVerdict(
  { obligations, verdict }: RunVerdict,
  expected: ExpectedVerdict,
  checks: readonly Verdict[],
): readonly Obligation[] {
  if (expected === 'pass') return obligations;
  const obligation = obligate('expectation', EXPECTED_VERDICT, 'expect');
  const why = `the verdict is ${verdict}`;
  if (!matchesExpectedVerdict(expected, verdict, checks))
    return [...obligations, verdict === 'unknown' ? obligation.open(why) : obligation.violated(why)];
  // An aborted run does not satisfy a scenario that expects `unknown`.
  const staysRequired = ({ kind, required, state }: Obligation) =>
    !required || state === 'met' || kind === 'expectation' || (kind === 'completion' && verdict === 'unknown');
  const waived = obligations.map((one) => (staysRequired(one) ? one : { ...one, required: false, isQuiet: true }));
  return [...waived, obligation.met()];
}

export const EXPECTED_VERDICT = 'the verdict is the expected one';
