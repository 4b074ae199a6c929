import { GIVEN_CLIENT, harnessOf } from '../../../src/history/event.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import type { Findings } from '../../base/checker.js';
import type { Explanation } from '../../base/findings.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { auditModel } from './audit-model.js';
import { type ModelFailure, type ModelProblem, type ModelTask, withoutLostReads } from './check.js';
import { contrastWithModel, stepOfModelCall } from './explain-model.js';
import { type LevelResult, searchLevel, type WholeModel, type WrappedModel } from './level-search.js';
import { hasSeenUpdate } from './model-observations.js';
import { declaresOneOrder, orderUpdates } from './update-order.js';

export interface SerialOrderRequest {
  /** Which order of the calls the serial one must keep. */
  keeps: 'none' | 'session' | 'real-time';
  /** Set if the level that was asked for allows some histories without a serial order. */
  weakerLevel?: string | undefined;
}

const RULE = 'no-order';

/**
 * Checks that the operations have some serial order. Orders that are closer to real time are easier to find, so it tries a
 * linearization, then lets the reads come early, and then every call. Of these, only the last can refute, and only a small history.
 */
export function serializeWithModel(problem: ModelProblem, { keeps, weakerLevel }: SerialOrderRequest): Findings {
  const { guarded, history } = problem;
  const tasks = withoutLostReads(problem, problem.tasks);
  const wrap = keeps === 'session' ? (model: WholeModel) => keepSessionOrder(problem, tasks, model) : undefined;
  const mayComeEarly = [({ op }: ModelTask) => guarded.isRead(op), () => true];
  let searched = tasks;
  let result: LevelResult = searchLevel(problem, tasks, keeps === 'real-time' ? 1 : 0.3);
  // A declared level also puts the updates in real-time order. That can be refuted in a far longer history.
  const isDeclared =
    weakerLevel === undefined && history.header.config.consistency !== undefined && declaresOneOrder(history.header);
  const ofUpdates = isDeclared && result.is !== 'found' ? orderUpdates(problem, tasks) : undefined;
  const isOfUpdates = ofUpdates?.result.is === 'refuted';
  if (isOfUpdates) ({ result, updates: searched } = ofUpdates);
  for (const mayMove of keeps === 'real-time' || isOfUpdates ? [] : mayComeEarly) {
    if (result.is === 'found') break;
    searched = invokeEarly(problem, tasks, mayMove);
    result = searchLevel(problem, searched, 0.5, wrap);
  }

  const findings = problem.createFindings();
  problem.allowWork(Infinity);
  const counts = { observations: tasks.filter((task) => hasSeenUpdate(problem, task)).length };
  if (result.is === 'found') return problem.noteAnytime(findings.done(counts), result.usedAnytime);
  const doubt = result.is === 'undecided' ? result.doubt : auditModel(problem, searched, result.failure);
  if (doubt !== undefined) findings.unjudged(RULE, doubt.reason, doubt.why, doubt.code);
  else if (weakerLevel !== undefined)
    findings.unjudged(
      RULE,
      'ambiguous',
      `the operations have no serial order, and a model cannot show whether ${weakerLevel} allows that`,
    );
  else if (result.is === 'refuted')
    findings.violation(
      RULE,
      ...explainMissingOrder(problem, searched, result.failure, isOfUpdates ? 'updates' : keeps),
    );
  return findings.done(counts);
}

/** The requests of `given` stay first. The final reads stay last, unless they show that some replica was still behind. */
function invokeEarly(
  problem: ModelProblem,
  tasks: readonly ModelTask[],
  mayMove: (task: ModelTask) => boolean,
): ModelTask[] {
  const { history, calls } = problem;
  const sentBy = (client: string) => tasks.filter(({ operation }) => calls[operation].process === client);
  const given = sentBy(GIVEN_CLIENT);
  const finalReads = sentBy(harnessOf(history.header));
  const results = finalReads.flatMap(({ operation, end }) => (end === undefined ? [] : calls[operation]));
  const haveAgreed = Map.groupBy(results, ({ f, input }) => canonicalJson([f, input]))
    .values()
    .every((alike) => new Set(alike.map(({ output }) => canonicalJson(output))).size === 1);
  const fixed = new Set([...given, ...(haveAgreed && runMilestonesOf(history).unsettled < 0 ? finalReads : [])]);
  const start = (given.at(-1)?.end ?? -1) + 0.5;
  return tasks.map((task) =>
    mayMove(task) && !fixed.has(task) ? { ...task, invoke: Math.min(task.invoke, start) } : task,
  );
}

/** The state also counts the completed operations of each session that have been placed. */
function keepSessionOrder(
  { history, calls }: ModelProblem,
  tasks: readonly ModelTask[],
  model: WholeModel,
): WrappedModel<[unknown, number[]]> {
  const completed = tasks.filter(({ end }) => end !== undefined);
  const sessions = [...Map.groupBy(completed, ({ operation }) => history.process[calls[operation].invoke]).values()];
  const places = new Map(
    sessions.flatMap((own, session) => own.map((task, rank) => [task, { session, rank }] as const)),
  );
  return {
    initialStates: [[model.initialStates[0], sessions.map(() => 0)]],
    unwrap: ([state]) => state,
    step([state, placed], index) {
      const place = places.get(tasks[index]);
      if (place !== undefined && placed[place.session] !== place.rank) return [];
      const counts = place === undefined ? placed : placed.with(place.session, place.rank + 1);
      return model.step(state, tasks[index].op).map((next) => [next, counts]);
    },
  };
}

const MAX_LISTED_OPERATIONS = 8;

const ORDER_NAMES = {
  updates: 'No order of the updates that respects real time gives all their results, as "consistency" requires',
  none: 'No order of the operations gives all their results, whenever they were sent',
  session: "No order of the operations that keeps each client's order gives all their results",
  'real-time': 'No order of the operations that respects real time gives all their results',
};

function explainMissingOrder(
  problem: ModelProblem,
  tasks: readonly ModelTask[],
  { task, states }: ModelFailure,
  order: keyof typeof ORDER_NAMES,
): Explanation {
  const { calls } = problem;
  const stuck = calls[task.operation];
  const others = tasks
    .map(({ operation }) => calls[operation])
    .filter((call) => call !== stuck && call.invoke < stuck.end);
  return [
    `${ORDER_NAMES[order]}. ${contrastWithModel(problem, task, states)}`,
    ...others.slice(-MAX_LISTED_OPERATIONS).map((call) => stepOfModelCall(call)),
    stepOfModelCall(stuck, 'which fits no order with those'),
  ];
}
