import { FAULT_KINDS } from '../../../history/fault-kinds.js';
import { createCpuBudget } from '../../../support/processes/hang-detector.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { type ScenarioSource, scenarioOfSeed } from '../explore/scenario-source.js';
import { formatSeedRange } from '../explore/seed-range.js';
import { withoutHungSeed } from '../explore/try-seeds.js';
import { runTrial, type TrialLimits } from '../shrink/necessity.js';
import { findNeededFaults, type NeededFault } from '../shrink/needed-faults.js';
import type { FailureNeed } from './exploration-progress.js';
import type { ExploreReport } from './explore-report.js';

/** Returns what the same command would search with `--nodes 1`, or undefined if that is impossible or its pilot fails. */
export type SingleNodePlanner = () => ScenarioSource | undefined;

const CPU_LIMIT_MS = 60_000;
const MAX_EVENTS_PER_RUN = 500_000;
/** The reruns of a failure that was not shrunk simulate about this many episodes. It takes seven runs to confirm one kind of fault. */
const EPISODE_LIMIT = 7;
const SINGLE_NODE_SEEDS = 5;
/** Most runs have split writes, so a program that cannot handle them fails in more than this share of the runs. */
const RARE_SHARE = 0.2;

/** Reruns the first failure of each rule under stronger assumptions, and returns by rule those under which it passes. */
export async function findFailureNeeds(
  { scenario, exploration, shrunk }: ExploreReport,
  rules: readonly string[],
  planSingleNode: SingleNodePlanner,
  signal: AbortSignal,
): Promise<Map<string, FailureNeed[]>> {
  const isSpent = createCpuBudget(CPU_LIMIT_MS);
  const isOutOfTime = () => signal.aborted || isSpent();
  const limits = {
    signal,
    maxEventsPerRun: MAX_EVENTS_PER_RUN,
    isOutOfTime,
    createCheckBudget: () => ({ isOver: isOutOfTime }),
  };
  const needs = new Map<string, FailureNeed[]>();
  let singleNode: FailureNeed[] | undefined;
  for (const rule of rules) {
    const [seed] = withoutHungSeed(exploration.tally.rules[rule]?.seeds ?? [], exploration.stop);
    if (seed === undefined || isOutOfTime()) continue;
    const file = shrunk.find((one) => one.rule === rule);
    const isShrunk = file !== undefined && 'shrunk' in file;
    const failing = isShrunk ? file.shrunk.evidence.scenario : scenarioOfSeed(scenario, seed);
    const isRare = !isShrunk && exploration.tally.rules[rule]!.runs < RARE_SHARE * exploration.tally.runs;
    const hostKinds = scenario.generator?.profile.faultKinds;
    const episodes = isShrunk ? undefined : failing.workload?.episodes;
    const maxReruns = episodes && Math.round(EPISODE_LIMIT / episodes.length);
    const found = (await findNeededFaults(failing, rule, limits, { hostKinds, isRare, maxReruns })).map(
      describeNeededFault,
    );
    if (failing.nodes.length > 1 && !isOutOfTime()) {
      singleNode ??= await trySingleNode(planSingleNode(), seed, rule, limits);
      found.push(...singleNode);
    }
    needs.set(rule, found);
  }
  return needs;
}

function describeNeededFault({ kind, reruns, isConclusive, ranOutOfTime }: NeededFault): FailureNeed {
  const { label, search } = FAULT_KINDS[kind];
  const count = pluralize(reruns, 'rerun');
  const doubt = ranOutOfTime ? 'time ran out before that was confirmed' : 'also depends on timing';
  const finding = isConclusive
    ? `fails only with ${label}: ${count} passed without`
    : `passes without ${label} in ${count}, but ${doubt}`;
  const inSystemFile = search?.tolerates ? `, or tolerates: {${search.tolerates}: false} in a system file` : '';
  const setting = `--without-faults ${kind}${inSystemFile}`;
  return { kind, reruns, conclusive: isConclusive, summary: `${finding}. To rule that out, use ${setting}` };
}

async function trySingleNode(
  source: ScenarioSource | undefined,
  first: number,
  rule: string,
  limits: TrialLimits,
): Promise<FailureNeed[]> {
  if (source === undefined) return [];
  for (let seed = first; seed < first + SINGLE_NODE_SEEDS; seed++) {
    if (limits.isOutOfTime()) return [];
    if ((await runTrial(() => scenarioOfSeed(source, seed), rule, limits)).result !== 'pass') return [];
  }
  const summary = `passes with --nodes 1 on ${formatSeedRange({ first, count: SINGLE_NODE_SEEDS })}`;
  return [{ kind: 'nodes', reruns: SINGLE_NODE_SEEDS, conclusive: false, summary }];
}
