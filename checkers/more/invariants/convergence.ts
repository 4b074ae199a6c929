import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { type FindingsBuilder, failingStep, step } from '../../base/findings.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { countWipes } from '../../evidence/members/member-events.js';
import { type InvariantClaim as Claim, invariantClaimsOf } from '../../evidence/replicas/invariant-events.js';
import { areReplicas } from '../../evidence/replicas/ownership.js';
import {
  compareOrdered,
  formatDifference,
  formatReported,
  isOrdered,
} from '../../evidence/replicas/reported-values.js';
import { type createNameLimiter, nameOfInvariantKey } from './names.js';

/** Whether every replica catches up. The run waits with the same functions with which the checker then decides. */

/**
 * The latest report of each `monotonic` key with `converges`, by key and node.
 *
 * A `Claim` is one such report. The targets are the values when the faults healed, so a replica need not keep up with later
 * progress. If n1 had 7 and n2 had 4 at that time, n2 must reach 7 before the run stops waiting, even if n1 is at 9 by then.
 */
export type ConvergingValues = Map<string, Map<string, Claim>>;

export function addConvergingValue(values: ConvergingValues, claim: Claim): void {
  const { key, value, converges } = claim.body;
  if (converges !== true || !isOrdered(value)) return;
  const byNode = values.getOrInsertComputed(canonicalJson(key), () => new Map<string, Claim>());
  // The last events of a crashed process may be recorded after the first ones of its successor.
  if (claim.life >= (byNode.get(claim.node)?.life ?? 0)) byNode.set(claim.node, claim);
}

/** Returns each running node whose value in `current` is below the highest one that its replicas have in `targets`. */
export function findLaggards(
  header: Header,
  running: readonly string[],
  targets: ConvergingValues,
  current: ConvergingValues,
): { node: string; own: Claim | undefined; target: Claim }[] {
  const isBelow = (claim: Claim | undefined, other: Claim) =>
    claim === undefined || compareOrdered(claim.body.value, other.body.value)! < 0;
  return [...targets].flatMap(([key, byNode]) =>
    running.flatMap((node) => {
      const own = current.get(key)?.get(node);
      const claims = [...byNode.values()].filter(
        (one) => running.includes(one.node) && areReplicas(header, node, one.node),
      );
      const target = claims.reduce((max, claim) => (isBelow(max, claim) ? claim : max), claims[0]);
      // A value may start at 0 without a report. Servers without clients may be other programs.
      const mayBeSilent = own === undefined && (target?.body.value === 0 || !header.nodes.includes(node));
      return target === undefined || mayBeSilent || !isBelow(own, target) ? [] : { node, own, target };
    }),
  );
}

export function checkConvergence(
  findings: FindingsBuilder & { limitName: ReturnType<typeof createNameLimiter> },
  claims: readonly Claim[],
): void {
  const { history, lazyViolation, unjudged, limitName } = findings;
  const converging = claims.filter(({ body }) => body.converges === true);
  if (converging.length === 0) return;
  const untolerated = findUntoleratedFault(history)?.why;
  if (untolerated !== undefined) return unjudged('converges', 'precondition', untolerated);
  const { healed } = runMilestonesOf(history);
  const [end] = rowsOfKind(history, 'run', 'catch-up');
  const { running } = end === undefined ? { running: undefined } : history.body(end);
  if (!Array.isArray(running))
    return unjudged('converges', 'incomplete-history', 'the run did not wait for the replicas to catch up');
  const valuesAt = (row: number) => {
    const values: ConvergingValues = new Map();
    // A wipe gives a member an empty folder, so its earlier reports no longer describe it.
    const wipes = countWipes(history, row);
    for (const claim of converging)
      if (claim.row < row && (claim.wipes ?? 0) === wipes.count(claim.node)) addConvergingValue(values, claim);
    return values;
  };
  for (const { node, own, target } of findLaggards(history.header, running, valuesAt(healed), valuesAt(end)))
    lazyViolation(limitName({ rule: 'converges', name: nameOfInvariantKey(target.body.key) }), () => {
      const key = formatReported(target.body.key);
      const [behind, ahead] = formatDifference(own?.body.value ?? null, target.body.value);
      const wait = formatWait(history.time[end] - history.time[healed]);
      return [
        `${node} did not catch up: ${own ? `its ${key} stayed at ${behind}` : `it never reported ${key}`}, but ${target.node} had ${ahead} when the workload ended. The run waited ${wait} without a fault.`,
        failingStep(`${node} last reports ${key} = ${behind}`, own?.row ?? -1),
        step(`${target.node} reports ${key} = ${ahead}`, target.row),
        step(`the run stops waiting for ${node}`, end),
      ];
    });
}

/** Fewer reports, or more recent ones than this many ns, may still be on their way to a replica. */
const MIN_MISSED_REPORTS = 10;
const MIN_SILENCE = 1e9;

/** Warns of each node whose `agree` and `monotonic` reports stopped advancing, while those of a replica went on without a fault. */
export function warnSilentReplicas(history: History): { text: string; group: string }[] {
  const monotonic = invariantClaimsOf(history, 'monotonic');
  if (monotonic.some(({ body }) => body.converges === true)) return [];
  const latest = new Map<string, unknown>();
  const increases = monotonic.filter(({ node, life, body: { key, value } }) => {
    const series = `${node} ${life} ${canonicalJson(key)}`;
    const isNew = !latest.has(series) || compareOrdered(latest.get(series), value) !== 0;
    latest.set(series, value);
    return isNew;
  });
  const reports = [...increases, ...invariantClaimsOf(history, 'agree')].sort((a, b) => a.row - b.row);
  if (reports.length === 0) return [];
  const byNode = Map.groupBy(reports, ({ node }) => node);
  const subjectOf = ({ body }: Claim) => `${body.kind} ${nameOfInvariantKey(body.key)}`;
  const end = history.time[history.length - 1];
  return [...byNode].flatMap(([node, own]) => {
    const since = Math.max(own.at(-1)!.row, faultImpactOf(history).lastEnd);
    const subjects = new Set(own.map(subjectOf));
    for (const [other, theirs] of byNode) {
      const missed = theirs.filter((claim) => claim.row > since && subjects.has(subjectOf(claim)));
      const isLong = missed.length >= MIN_MISSED_REPORTS && end - history.time[missed[0].row] >= MIN_SILENCE;
      if (!isLong || !areReplicas(history.header, node, other)) continue;
      const group = 'a replica stopped reporting while others went on';
      const text = `${node} may have stopped following: its last new report is event ${own.at(-1)!.row}, while ${other} made ${missed.length} more without a fault. To require that it catches up, add "converges": true to a monotonic value`;
      return { text, group };
    }
    return [];
  });
}
