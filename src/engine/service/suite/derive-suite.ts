import { SERIAL_ADAPTER_ADVICE } from '../../../../checkers/compare/obligations.js';
import type { FaultKind } from '../../../history/fault-kinds.js';
import { nameMembersByGroup } from '../../../runtime/members/api/members.js';
import { pluralize } from '../../../support/pluralize.js';
import { toDuration } from '../../explore/generate/draws.js';
import { restrictSerialOperations, thinkTimeFor } from '../../explore/generate/load.js';
import { hasServerGroup, whyNoProxies } from '../../run/proxy-use.js';
import type { Scenario } from '../../scenario/scenario.js';
import {
  type OperationScript,
  scriptAllInTurn,
  scriptEachAlone,
  scriptEachPair,
} from '../observe/operation-scripts.js';
import { isRaceSentInTurn } from '../observe/serial-adapter.js';
import { DEFAULT_MAX_PAIRS } from '../plan/choose-steps.js';
import { LONG_WAIT } from '../waits.js';
import { chooseComparisonUse, scriptComparison } from './comparison.js';
import { listGroupFaults } from './group-faults.js';
import { holdEachRace } from './pair-holds.js';
import { breakEveryStep } from './step-faults.js';
import {
  createSuiteScenario,
  type DerivedScenario,
  type DerivedSuite,
  isToleratedAt,
  type ScriptTracer,
  type SuiteInputs,
} from './suite.js';

const NEEDS_RULES = 'Outages of groups, and more than two requests at once: that needs rules under "checks".';
const COMPARISON_HINT = 'Whether races and faults leave the state of a serial run: that needs "compare: true".';
const UNSEEN_OVERLAPS = 'Whether the adapter lets the requests of a race overlap: that needs --sim.';

const FAULT_LOAD_OPERATIONS = 30;
const FORMER_MAX_PAIRS = 20;

export async function deriveSuite(inputs: SuiteInputs, trace: ScriptTracer): Promise<DerivedSuite> {
  const { pilot, setup, profile, maxPairs = DEFAULT_MAX_PAIRS } = inputs;
  const comparison = chooseComparisonUse(pilot, inputs.hasAddedCheckers);
  const isCompared = comparison === 'alone' || comparison === 'added';
  const hasLeader = 'lead' in profile.events;
  const tracing = { pilot, setup, waits: chooseWaits(pilot, hasLeader), hasLeader };
  const obstacle = whyNoTraces(pilot, isCompared);
  const broken = obstacle === undefined ? await breakEveryStep(inputs, tracing, trace) : undefined;
  const scriptInputs = pilot.host === 'sim' ? tracing : { ...tracing, waits: broken?.traced?.waits ?? BLIND_WAITS };
  const prepared = { ...scriptInputs, preparations: broken?.traced?.preparations };
  const serial = [...scriptEachAlone(prepared), ...scriptAllInTurn(scriptInputs)];
  const pairs = scriptEachPair(prepared);
  const chosenPairs = pairs.slice(0, maxPairs);
  const compared =
    isCompared && broken?.traced ? scriptComparison(prepared, chosenPairs, broken.traced, inputs.maxSteps) : undefined;
  const trials = (compared?.scripts ?? []).map(({ title, fields }) => ({
    ...createSuiteScenario(inputs, title, title, fields, broken!.leaseMs),
    mayBeNew: true,
  }));
  const whyUnknown =
    broken?.whyUnknown ?? (isCompared && !broken ? `the comparison needs --sim, because ${obstacle}.` : undefined);
  const common = {
    comparison,
    isTraced: broken?.traced !== undefined,
    unsharedTitles: compared?.unsharedTitles,
    whyUnknown,
    hasUnknownSteps: whyUnknown !== undefined,
  };
  const omissions = [
    ...describeOmittedPairs(pairs, maxPairs),
    ...(broken?.omissions ?? [
      `A crash and a lost reply at each step of an operation: that needs --sim, because ${obstacle}.`,
    ]),
    ...(compared?.omissions ?? []),
  ];
  if (comparison === 'alone' && trials.length > 0)
    return { ...common, scenarios: trials, omissions: [...omissions, NEEDS_RULES] };
  // Nothing could check the other scenarios, and one shows why the members do not work.
  if (comparison === 'alone' && broken !== undefined && broken.traced === undefined) {
    const scenarios = serial
      .slice(0, 1)
      .map(({ name, title, steps }) => createSuiteScenario(inputs, name, title, { steps }));
    return { ...common, scenarios, omissions, isDiagnostic: true };
  }
  const races = [...chosenPairs, ...chosenPairs.flatMap(({ variants }) => variants)];
  const holds = broken?.traced && (await holdEachRace(races, broken.traced, inputs.maxSteps));
  const [race] = races;
  const preventsRaces = !isCompared && holds && race && (await isRaceSentInTurn(inputs, race, trace));
  if (preventsRaces) {
    omissions.push(`Races: the adapter sent the requests of "${race.title}" one at a time.`);
    common.whyUnknown ??= `the requests of "${race.title}" never overlapped. ${SERIAL_ADAPTER_ADVICE}.`;
    common.hasUnknownSteps = true;
  }
  if (race && obstacle !== undefined && pilot.members!.adapter !== undefined) omissions.push(UNSEEN_OVERLAPS);
  const operations = Math.min(60, profile.shape.contentionOperations ?? Infinity);
  return {
    ...(broken?.steps !== undefined && { steps: broken.steps }),
    ...common,
    scenarios: [
      ...[...serial, ...races].map(({ name, title, steps, mayBeNew }, i) => ({
        ...createSuiteScenario(inputs, name, title, { steps }),
        mayBeNew: mayBeNew || i >= serial.length + FORMER_MAX_PAIRS,
      })),
      createSuiteScenario(inputs, 'concurrent requests', 'concurrent requests', {
        workload: { ...chooseLoad(inputs, 3, false, 3), operations },
        ...(pilot.host === 'sim' && { network: { delay: { exponential: '1ms' } } }),
      }),
      ...(broken?.scenarios ?? []),
      ...(holds?.chosen ?? []).map(({ name, title, steps, faults }) => ({
        ...createSuiteScenario(inputs, name, title, { steps, faults }),
        mayBeNew: true,
      })),
      ...faultEachGroup(inputs, broken?.lagMs ?? 0, broken?.leaseMs ?? 0),
      ...trials,
    ],
    omissions: [...omissions, ...(holds?.omissions ?? []), ...(comparison === 'possible' ? [COMPARISON_HINT] : [])],
  };
}

