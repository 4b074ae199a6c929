import { BASIC_CHECKS } from '../../../../checkers/registry.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { nameTrialSubject } from '../../../history/trials.js';
import { hasSavedStore } from '../../../runtime/members/api/members.js';
import { groupByKey } from '../../../support/collections.js';
import { joinWithAnd } from '../../../support/format-text.js';
import { pluralize } from '../../../support/pluralize.js';
import { toDuration } from '../../explore/generate/draws.js';
import { faultModelOf } from '../../scenario/conditions.js';
import type { Scenario } from '../../scenario/scenario.js';
import { estimateLagMs } from '../model/wire-steps.js';
import {
  isObserved,
  listOperationPairs,
  listScriptedOperations,
  type Meeting,
  scriptMeeting,
  scriptSingleRequests,
} from '../observe/operation-scripts.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { chooseMembers } from '../observe/step-writer.js';
import { serviceWaitsOf } from '../waits.js';
import { type ChosenPairs, type OperationPair, PAIR_KINDS, sharesData } from './choose-pairs.js';
import { listSpecialRaces, SPECIAL_RACES, type SpecialStates } from './special-races.js';
import {
  type ComparisonUse,
  createSuiteScenario,
  type DerivedScenario,
  type DerivedSuite,
  type SuiteInputs,
} from './suite.js';

/** Writes the scenarios of the comparison: one for each pair of operations, and one for the faults of each update. */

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

/** A pair starts from the usual state, an earlier one, a later one, or a special one. */
const TITLE_SUFFIXES = [...[0, 1, 2].map(nameState), ...Object.values(SPECIAL_RACES)];

/** The first version of the suite with special races. See `DerivedScenario.since`. */
const SPECIAL_SINCE = 4;

/** Returns the operations of the scenarios that the user may have asked for, or undefined for all. */
export function listNeededOperations(inputs: ScriptInputs, isWanted: SuiteInputs['isWanted']): string[] | undefined {
  if (isWanted === undefined) return undefined;
  const { updates, reads } = listScriptedOperations(inputs);
  const candidates = [
    ...listOperationPairs(inputs),
    ...reads.map((name) => [name, name]),
    ...listBrokenUpdates(inputs).map((name) => [name]),
  ];
  const wanted = candidates.filter((subjects) => TITLE_SUFFIXES.some((suffix) => isWanted(titleOf(subjects, suffix))));
  const needed = [...new Set(wanted.flat())];
  return needed.length > 0 && needed.length < updates.length + reads.length ? needed : undefined;
}

function listBrokenUpdates(inputs: ScriptInputs): string[] {
  const { crashes, loss } = faultModelOf(inputs.pilot);
  return crashes || loss ? listScriptedOperations(inputs).updates : [];
}

/**
 * The order of the queue. Each pair is tried in its first state before any gets a further one. Most faults, and data in memory,
 * come last, because they cost starts. Within a rank, scenarios with the same state follow each other, because they share its serial runs.
 */
function createPriorities(): (rank: number, steps: object[]) => number {
  const states: string[] = [];
  return (rank, steps) => {
    const key = canonicalJson(steps);
    const place = states.includes(key) ? states.indexOf(key) + 1 : states.push(key);
    return rank + place / (place + 1);
  };
}

/** An update with several commits often fails a fault, so it follows the likeliest pairs although it costs starts. */
const SEVERAL_COMMITS_RANK = 1;
const FURTHER_STATE_RANK = PAIR_KINDS.length;
const FAULT_RANK = FURTHER_STATE_RANK + 1;
const MEMORY_RANK = FAULT_RANK + 1;

interface ScenarioSettings {
  suffix?: string;
  rank: number;
  since: number;
  isCold?: boolean;
  readsAfter?: object[] | undefined;
}

