import type { Scenario } from '../../../scenario/scenario.js';
import { membersOf } from '../../clusters/members/section.js';
import { hasServerGroup, whyNoProxies } from '../../clusters/setup/proxy-use.js';
import { toDuration } from '../../search/generate/draws.js';
import { allowForWarmUp, beginsUnavailable } from '../../search/generate/member-pilot.js';
import { listScriptedOperations, scriptEachAlone } from '../../search/scripts/lone-scripts.js';
import { listSentOperations, scriptAllInTurn, scriptLargeSums, scriptRetries } from '../observe/operation-scripts.js';
import type { ScriptRecorder } from '../observe/recordings.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import { type ObservedService, observeService, type ServiceModel } from '../observe/service-model.js';
import { BLIND_WAITS, DRY_RUN_WAITS, serviceWaitsOf } from '../waits.js';
import { type ChosenPairs, choosePairs } from './choose-pairs.js';
import { describeOmittedReads } from './closing-reads.js';
import { chooseComparisonUse, listNeededOperations, scriptComparison } from './comparison.js';
import { chooseLoad, faultEachGroup } from './group-faults.js';
import { holdEachRace } from './pair-holds.js';
import { disturbRecoveries } from './recovery-scenarios.js';
import { reviewOverlap } from './serial-adapter.js';
import { observeSpecialStates } from './special-races.js';
import { describeUnseenWrites, faultEachStep, selectStepFaults } from './step-fault-scenarios.js';
import {
  createScriptScenario,
  createSuiteScenario,
  type DerivedSuite,
  type ScriptTracer,
  type SuiteInputs,
} from './suite.js';

/**
 * Derives the test suite of a service that has no scenario files. It first sends each operation without faults, and
 * reads from the traffic what each one does. From that model it writes scenarios of two kinds:
 * - For the user's rules, such as "no seat is sold twice": races, a fault at each statement or message, and outages.
 * - For the comparison, which needs no rules: races and faults must leave the same state as some serial run.
 *
 * A suite has either kind or both. Its `omissions` are sentences for the report on what it does not test. Its `whyUnknown` is set if
 * the gap is so large that the suite must not pass.
 *
 * A script is a list of requests and waits, such as `book`, a wait of 2 s, and `cancel`. Scripts are traced to observe the service, and
 * become the `steps` of scenarios. `ScriptInputs` are the settings from which they are written.
 */

const NEEDS_RULES =
  'Outages of groups, disturbed recoveries, and more than two requests at once: that needs rules under "checks".';
const COMPARISON_HINT = 'Whether races and faults leave the state of a serial run: that needs "compare: true".';
const UNSEEN_OVERLAPS = 'Whether the adapter lets the requests of a race overlap: that needs --sim.';

/** The scenario "concurrent requests" has this many clients for each member, mean time between requests, and requests at most. */
const CONCURRENT_LOAD = { clientsPerMember: 3, gapMs: 3, maxOperations: 60 };

/**
 * Observes the service, chooses the pairs of operations that race, and writes the scenarios. `trace` runs a script and captures its
 * traffic. The `pilot` is the system's default scenario, whose settings all others copy. The first line that applies gives the suite:
 *
 *   no rules, and the comparison has scenarios           those scenarios
 *   no rules, and tracing was tried but has failed       one scenario that shows the failure
 *   otherwise                                            the scenarios for rules, and then any of the comparison
 */
