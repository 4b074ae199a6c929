/**
 * The most updates that a run can afford while one node is cut off. They overflow what the others keep for it, such as a buffer of
 * messages to resend. Such a buffer holds only its own node's updates, so in a focused run one client sends them all to the
 * first node. The other runs have many clients and take longer, in case each update first waits for the missing node.
 */

import { sum } from '../../../support/numbers.js';
import { splitMix } from '../../../system/clients/mix.js';
import { toDuration } from './draws.js';
import { listServingNodes } from './fault-entries.js';
import { drawRunBasis, type GeneratedScenario, generateIncident, type RunBasis } from './generate.js';
import type { FaultContext } from './ingredient.js';
import { restrictSerialOperations, thinkTimeFor } from './load.js';

/** Storms reach the minimum anyway. */
const OPERATIONS = { min: 100, max: 1500 };
const UPDATES_PER_READ = 20;
const CLIENTS_PER_NODE = 8;
/** About three long runs of members. Nodes that fail over get half, because they catch up from a log, which storms test too. */
const STEP_BUDGET = 90_000;
/**
 * The limit of operations times seconds. No pilot measures the retries of members, and this keeps one that repeats each update ten
 * times a second below the flood limit.
 */
const MAX_OPERATION_SECONDS = 18_000;
/** A correct node may catch up one update at a time. */
const CATCH_UP_MS = 250;
/** Before and after the outage. */
const OPERATIONS_PER_SCALE = 24;

export function generateBacklog(drawn: RunBasis, wantsFocus: boolean): GeneratedScenario | undefined {
  const { pilot, profile, seed } = drawn;
  // The markers of a snapshot may wait behind the backlog, which leaves nothing to check.
  if (pilot.definition.spec.snapshots) return undefined;
  // The measurements hold only for the pilot's size.
  const setups = drawn.setups.filter(({ nodes }) => nodes === pilot.nodes.length);
  if (profile.operationCost === undefined || setups.length === 0) return undefined;
  const run = drawRunBasis({ ...drawn, setups }, seed);
  const { setup, context } = run;
  const nodes = listServingNodes(context);
  const { updates, reads } = splitMix(run.workload.mix, pilot.definition.operations);
  if (nodes.length < 2 || updates.length === 0) return undefined;

  const failsOver = run.isLeaderCluster || profile.failoverMessages.length > 0;
  const isFocused = wantsFocus && !failsOver && profile.answeredShare > 0.9;
  const clients = setup.clients ?? (isFocused || failsOver ? run.workload.clients : CLIENTS_PER_NODE * nodes.length);
  const senders = isFocused ? 1 : clients;
  // A node may begin to buffer only after a timeout that no pilot has seen.
  const scale = failsOver ? profile.scaleMs : Math.max(profile.scaleMs, 1000);
  const shortest = scale * (isFocused || failsOver ? 5 : 10);
  const size = fitBacklog(context, senders, shortest, failsOver ? STEP_BUDGET / 2 : STEP_BUDGET);
  if (size === undefined) return undefined;

  const { operations, length } = size;
  const mix = { ...run.workload.mix };
  const weightOf = (names: string[]) => sum(names.map((name) => mix[name]!));
  const factor = Math.max(1, Math.round((UPDATES_PER_READ * weightOf(reads)) / weightOf(updates)));
  for (const name of updates) mix[name]! *= factor;
  const think = thinkTimeFor((clients * scale) / OPERATIONS_PER_SCALE);
  const workload = restrictSerialOperations({ ...run.workload, clients, mix, think, route: 'own' }, setup, true);
  const timing = { at: toDuration(context.start + scale), for: toDuration(length) };
  return generateIncident(
    { ...run, workload, meanDelay: Math.min(run.meanDelay, 1), context: { ...context, scale } },
    {
      name: 'the most updates during an outage',
      end: context.start + length + 2 * scale,
      faults: [{ ...timing, partition: { isolate: nodes.at(-1) }, drop: context.allows('loss') }],
      periods: [
        { ...timing, senders, think: thinkTimeFor((senders * length) / operations - profile.operationCost.ms) },
      ],
      isAlone: true,
      backoffMs: 2 * length + CATCH_UP_MS * operations,
    },
  );
}

/** Returns the largest number of operations within a budget of steps, and how many ms they take. */
function fitBacklog(
  { profile, maxOperations = Infinity }: FaultContext,
  senders: number,
  shortestMs: number,
  budget: number,
) {
  const { steps, ms } = profile.operationCost!;
  for (let operations = Math.min(OPERATIONS.max, maxOperations); operations >= OPERATIONS.min; operations -= 50) {
    const length = Math.max(shortestMs, (2 * ms * operations) / senders);
    const operationSeconds = (operations * length) / 1000;
    // A run that fails, or that has its own checker, waits for all of its patience.
    const idleSteps = (profile.idleStepsPerSecond * (length + CATCH_UP_MS * operations)) / 1000;
    const cost = operations * steps + operationSeconds * profile.retryStepsPerSecond + idleSteps;
    if (cost <= budget && operationSeconds <= MAX_OPERATION_SECONDS) return { operations, length };
  }
  return undefined;
}