export function scriptComparison(
  suite: SuiteInputs,
  inputs: ScriptInputs,
  { all: pairs }: ChosenPairs,
  model: ServiceModel,
  special: SpecialStates,
): Pick<DerivedSuite, 'scenarios' | 'omissions' | 'unsharedTitles'> & Required<Pick<DerivedSuite, 'unobserved'>> {
  const { pilot } = inputs;
  const { shortest, unseenWork } = serviceWaitsOf(model.idle.isRealTime);
  const leastWaitMs = (hasSavedStore(pilot) ? shortest : unseenWork) / 1e6;
  const prioritize = createPriorities();

  /** The trials of one scenario start from one state. Unless that `isCold`, a read has warmed it. */
  function scriptScenario(
    subjects: string[],
    meetings: readonly Meeting[],
    { suffix, rank, since, isCold, readsAfter }: ScenarioSettings,
  ): DerivedScenario {
    const caused = model.found.filter(({ operation }) => subjects.includes(operation));
    const wait = toDuration(leastWaitMs + estimateLagMs(caused, model.idle));
    const [{ preparing, reads }] = meetings;
    const requests = [...new Map(meetings.map(({ together }) => [canonicalJson(together), together])).values()];
    const tested = subjects.length > 1 ? { races: requests } : { breaks: requests.flat() };
    const steps = isCold ? preparing : [...preparing, ...reads];
    const trials = {
      ...tested,
      ...(reads.length > 0 && { reads }),
      ...(readsAfter && { readsAfter }),
      wait,
      maxSteps: suite.maxSteps,
    };
    const title = titleOf(subjects, suffix);
    return {
      ...createSuiteScenario(suite, title, title, { ...(steps.length > 0 && { steps }), trials }, model.leaseMs),
      since,
      priority: prioritize(rank, steps),
      size: estimateSize(pilot, caused, requests, readsAfter !== undefined),
    };
  }

  function scriptStates(subjects: string[], meetings: readonly Meeting[], rank: number, since = 2): DerivedScenario[] {
    return [...groupByKey(meetings, ({ preparing }) => canonicalJson(preparing)).values()].map((own, i) =>
      scriptScenario(subjects, own, {
        suffix: nameState(i),
        rank: i > 0 ? Math.max(rank, FURTHER_STATE_RANK) : rank,
        since: Math.max(2, since),
      }),
    );
  }

  function scriptPair({ subjects, kind, script }: OperationPair): DerivedScenario[] {
    const { listMeetings, since } = script();
    const meetings = listMeetings();
    return [
      ...scriptStates(subjects, meetings, PAIR_KINDS.indexOf(kind), since),
      ...listSpecialRaces(inputs, subjects, meetings, model, special).map((race) =>
        scriptScenario(subjects, race.meetings, {
          suffix: SPECIAL_RACES[race.kind],
          rank: race.kind === 'memory' ? MEMORY_RANK : FURTHER_STATE_RANK,
          since: SPECIAL_SINCE,
          isCold: race.kind === 'cold' || race.kind === 'memory',
          readsAfter: race.readsAfter,
        }),
      ),
    ];
  }

  /** A read that writes also races with itself. */
  function scriptWritingRead(name: string): DerivedScenario {
    const meeting = scriptMeeting(inputs, [name, name], chooseMembers(inputs), { after: [] });
    return scriptScenario([name, name], [meeting], { rank: FURTHER_STATE_RANK, since: SPECIAL_SINCE, isCold: true });
  }

  // A read that a cache in memory has served in all of its traces seems to share nothing.
  const sharesMemory = ({ subjects: [update, read] }: OperationPair) => special.remembered.get(update)?.includes(read);
  const unshared = pairs.flatMap((pair) => (pair.kind === 'unshared' && !sharesMemory(pair) ? [pair.subjects] : []));
  const broken = listBrokenUpdates(inputs);
  const unobserved = [
    ...pairs.flatMap(({ subjects, kind }) => (kind === 'unobserved' ? [subjects] : [])),
    ...broken.flatMap((name) => (isObserved(inputs, name) ? [] : [[name]])),
  ];
  const dependent = listScriptedOperations(inputs).updates.filter(
    (name) => pilot.definition.operations[name]?.references?.length,
  );
  return {
    scenarios: [
      ...pairs.filter((pair) => sharesData(pair) || sharesMemory(pair)).flatMap(scriptPair),
      ...special.writers.filter((name) => isObserved(inputs, name)).map(scriptWritingRead),
      ...broken.flatMap((name) =>
        isObserved(inputs, name)
          ? scriptStates([name], scriptSingleRequests(inputs, name), rankFaults(model, name))
          : [],
      ),
    ],
    unobserved: unobserved.map((subjects) => ({
      name: titleOf(subjects),
      title: titleOf(subjects),
      subject: nameTrialSubject(subjects),
    })),
    unsharedTitles: unshared.map((subjects) => titleOf(subjects)),
    omissions: [
      ...describeUnshared(unshared.map(nameTrialSubject)),
      ...(dependent.length === 0
        ? []
        : [
            `Races of ${joinWithAnd(dependent)} with any background work of the request that supplies an argument: the comparison lets that work finish first.`,
          ]),
      ...describeFaultsOnMemory(broken, special),
      ...describeUnseen(pilot, model),
    ],
  };
}