export async function deriveSuite(given: SuiteInputs, trace: ScriptTracer): Promise<DerivedSuite> {
  // The first trace may add a warm-up to the profile.
  const inputs = { ...given, profile: { ...given.profile } };
  const { pilot, setup, profile } = inputs;
  // `alone` means that the comparison is the only safety check, and `added` that it runs beside the user's rules.
  const comparison = chooseComparisonUse(pilot, inputs.hasAddedCheckers);
  const hasNoRules = comparison === 'alone';
  const isCompared = hasNoRules || comparison === 'added';
  // A system whose members report the event `lead` has a leader.
  const hasLeader = 'lead' in profile.events;
  const allOperations: ScriptInputs = { pilot, setup, waits: chooseWaits(inputs, hasLeader), hasLeader };
  const tracing: ScriptInputs = {
    ...allOperations,
    sharesMembers: inputs.sharesMembers,
    isDryRun: inputs.isDryRun,
    isBrief: inputs.isBrief,
    onOperation: inputs.onOperation,
    // Without rules, only the operations of the comparisons that the user has asked for need to be traced.
    ...(hasNoRules && {
      isComparedOnly: true,
      observed: inputs.operations ?? listNeededOperations(allOperations, inputs.isWanted),
    }),
  };
  const whyNoTraffic = explainMissingTraffic(pilot, isCompared);
  const seesTraffic = whyNoTraffic === undefined;
  const record = createRecorder(inputs, trace, hasLeader);
  // A dry run shows the user how each operation replies. That needs no traffic, so the requests are sent anyway.
  if (!seesTraffic && inputs.isDryRun) await observeService(tracing, record);
  const observed = seesTraffic ? await observeService(tracing, record) : skipObservation(whyNoTraffic, isCompared);
  // `model` has the steps of each operation. It is absent without traffic, or if even a run without requests did not finish.
  const { model } = observed;
  const hasTracingFailed = seesTraffic && model === undefined;
  // The scripts of the scenarios use what was observed: each update's preparation, such as `book` before `cancel`, and in real time the
  // waits that the model has chosen.
  const waits = pilot.host === 'sim' ? tracing.waits : (model?.waits ?? BLIND_WAITS);
  const scripts = { ...tracing, waits, preparations: model?.preparations };
  const pairs = choosePairs(scripts, model, inputs.maxPairs);
  // `observeSpecialStates` looks for further races, such as one near a limit or one for data in a member's memory.
  const forComparison =
    isCompared && model
      ? await scriptComparison(inputs, scripts, pairs, model, await observeSpecialStates(scripts, model))
      : undefined;
  const common = {
    comparison,
    isTraced: model !== undefined,
    unsharedTitles: forComparison?.unsharedTitles,
    whyUnknown: observed.whyUnknown,
  };
  if (hasNoRules && forComparison !== undefined && forComparison.scenarios.length > 0) {
    const { scenarios, unobserved } = forComparison;
    const omissions = [pairs, observed, selectStepFaults(inputs, model!), forComparison].flatMap(
      (part) => part.omissions,
    );
    return { ...common, scenarios, unobserved, omissions: [...omissions, NEEDS_RULES] };
  }
  if (hasNoRules && hasTracingFailed) {
    const [{ name, title, entries }] = scriptEachAlone({ ...allOperations, waits });
    const scenarios = [createSuiteScenario(inputs, name, title, { steps: entries })];
    return { ...common, scenarios, omissions: observed.omissions, isDiagnostic: true };
  }
  const forRules = await scriptForRules(
    inputs,
    scripts,
    pairs,
    model,
    inputs.sharesMembers ? undefined : trace,
    isCompared,
  );
  // An adapter may send the requests of a race one at a time, and without the traffic that would go unnoticed.
  const hidesOverlaps = pairs.forRules.length > 0 && !seesTraffic && membersOf(pilot)!.adapter !== undefined;
  const unseenWrites = model ? describeUnseenWrites(inputs, listScriptedOperations(scripts).updates, model) : [];
  return {
    ...common,
    ...(forRules.steps !== undefined && { steps: forRules.steps }),
    whyUnknown: observed.whyUnknown ?? forRules.whyUnknown,
    scenarios: [...forRules.scenarios, ...(forComparison?.scenarios ?? [])],
    omissions: [
      ...pairs.omissions,
      ...observed.omissions,
      ...forRules.omissions,
      ...(forComparison?.omissions ?? unseenWrites),
      ...(hidesOverlaps ? [UNSEEN_OVERLAPS] : []),
      ...(comparison === 'possible' ? [COMPARISON_HINT] : []),
    ],
  };
}

/**
 * Writes the scenarios for the user's rules: each operation alone, all updates in turn, large sums, retries, the races, a concurrent load, a fault at each
 * step, the holds, the disturbed recoveries, and the faults of each group. The steps and the holds need the `model`. `trace` serves to find
 * the recoveries, and to test that the requests of a race overlap, unless the comparison's trials show that anyway. It is absent in a dry
 * run, whose shared members have too few clients.
 */
