import { toDuration } from '../../explore/generate/draws.js';
import { hasServerGroup, whyNoProxies } from '../../run/proxy-use.js';
import type { Scenario } from '../../scenario/scenario.js';
import { scriptAllInTurn, scriptEachAlone } from '../observe/operation-scripts.js';
import type { ScriptRecorder } from '../observe/recordings.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import { observeService, type ServiceModel, type ServiceObservation } from '../observe/service-model.js';
import { BLIND_WAITS, DRY_RUN_WAITS, serviceWaitsOf } from '../waits.js';
import { type ChosenPairs, choosePairs } from './choose-pairs.js';
import { chooseComparisonUse, listNeededOperations, scriptComparison } from './comparison.js';
import { chooseLoad, faultEachGroup } from './group-faults.js';
import { holdEachRace } from './pair-holds.js';
import { reviewOverlap } from './serial-adapter.js';
import { observeSpecialStates } from './special-races.js';
import { breakEveryStep, selectBreaks } from './step-faults.js';
import { createSuiteScenario, type DerivedSuite, type ScriptTracer, type SuiteInputs } from './suite.js';

/** Observes a system with members, and writes its scenarios: for its rules, for the comparison, or both. */

const NEEDS_RULES = 'Outages of groups, and more than two requests at once: that needs rules under "checks".';
const COMPARISON_HINT = 'Whether races and faults leave the state of a serial run: that needs "compare: true".';
const UNSEEN_OVERLAPS = 'Whether the adapter lets the requests of a race overlap: that needs --sim.';

export async function deriveSuite(inputs: SuiteInputs, trace: ScriptTracer): Promise<DerivedSuite> {
  const { pilot, setup, profile } = inputs;
  const comparison = chooseComparisonUse(pilot, inputs.hasAddedCheckers);
  const isCompared = comparison === 'alone' || comparison === 'added';
  const hasLeader = 'lead' in profile.events;
  const whole: ScriptInputs = { pilot, setup, waits: chooseWaits(inputs, hasLeader), hasLeader };
  const tracing: ScriptInputs = {
    ...whole,
    sharesMembers: inputs.sharesMembers,
    isDryRun: inputs.isDryRun,
    onOperation: inputs.onOperation,
    ...(comparison === 'alone' && { isComparedOnly: true, observed: listNeededOperations(whole, inputs.isWanted) }),
  };
  const obstacle = whyNoTraces(pilot, isCompared);
  const record: ScriptRecorder = (title, steps, settings) =>
    trace(createSuiteScenario(inputs, title, title, { steps }).scenario, settings);
  // Without the traffic, a dry run still shows the replies.
  if (obstacle !== undefined && inputs.isDryRun) await observeService(tracing, record);
  const { model, ...seen } =
    obstacle === undefined ? await observeService(tracing, record) : skipObservation(obstacle, isCompared);
  const waits = pilot.host === 'sim' ? tracing.waits : (model?.waits ?? BLIND_WAITS);
  const scripts = { ...tracing, waits, preparations: model?.preparations };
  const pairs = choosePairs(scripts, model, inputs.maxPairs);
  const compared =
    isCompared && model
      ? scriptComparison(inputs, scripts, pairs, model, await observeSpecialStates(scripts, model))
      : undefined;
  const common = {
    comparison,
    isTraced: model !== undefined,
    unsharedTitles: compared?.unsharedTitles,
    whyUnknown: seen.whyUnknown,
  };
  if (comparison === 'alone' && compared !== undefined && compared.scenarios.length > 0) {
    const omissions = [
      pairs.omissions,
      seen.omissions,
      selectBreaks(inputs, model!).omissions,
      compared.omissions,
      NEEDS_RULES,
    ];
    return { ...common, scenarios: compared.scenarios, unobserved: compared.unobserved, omissions: omissions.flat() };
  }
  // Nothing could check the other scenarios, and one shows why the members do not work.
  if (comparison === 'alone' && obstacle === undefined && model === undefined) {
    const [{ name, title, steps }] = scriptEachAlone({ ...whole, waits });
    const scenarios = [createSuiteScenario(inputs, name, title, { steps })];
    return { ...common, scenarios, omissions: seen.omissions, isDiagnostic: true };
  }
  const ruled = await scriptForRules(inputs, scripts, pairs, model, isCompared ? undefined : trace);
  const hidesOverlaps = pairs.forRules.length > 0 && obstacle !== undefined && pilot.members!.adapter !== undefined;
  return {
    ...common,
    ...(ruled.steps !== undefined && { steps: ruled.steps }),
    whyUnknown: seen.whyUnknown ?? ruled.whyUnknown,
    scenarios: [...ruled.scenarios, ...(compared?.scenarios ?? [])],
    omissions: [
      ...pairs.omissions,
      ...seen.omissions,
      ...ruled.omissions,
      ...(compared?.omissions ?? []),
      ...(hidesOverlaps ? [UNSEEN_OVERLAPS] : []),
      ...(comparison === 'possible' ? [COMPARISON_HINT] : []),
    ],
  };
}