/** The members of a cluster advertise their own addresses, so proxies would not see their traffic. */
function whyNoTraces(pilot: Scenario, isCompared: boolean): string | undefined {
  if (pilot.host === 'sim') return undefined;
  return isCompared || hasServerGroup(pilot) ? whyNoProxies(pilot) : 'no group has "use" or "url"';
}

function describeOmittedPairs(pairs: readonly OperationScript[], limit: number): string[] {
  const names = pairs.slice(limit).map(({ subjects }) => subjects.join(' and '));
  const omitted = `${pluralize(names.length, 'pair')} of operations beyond the limit of ${limit}`;
  return names.length === 0 ? [] : [`${omitted} (--max-pairs ${pairs.length} tries all): ${names.join(', ')}.`];
}

/** For runs in real time whose traffic is not seen. */
const BLIND_WAITS = { between: '200ms', last: '1s' };
const MAX_WAIT_MS = 120_000;

/** A run waits for the deliveries that its traffic announces. A script must itself outlast the others, as of a stalled job. */
function chooseWaits({ host, limits, definition }: Scenario, hasLeader: boolean): { between: string; last: string } {
  // A leader's heartbeats make waiting costly.
  const usualMs = hasLeader ? 5000 : LONG_WAIT / 1e6;
  const lastMs = definition.limits?.patience === undefined ? usualMs : limits.patience! / 1e6;
  return { between: host === 'sim' ? '2s' : '1s', last: toDuration(Math.min(lastMs, MAX_WAIT_MS)) };
}

/** `gapMs` is the mean time between two requests of any clients. */
function chooseLoad({ pilot, setup }: SuiteInputs, clientsPerMember: number, hasFaults: boolean, gapMs: number) {
  const clients = setup.clients ?? Math.max(2, setup.nodes) * clientsPerMember;
  const load = { clients, think: thinkTimeFor(gapMs * clients), mix: pilot.workload!.mix, calm: 'all' };
  const route = setup.anyNode ? 'any' : 'own';
  return restrictSerialOperations({ ...load, route, ...(setup.amount && { amount: setup.amount }) }, setup, hasFaults);
}

function faultEachGroup(inputs: SuiteInputs, lagMs: number, leaseMs: number): DerivedScenario[] {
  const { pilot, setup, profile } = inputs;
  const loadFor = (ms: number) => ({
    ...chooseLoad(inputs, 2, true, ms / FAULT_LOAD_OPERATIONS),
    duration: toDuration(ms),
  });
  const groups = Object.entries(nameMembersByGroup(pilot.members!.members));
  const placeOf = (member: string) => {
    const [group, peers = pilot.nodes.map(({ id }) => id)] = groups.find(([, all]) => all.includes(member)) ?? [];
    return { group, peers };
  };
  const { failoverGroups = [] } = profile.operator ?? {};
  const hasSpare = (profile.operator?.shardSize ?? setup.nodes) > 1;
  const [shard] = Object.keys(pilot.definition.spec.members!.shards ?? {});
  const leaders = 'lead' in profile.events && setup.nodes > 1 ? [shard ? `leader of ${shard}` : 'leader'] : [];
  const first = pilot.nodes[0].id;
  const suits = (kind: FaultKind, member: string): boolean => {
    if (kind === 'replace' || kind === 'wipe') return member === first && hasSpare;
    if (kind === 'failover') return failoverGroups.includes(placeOf(member).group ?? '');
    if (kind === 'action') return member === first;
    return !leaders.includes(member) || ['pause', 'partition', 'crash'].includes(kind);
  };
  return [first, ...leaders, ...groups.flatMap(([, members]) => members.slice(0, 1))].flatMap((member) => {
    const allows = (kind: FaultKind) => suits(kind, member) && isToleratedAt(inputs, kind, member);
    return listGroupFaults(member, placeOf(member), allows, profile.operator?.actions ?? [], lagMs).map(
      ({ kind, title, faults, durationMs, detectionMs = 0 }) =>
        createSuiteScenario(
          inputs,
          `${kind} ${member}`,
          title,
          { workload: loadFor(durationMs), faults },
          detectionMs + leaseMs,
        ),
    );
  });
}