async function scriptForRules(
  inputs: SuiteInputs,
  scripts: ScriptInputs,
  pairs: ChosenPairs,
  model: ServiceModel | undefined,
  trace: ScriptTracer | undefined,
  isCompared: boolean,
): Promise<DerivedSuite> {
  const { pilot, profile } = inputs;
  const serial = [
    ...scriptEachAlone(scripts),
    ...scriptAllInTurn({ ...scripts, preparations: undefined }),
    ...scriptLargeSums(scripts),
    ...scriptRetries(scripts),
  ];
  // Each pair has one usual race, and `variants` of it with other arguments or in another state.
  const chosen = pairs.forRules.map(({ script }) => script());
  const races = [...chosen, ...chosen.flatMap(({ variants }) => variants)];
  const stepFaults = model && faultEachStep(inputs, scripts, model);
  const holds = model && (await holdEachRace(races, model, inputs.maxSteps));
  const overlap =
    model && trace && !isCompared && races.length > 0 ? await reviewOverlap(inputs, races[0], trace) : undefined;
  const recoveries = model && (await disturbRecoveries(inputs, scripts, model, inputs.isBrief ? undefined : trace));
  const operations = Math.min(CONCURRENT_LOAD.maxOperations, profile.shape.contentionOperations ?? Infinity);
  return {
    ...(stepFaults && { steps: stepFaults.steps }),
    whyUnknown: overlap?.whyUnknown,
    scenarios: [
      ...[...serial, ...races].map((script) => createScriptScenario(inputs, scripts, script)),
      createSuiteScenario(inputs, 'concurrent requests', 'concurrent requests', {
        workload: { ...chooseLoad(inputs, { ...CONCURRENT_LOAD, hasFaults: false }), operations },
        ...(pilot.host === 'sim' && { network: { delay: { exponential: '1ms' } } }),
      }),
      ...(stepFaults?.scenarios ?? []),
      ...(holds?.chosen ?? []).map((hold) => createScriptScenario(inputs, scripts, hold)),
      ...(recoveries?.scenarios ?? []),
      ...faultEachGroup(inputs, model?.lagMs ?? 0, model?.leaseMs ?? 0),
    ],
    omissions: [
      ...pairs.omissionsForRules,
      ...describeOmittedReads(scripts),
      ...(stepFaults?.omissions ?? []),
      ...(overlap?.omissions ?? []),
      ...(holds?.omissions ?? []),
      ...(recoveries?.omissions ?? []),
    ],
  };
}

/**
 * Returns the function that records a script. If the service turns away the very first request, this measures how long it warms up, and adds
 * that to `inputs.profile`, so that this script and all later scenarios wait. Shared members have long been running, a follower turns requests
 * away for good, and in real time every scenario would pay for the wait.
 */
function createRecorder(inputs: SuiteInputs, trace: ScriptTracer, hasLeader: boolean): ScriptRecorder {
  const record: ScriptRecorder = (title, entries, settings) =>
    trace(createSuiteScenario(inputs, title, title, { steps: entries }).scenario, settings);
  let mayWarmUp = inputs.pilot.host === 'sim' && !inputs.sharesMembers && !hasLeader;
  return async (title, entries, settings) => {
    const run = await record(title, entries, settings);
    if (!mayWarmUp || run === undefined || listSentOperations(entries).length === 0) return run;
    mayWarmUp = false;
    const waited =
      beginsUnavailable(run.log) && (await record('warm-up', [{ until: 'serving' }], { isOptional: true }));
    if (waited) Object.assign(inputs.profile, allowForWarmUp(inputs.profile, waited.log));
    return inputs.profile.warmUpMs === undefined ? run : record(title, entries, settings);
  };
}

/**
 * Returns why the traffic cannot be recorded, if so. In real time that takes proxies, which not every system can use.
 * For example, the members of a cluster advertise their own addresses, and would bypass them.
 */
function explainMissingTraffic(pilot: Scenario, isCompared: boolean): string | undefined {
  if (pilot.host === 'sim') return undefined;
  return isCompared || hasServerGroup(pilot) ? whyNoProxies(pilot) : 'no group has "use" or "url"';
}

/**
 * Stands in for the observation if the traffic cannot be recorded. The comparison cannot do without it, so `whyUnknown` then keeps the
 * suite from passing.
 */
function skipObservation(whyNoTraffic: string, isCompared: boolean): ObservedService {
  return {
    omissions: [`A crash and a lost reply at each step of an operation: that needs --sim, because ${whyNoTraffic}.`],
    whyUnknown: isCompared ? `the comparison needs --sim, because ${whyNoTraffic}.` : undefined,
  };
}

/**
 * Chooses how long scripts wait after a request. A run already waits for redeliveries that the traffic announces. The
 * last wait must outlast any other late work, such as the retry of a stalled job.
 */
function chooseWaits({ pilot, isDryRun }: SuiteInputs, hasLeader: boolean): ScriptInputs['waits'] {
  const { host, limits, definition } = pilot;
  if (isDryRun && host !== 'sim') return DRY_RUN_WAITS;
  const { betweenRequests, long, longWithLeader, longest } = serviceWaitsOf(host !== 'sim');
  const defaultLast = hasLeader ? longWithLeader : long;
  const last = definition.limits?.patience !== undefined ? limits.patience! : defaultLast;
  return { between: `${betweenRequests / 1e9}s`, last: toDuration(Math.min(last, longest) / 1e6) };
}