function rankFaults({ found }: ServiceModel, name: string): number {
  const writes = found.filter(({ operation, effect }) => operation === name && effect === 'lasting');
  return new Set(writes.map(({ id }) => id)).size > 1 ? SEVERAL_COMMITS_RANK : FAULT_RANK;
}

/** Each request runs alone a few times. A race holds each step of its requests, and a fault breaks each write in a few ways. */
function estimateSize(
  pilot: Scenario,
  caused: ServiceModel['found'],
  requests: readonly object[][],
  needsFreshMembers: boolean,
): DerivedScenario['size'] {
  const steps = [...new Map(caused.map((step) => [step.id, step])).values()];
  const isRace = requests[0].length > 1;
  const writes = steps.filter(({ effect }) => effect !== 'none').length;
  const trials = 4 * requests.length + (isRace ? requests.length * steps.length : 4 * writes);
  const crashes =
    isRace || !faultModelOf(pilot).crashes ? 0 : steps.filter(({ effect }) => effect === 'lasting').length;
  return { trials, starts: needsFreshMembers || !hasSavedStore(pilot) ? trials : crashes };
}

/** A large API has hundreds of such pairs. They are all those that have no scenario. */
const MAX_NAMED_PAIRS = 12;

function describeUnshared(pairs: readonly string[]): string[] {
  const names = pairs.length > MAX_NAMED_PAIRS ? `, such as ${pairs[0]}` : `: ${pairs.join(', ')}`;
  return pairs.length === 0
    ? []
    : [`The comparison of ${pluralize(pairs.length, 'pair')} with no table or key in common${names}.`];
}

function describeFaultsOnMemory(broken: readonly string[], { remembered }: SpecialStates): string[] {
  return broken.flatMap((name) => {
    const reads = remembered.get(name) ?? [];
    return reads.length > 0
      ? `Whether ${joinWithAnd(reads)} may answer from stale memory after a fault in ${name}.`
      : [];
  });
}

function describeUnseen({ members }: Scenario, { found }: ServiceModel): string[] {
  const called = new Set(found.flatMap(({ route, accesses }) => (accesses.length > 0 ? route.split(' ')[1] : [])));
  const unsaved = [...called].filter((name) => members!.members.groups?.[name]?.state === undefined);
  const undecoded = found.flatMap(({ exchange, route }) => (exchange.message ? [] : route.replace(' ', ' to ')));
  return [
    ...unsaved.map(
      (name) => `The comparison of the data that the group ${name} keeps itself: that needs its key "state".`,
    ),
    ...(undecoded.length === 0
      ? []
      : [`The comparison at the steps from ${joinWithAnd([...new Set(undecoded)])}: their protocol is not decoded.`]),
  ];
}