/** `trace` is given unless trials show anyway whether the requests of a race overlap. */
async function scriptForRules(
  inputs: SuiteInputs,
  scripts: ScriptInputs,
  pairs: ChosenPairs,
  model: ServiceModel | undefined,
  trace: ScriptTracer | undefined,
): Promise<DerivedSuite> {
  const { pilot, profile } = inputs;
  const serial = [...scriptEachAlone(scripts), ...scriptAllInTurn({ ...scripts, preparations: undefined })];
  const chosen = pairs.forRules.map(({ script }) => script());
  const races = [...chosen, ...chosen.flatMap(({ variants }) => variants)];
  const broken = model && breakEveryStep(inputs, model);
  const holds = model && (await holdEachRace(races, model, inputs.maxSteps));
  const overlap = model && trace && races.length > 0 ? await reviewOverlap(inputs, races[0], trace) : undefined;
  const operations = Math.min(60, profile.shape.contentionOperations ?? Infinity);
  return {
    ...(broken && { steps: broken.steps }),
    whyUnknown: overlap?.whyUnknown,
    scenarios: [
      ...[...serial, ...races].map(({ name, title, steps, since }) => ({
        ...createSuiteScenario(inputs, name, title, { steps }),
        since,
      })),
      createSuiteScenario(inputs, 'concurrent requests', 'concurrent requests', {
        workload: { ...chooseLoad(inputs, 3, false, 3), operations },
        ...(pilot.host === 'sim' && { network: { delay: { exponential: '1ms' } } }),
      }),
      ...(broken?.scenarios ?? []),
      ...(holds?.chosen ?? []).map(({ name, title, steps, faults, since }) => ({
        ...createSuiteScenario(inputs, name, title, { steps, faults }),
        since,
      })),
      ...faultEachGroup(inputs, model?.lagMs ?? 0, model?.leaseMs ?? 0),
    ],
    omissions: [
      ...pairs.omissionsForRules,
      ...(broken?.omissions ?? []),
      ...(overlap?.omissions ?? []),
      ...(holds?.omissions ?? []),
    ],
  };
}

/** The members of a cluster advertise their own addresses, so proxies would not see their traffic. */
function whyNoTraces(pilot: Scenario, isCompared: boolean): string | undefined {
  if (pilot.host === 'sim') return undefined;
  return isCompared || hasServerGroup(pilot) ? whyNoProxies(pilot) : 'no group has "use" or "url"';
}

function skipObservation(obstacle: string, isCompared: boolean): ServiceObservation {
  return {
    omissions: [`A crash and a lost reply at each step of an operation: that needs --sim, because ${obstacle}.`],
    whyUnknown: isCompared ? `the comparison needs --sim, because ${obstacle}.` : undefined,
  };
}

/** A run waits for the deliveries that its traffic announces. A script must itself outlast the others, as of a stalled job. */
function chooseWaits({ pilot, isDryRun }: SuiteInputs, hasLeader: boolean): ScriptInputs['waits'] {
  const { host, limits, definition } = pilot;
  if (isDryRun && host !== 'sim') return DRY_RUN_WAITS;
  const { betweenRequests, long, longWithLeader, longest } = serviceWaitsOf(host !== 'sim');
  const last = definition.limits?.patience !== undefined ? limits.patience! : hasLeader ? longWithLeader : long;
  return { between: `${betweenRequests / 1e9}s`, last: toDuration(Math.min(last, longest) / 1e6) };
}
