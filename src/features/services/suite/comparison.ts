import { BASIC_CHECKS } from '../../../../checkers/registry.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { faultModelOf } from '../../../scenario/conditions.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasSavedStore } from '../../clusters/members/section.js';
import { toDuration } from '../../search/generate/draws.js';
import { isObserved, listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { chooseMembers } from '../../search/scripts/script-writer.js';
import { withoutResourceIds } from '../model/conflicts.js';
import { estimateLagMs } from '../model/lag.js';
import { countLastingEffects } from '../model/tearing.js';
import { nameTrialSubject } from '../model/trials.js';
import { groupByRequest, mayWrite } from '../model/wire-steps.js';
import { scriptSingleRequests, scriptTrial, type TrialScript } from '../observe/operation-scripts.js';
import { listOperationPairs } from '../observe/pair-scripts.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { serviceWaitsOf } from '../waits.js';
import { type ChosenPairs, type OperationPair, PAIR_KINDS, sharesData } from './choose-pairs.js';
import {
  describeFaultsOnMemory,
  describeUnpreparedUsers,
  describeUnreachable,
  describeUnseen,
  describeUnshared,
} from './comparison-omissions.js';
import { canSendRace } from './reachable-states.js';
import { describeSharedCrashes, type FaultedUpdate, type SharedCrash, shareCrashes } from './shared-crashes.js';
import { listSpecialRaces, SPECIAL_RACES, type SpecialStates } from './special-races.js';
import {
  type ComparisonUse,
  createSuiteScenario,
  type DerivedScenario,
  type DerivedSuite,
  type SuiteInputs,
} from './suite.js';

/**
 * Writes the scenarios of the comparison, which checks that a race or a fault leaves the same state as some serial run.
 *
 * There are four kinds of scenario:
 * - A race of two operations that share data, such as `compare book + cancel`. All trials of a scenario start from one state, so the
 *   pair gets a scenario for each state: with a booking to cancel, without one ("state 2"), or after further updates ("state 3").
 * - A special race of such a pair, such as `compare book + book, near a limit`. See special-races.ts.
 * - A race of a read with itself, if that read writes.
 * - The faults at the steps of one update, such as `compare book + fault`. Updates with one write share a crash. See shared-crashes.ts.
 *
 * `scriptComparison` first plans each scenario, and then writes it. A plan lists trial scripts, and has a rank. Lower ranks run first,
 * because they are likelier to find a bug or cheaper to run. If each name stands for one request, a trial script and its scenario are:
 *
 *     {preparing: [book], together: [book, cancel], reads: [list]}
 *     {steps: [book, list], trials: {races: [[book, cancel]], reads: [list], wait: '100ms'}}
 *
 * `preparing` leads to the state, and `together` are the requests under test. `reads` has at most one read, which fills the caches before
 * the trials. `pilot` is the template from which each scenario copies the system's settings.
 *
 * Before any tracing, the caller uses the other two exports: `chooseComparisonUse` says whether to compare at all, and
 * `listNeededOperations` says which operations to trace.
 */

/**
 * Decides from the system file whether the comparison runs `alone`, is `added` to the user's checks, or does not run. In the last case
 * it is `possible` if `compare: true` would turn it on, and otherwise `off`.
 */
export function chooseComparisonUse(pilot: Scenario, hasAddedCheckers = false): ComparisonUse {
  const { spec, finalRead } = pilot.definition;
  const hasOwnCheck = hasAddedCheckers || spec.checks.some((name) => !BASIC_CHECKS.includes(name));
  if (spec.compare === false) return 'off';
  if (spec.compare !== undefined) return hasOwnCheck ? 'added' : 'alone';
  if (hasOwnCheck) return hasSavedStore(pilot) ? 'possible' : 'off';
  return hasSavedStore(pilot) || finalRead !== undefined ? 'alone' : 'off';
}

const titleOf = (subjects: readonly string[], suffix = '') =>
  `compare ${nameTrialSubject(subjects)}${suffix && `, ${suffix}`}`;

const nameState = (index: number) => (index > 0 ? `state ${index + 1}` : '');

/** Every way in which a title can end. A pair has at most three ordinary states. */
const TITLE_SUFFIXES = [...[0, 1, 2].map(nameState), ...Object.values(SPECIAL_RACES)];

/**
 * If the user asks for some scenarios by title, only their operations need to be traced. Which scenarios exist is known only after
 * tracing, so this tries every possible title. It returns undefined if all operations are needed, or if no title matches.
 */
export function listNeededOperations(inputs: ScriptInputs, isWanted: SuiteInputs['isWanted']): string[] | undefined {
  if (isWanted === undefined) return undefined;
  const { updates, reads } = listScriptedOperations(inputs);
  const candidates = [
    ...listOperationPairs(inputs),
    ...reads.map((name) => [name, name]),
    ...listFaultedUpdates(inputs).map((name) => [name]),
  ];
  const wanted = candidates.filter((subjects) => TITLE_SUFFIXES.some((suffix) => isWanted(titleOf(subjects, suffix))));
  const needed = [...new Set(wanted.flat())];
  return needed.length > 0 && needed.length < updates.length + reads.length ? needed : undefined;
}

/** Returns the updates that get trials with faults: all of them, if the system tolerates crashes or lost messages. */
function listFaultedUpdates(inputs: Pick<ScriptInputs, 'pilot'>): string[] {
  const { crashes, loss } = faultModelOf(inputs.pilot);
  return crashes || loss ? listScriptedOperations(inputs).updates : [];
}

/**
 * Returns a function that turns a rank into a priority, by adding 1/2 for the first starting state, 2/3 for the second, and so on.
 * Within a rank, scenarios with the same state thus follow each other, and can share its serial runs.
 */
function createPriorities(): (rank: number, steps: object[]) => number {
  const states: string[] = [];
  return (rank, steps) => {
    const key = canonicalJson(steps);
    if (!states.includes(key)) states.push(key);
    const place = states.indexOf(key) + 1;
    return rank + place / (place + 1);
  };
}

/**
 * These constants order the scenarios. A pair in its first state has one of the lowest ranks, which is the index of its kind in
 * `PAIR_KINDS`: the more the two operations conflict, the lower. Further states follow. Faults, and races for data in memory, come
 * last, because they must restart members. The exception is an update with several commits, which a fault often leaves half done.
 */
const SEVERAL_COMMITS_RANK = 1;
const FURTHER_STATE_RANK = PAIR_KINDS.length;
const LOSS_RANK = FURTHER_STATE_RANK + 1;
const FAULT_RANK = LOSS_RANK + 1;
const MEMORY_RANK = FAULT_RANK + 1;

/** What decides one scenario of the comparison. */
interface ScenarioPlan {
  /** Two operations for a race, or one for faults. */
  subjects: string[];
  /** They all prepare the same state. */
  trialScripts: readonly TrialScript[];
  /** The end of the title, which distinguishes the scenarios that have the same subjects. */
  suffix?: string;
  isFurtherState?: boolean;
  rank: number;
  /** Set if no read is sent before the trials, so that caches are still empty. */
  isCold?: boolean;
  /** Reads to send after each trial, which show data in a member's memory. */
  readsAfter?: object[] | undefined;
  /** For an update that no crash can tear: the keys of the scenario's `trials` that limit its crashes. */
  fewerCrashes?: { crashes: 'none' | 'one'; keeps?: string[] };
}

/**
 * Returns the scenarios, and what the report lists as not tested.
 * - Each of `pairs` has two operations (`subjects`), the `kind` of their conflict in the stores, and a `script()` that writes their requests.
 * - `model.found` lists the traced steps of all operations: the statements, commands and messages that each has caused.
 * - `special.writers` are the reads that write. `special.remembered` maps each update to the reads that show its effect from a cache in
 *   memory.
 *
 * An operation is "observed" if it was traced, which is so unless the user has asked only for other scenarios.
 */
export async function scriptComparison(
  suite: SuiteInputs,
  inputs: ScriptInputs,
  { all: pairs }: ChosenPairs,
  model: ServiceModel,
  special: SpecialStates,
): Promise<
  Pick<DerivedSuite, 'scenarios' | 'omissions' | 'unsharedTitles'> & Required<Pick<DerivedSuite, 'unobserved'>>
> {
  // A read that is always served from a cache in memory sends nothing to a store, so its pairs seem to share no data.
  const sharesMemory = ({ subjects: [update, read] }: OperationPair) => special.remembered.get(update)?.includes(read);
  const racedPairs = pairs.filter((pair) => sharesData(pair) || sharesMemory(pair));
  const faultedUpdates = listFaultedUpdates(inputs);
  const onlyObserved = (names: readonly string[]) => names.filter((name) => isObserved(inputs, name));
  const scripted = onlyObserved(faultedUpdates).map((name) => ({ name, scripts: scriptSingleRequests(inputs, name) }));
  const sharedCrashes: SharedCrash[] = [];
  for (const updates of groupUpdatesForCrashes(scripted, suite.isWanted))
    sharedCrashes.push(...(await shareCrashes(inputs, model, special, updates)));
  const races = racedPairs.flatMap((pair) => planPair(inputs, pair, model, special));
  const unreachable: ScenarioPlan[] = [];
  for (const plan of inputs.sharesMembers ? races.filter(({ isFurtherState }) => isFurtherState) : [])
    if (!(await canSendRace(model, plan.trialScripts[0]))) unreachable.push(plan);
  const plans = [
    ...races.filter((plan) => !unreachable.includes(plan)),
    ...onlyObserved(special.writers).map((name) => planWritingRead(inputs, name)),
    ...scripted.flatMap((update) => planFaultScenarios(inputs, update, model, sharedCrashes)),
  ];
  const prioritize = createPriorities();

  const unshared = pairs.filter((pair) => pair.kind === 'unshared' && !sharesMemory(pair)).map((pair) => pair.subjects);
  const unobserved = [
    ...pairs.filter(({ kind }) => kind === 'unobserved').map(({ subjects }) => subjects),
    ...faultedUpdates.filter((name) => !isObserved(inputs, name)).map((name) => [name]),
  ];
  return {
    scenarios: plans.map((plan) => writeScenario(suite, model, plan, prioritize)),
    unobserved: unobserved.map((subjects) => ({
      name: titleOf(subjects),
      title: titleOf(subjects),
      subject: nameTrialSubject(subjects),
    })),
    unsharedTitles: unshared.map((subjects) => titleOf(subjects)),
    omissions: [
      ...describeUnshared(unshared.map(nameTrialSubject)),
      ...describeUnreachable(unreachable.map(({ subjects }) => nameTrialSubject(subjects))),
      ...describeSharedCrashes(sharedCrashes),
      ...describeUnpreparedUsers(inputs, racedPairs),
      ...describeFaultsOnMemory(faultedUpdates, special),
      ...describeUnseen(inputs.pilot, model),
    ],
  };
}

/** Plans the races of one pair: one for each ordinary state, and the special ones. */
function planPair(
  inputs: ScriptInputs,
  { subjects, kind, script }: OperationPair,
  model: ServiceModel,
  special: SpecialStates,
): ScenarioPlan[] {
  const { listTrialScripts } = script();
  const trialScripts = listTrialScripts();
  return [
    ...planEachState(subjects, trialScripts, PAIR_KINDS.indexOf(kind)),
    ...listSpecialRaces(inputs, subjects, trialScripts, model, special).map((race) => ({
      subjects,
      trialScripts: race.trialScripts,
      suffix: SPECIAL_RACES[race.kind],
      rank: race.kind === 'memory' ? MEMORY_RANK : FURTHER_STATE_RANK,
      isCold: race.kind === 'cold' || race.kind === 'memory',
      readsAfter: race.readsAfter,
    })),
  ];
}

/** If the user asks for the faults of some updates by name, each of them gets a crash of its own. */
function groupUpdatesForCrashes(updates: FaultedUpdate[], isWanted: SuiteInputs['isWanted']): FaultedUpdate[][] {
  // A filter that matches a title without an operation, as `--only fault` does, matches the faults of every update.
  const wantsAll = isWanted === undefined || isWanted(titleOf(['']));
  if (wantsAll) return [updates];
  return updates.filter(({ name }) => isWanted(titleOf([name]))).map((update) => [update]);
}

/**
 * Plans the fault scenarios of one update. A shared crash belongs to the first scenario of the last update that shares it. All other
 * scenarios of those updates have only losses, and are left out if the system tolerates none.
 */
function planFaultScenarios(
  inputs: ScriptInputs,
  { name, scripts }: FaultedUpdate,
  model: ServiceModel,
  sharedCrashes: readonly SharedCrash[],
): ScenarioPlan[] {
  const plans = planEachState([name], scripts, rankFaults(model, name));
  const shared = sharedCrashes.find(({ updates }) => updates.includes(name));
  if (shared === undefined) return plans;
  const { updates, preparing, keeps } = shared;
  return plans.flatMap((plan, i): ScenarioPlan | [] => {
    if (i > 0 || name !== updates.at(-1))
      return faultModelOf(inputs.pilot).loss ? { ...plan, rank: LOSS_RANK, fewerCrashes: { crashes: 'none' } } : [];
    const trialScripts = plan.trialScripts.map((script) => ({ ...script, preparing }));
    return {
      ...plan,
      trialScripts,
      fewerCrashes: { crashes: 'one', ...(keeps.length > 0 && { keeps }) },
    };
  });
}

/** Groups the trial scripts by the state that they prepare. `rank` is that of the first state. */
function planEachState(subjects: string[], all: readonly TrialScript[], rank: number): ScenarioPlan[] {
  const byState = Map.groupBy(all, ({ preparing }) => canonicalJson(preparing));
  return [...byState.values()].map((trialScripts, i) => ({
    subjects,
    trialScripts,
    suffix: nameState(i),
    isFurtherState: i > 0,
    rank: i > 0 ? Math.max(rank, FURTHER_STATE_RANK) : rank,
  }));
}

/** A read that writes, for example to create a missing row, also races with itself. */
function planWritingRead(inputs: ScriptInputs, name: string): ScenarioPlan {
  const subjects = [name, name];
  const trialScripts = [scriptTrial(inputs, subjects, chooseMembers(inputs), { after: [] })];
  return { subjects, trialScripts, rank: FURTHER_STATE_RANK, isCold: true };
}

/** Converts a plan into the keys of a scenario file. */
function writeScenario(
  suite: SuiteInputs,
  model: ServiceModel,
  { subjects, trialScripts, suffix, rank, isCold, readsAfter, fewerCrashes }: ScenarioPlan,
  prioritize: ReturnType<typeof createPriorities>,
): DerivedScenario {
  // A trial waits for the longest delay that the traces show, plus a margin. Without a store, no traffic shows the work, so that is longer.
  const { shortest, unseenWork } = serviceWaitsOf(model.idle.isRealTime);
  const minWaitMs = (hasSavedStore(suite.pilot) ? shortest : unseenWork) / 1e6;
  const caused = model.found.filter(({ operation }) => subjects.includes(operation));
  const wait = toDuration(minWaitMs + estimateLagMs(caused, model.idle));
  const { preparing, reads } = trialScripts[0];
  // The scripts of one plan differ in the requests under test, for example in their arguments. Each distinct `together` is kept once.
  const distinct = new Map(trialScripts.map(({ together }) => [canonicalJson(together), together]));
  const requests = [...distinct.values()];
  // `breaks` is the scenario key for the requests that get faults.
  const tested = subjects.length > 1 ? { races: requests } : { breaks: requests.flat() };
  // Only the trials show whether one update works just before the other's background work, so every such pair may get faults.
  const faulted = listFaultedUpdates(suite);
  const earlyFaults = new Set(subjects).size > 1 && subjects.every((name) => faulted.includes(name));
  const steps = isCold ? preparing : [...preparing, ...reads];
  const trials = {
    ...tested,
    ...(reads.length > 0 && { reads }),
    ...(readsAfter && { readsAfter }),
    ...fewerCrashes,
    ...(earlyFaults && { earlyFaults }),
    wait,
    maxSteps: suite.maxSteps,
    ...(!suite.needsAllFindings && { brief: true }),
  };
  const title = titleOf(subjects, suffix);
  const size = estimateSize(suite.pilot, caused, requests, readsAfter !== undefined);
  return {
    ...createSuiteScenario(suite, title, title, { ...(steps.length > 0 && { steps }), trials }, model.leaseMs),
    priority: prioritize(rank, steps),
    contested: subjects.length > 1 ? listCommonWrites(caused, subjects) : undefined,
    size: { ...size, ...(fewerCrashes && { starts: Number(fewerCrashes.crashes === 'one') }) },
  };
}

function listCommonWrites(caused: ServiceModel['found'], subjects: readonly string[]): string[] {
  const [first, second] = subjects.map((name) =>
    caused
      .flatMap(({ operation, accesses }) => (operation === name ? accesses.filter(mayWrite) : []))
      .flatMap((write) => withoutResourceIds(write).resources ?? []),
  );
  return [...new Set(first.filter((name) => second.includes(name)))];
}

/** Returns the rank of an update's faults. They run early if one of its requests has several lasting effects, such as two commits. */
function rankFaults({ found }: ServiceModel, name: string): number {
  const requests = groupByRequest(found.filter(({ operation }) => operation === name));
  return requests.some((steps) => countLastingEffects(steps) > 1) ? SEVERAL_COMMITS_RANK : FAULT_RANK;
}

const SERIAL_RUNS_PER_SCRIPT = 4;
const FAULTS_PER_WRITE = 4;

/** Estimates the cost, for the forecast of the time. After its serial runs, a race is held at each step, or each write gets faults. */
function estimateSize(
  pilot: Scenario,
  caused: ServiceModel['found'],
  requests: readonly object[][],
  needsFreshMembers: boolean,
): NonNullable<DerivedScenario['size']> {
  const steps = [...new Map(caused.map((step) => [step.id, step])).values()];
  const isRace = requests[0].length > 1;
  const writes = steps.filter(({ effect }) => effect !== 'none').length;
  const disturbed = isRace ? requests.length * steps.length : FAULTS_PER_WRITE * writes;
  const trials = SERIAL_RUNS_PER_SCRIPT * requests.length + disturbed;
  // Without a store that can be restored, every trial starts the members again. Otherwise only a crash does.
  if (needsFreshMembers || !hasSavedStore(pilot)) return { trials, starts: trials };
  const hasCrashes = !isRace && faultModelOf(pilot).crashes;
  return { trials, starts: hasCrashes ? steps.filter(({ effect }) => effect === 'lasting').length : 0 };
}
