import { findWitnessError } from '../../../checkers/engines/order/witness.js';
import { tightenDeadlines } from '../../../checkers/engines/registers/deadlines.js';
import { listFreeStartValues } from '../../../checkers/engines/registers/free-start.js';
import { createRegisterWork } from '../../../checkers/engines/registers/meter.js';
import { createRegisterModel } from '../../../checkers/engines/registers/model.js';
import { projectOntoValue } from '../../../checkers/engines/registers/projection.js';
import { buildRegisterGraph } from '../../../checkers/engines/registers/register-graph.js';
import { searchRegister } from '../../../checkers/engines/registers/search.js';
import { buildTextGraph } from '../../../checkers/engines/registers/text-graph.js';
import { assignCallBits, buildTimeline } from '../../../checkers/engines/registers/timeline.js';
import { refuteWindow } from '../../../checkers/engines/registers/window.js';
import {
  generateRegisterHistory,
  type RandomBelow,
  type RegisterHistory,
  type RegisterKind,
} from '../../generators/linearizability/register-histories.js';
import { isLinearizableByBruteForce } from './brute-force.js';

/** `wrong` contradicts the reference, and includes a witness that does not replay. */
export interface RegisterTrial {
  outcome: 'linearizable' | 'violation' | 'unknown' | 'wrong';
  history: RegisterHistory;
}

const MAX_STEPS = 3e6;

/** Compares the register search with brute force on a tiny history. One in five may start with any value. */
export function compareRegisterSearch(kind: RegisterKind, maxSize: number, below: RandomBelow): RegisterTrial {
  const history = generateRegisterHistory(kind, 2 + below(maxSize - 1), below(5), below);
  const { tasks } = history;
  let referenceStates = history.initialStates;
  if (kind !== 'lock' && below(5) === 0) {
    history.initialStates = listFreeStartValues(tasks, kind === 'text' ? '' : null);
    const prefixesOf = (text: string) => Array.from({ length: text.length + 1 }, (_, length) => text.slice(0, length));
    const found = tasks.flatMap(({ op: { expected = null } }) =>
      kind === 'text' ? prefixesOf(expected ?? '') : [expected],
    );
    referenceStates = [...new Set(['unmentioned', ...found])];
  }
  const isLinearizable = isLinearizableByBruteForce(createRegisterModel(referenceStates), tasks);
  const outcome = searchWithRandomOptions(history, below);
  return { history, outcome: outcome === (isLinearizable ? 'violation' : 'linearizable') ? 'wrong' : outcome };
}

/**
 * Checks that nothing refutes a history that is linearizable by construction. The search seldom needs windows or
 * projections on such a history, so they are also tried directly.
 */
export function tryToRefuteRegister(kind: RegisterKind, maxSize: number, below: RandomBelow): RegisterTrial {
  const history = generateRegisterHistory(kind, 4 + below(maxSize - 3), 0, below);
  const outcome = searchWithRandomOptions(history, below);
  return { history, outcome: outcome === 'violation' || isAnyWindowRefuted(kind, history, below) ? 'wrong' : outcome };
}

function searchWithRandomOptions({ tasks, initialStates }: RegisterHistory, below: RandomBelow) {
  const search = searchRegister(tasks, initialStates, {
    tightensDeadlines: below(2) === 0,
    triesDepthFirst: below(4) === 0,
    findsStaleReads: below(4) === 0,
    checkpointInterval: 2 ** below(5),
    initialWidth: 1 + below(2),
    projectionLevel: 2 + below(3),
  });
  let next = search.next();
  for (let steps = 0; !next.done; next = search.next()) if ((steps += next.value.steps) > MAX_STEPS) return 'unknown';
  const result = next.value;
  if (result === 'unsupported' || 'linearized' in result) return 'unknown';
  if ('reason' in result) return 'violation';
  const error = findWitnessError({ model: createRegisterModel(initialStates), tasks }, result.order);
  return error === undefined ? 'linearizable' : 'wrong';
}

function isAnyWindowRefuted(
  kind: RegisterKind,
  { tasks, initialStates }: RegisterHistory,
  below: RandomBelow,
): boolean {
  const graph =
    kind === 'text' ? buildTextGraph(tasks, initialStates as string[]) : buildRegisterGraph(tasks, initialStates);
  if ('reason' in graph) return true;
  if (below(2) === 0) tightenDeadlines(graph);
  const timeline = buildTimeline(graph);
  assignCallBits(timeline);
  const last = timeline.events.length - 1;
  if (last < 0) return false;
  const projection = graph.hasAmbiguousEffects
    ? timeline
    : projectOntoValue(timeline, 1 + below(graph.values.length - 1));
  return [timeline, timeline, projection].some((view, attempt) => {
    const first = attempt === 0 ? 0 : below(last + 1);
    const window = { first, last, width: 300, reusesIndeterminate: attempt > 0 && below(3) === 0 };
    const sweep = refuteWindow(view, window, createRegisterWork());
    for (;;) {
      const next = sweep.next();
      if (next.done) return typeof next.value !== 'string';
    }
  });
}
