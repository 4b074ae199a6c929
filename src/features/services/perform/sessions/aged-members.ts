/**
 * Shared members differ from fresh ones in two ways: they have served many requests, and their stores were restored in between. A failure
 * that needs only the first is a bug, as when a cache goes wrong once it is full. One that needs the second is none, because no user
 * restores a store behind a running process. The scenarios of this file separate the two: they age fresh members with real requests.
 */

import { rowsOfKind } from '../../../../../checkers/evidence/events/event-index.js';
import type { History } from '../../../../history/history.js';
import { documentOf } from '../../../../scenario/overrides.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { deriveScenario } from '../../../search/generate/setups.js';

/** Steps as a scenario file has them. A request may refer to the result of an earlier one. */
export type RequestScript = readonly object[];

/** A confirmation may have to send them again for each trial. */
const MAX_AGING_REQUESTS = 1000;

/** Returns at least the number of requests that the members of a history have served. An excerpt lacks some, but its numbers count them. */
export function countServedRequests(log: History): number {
  const lastRequestNumber = rowsOfKind(log, 'client', 'invoke').reduce((max, row) => Math.max(max, log.seq[row]), 1);
  return lastRequestNumber * log.header.clients.length;
}

/** Returns the requests of a scenario's steps and trials, to be sent one at a time and without waits. */
export function listRequestSteps(scenario: Scenario): RequestScript {
  const { steps = [], trials = {} } = Object(documentOf(scenario));
  const { races = [], breaks = [], reads = [] } = trials;
  return [...steps, ...races.flat(), ...breaks, ...reads].flatMap((step) =>
    step.do === undefined ? [] : { client: step.client, at: step.at, do: step.do },
  );
}

/** Returns a scenario whose members serve about `count` requests before its own steps. Those are its own and the `scripts`, in turns. */
export function withAgedMembers(scenario: Scenario, scripts: readonly RequestScript[], count: number): Scenario {
  const { steps = [], nodes: _nodes, system: _system, ...fields } = Object(documentOf(scenario));
  const cycle = [...scripts.flat(), ...listRequestSteps(scenario)];
  const cycles = Math.ceil(Math.min(count, MAX_AGING_REQUESTS) / cycle.length);
  const aging = Array.from({ length: cycles }, () => cycle).flat();
  return deriveScenario(scenario, scenario.nodes.length, { ...fields, steps: [...aging, ...steps] });
}

/** Returns a scenario without restores, whose workload has twice `count` requests. */
export function replaceTrialsByLoad(scenario: Scenario, count: number): Scenario {
  const { steps: _steps, trials: _trials, nodes: _nodes, system: _system, ...fields } = Object(scenario.source);
  return deriveScenario(scenario, scenario.nodes.length, {
    ...fields,
    workload: { clients: 2, operations: 2 * count },
  });
}
