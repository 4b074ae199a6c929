import type { History } from '../../../history/history.js';
import { findReshardings } from '../../../history/reshardings.js';
import type { MeasuredOperation, MeasuredPeriod } from '../../../report/measured-operations.js';
import { perSecond } from '../../../report/throughput.js';
import type { ReshardingFigures, ReshardingPhase } from './figures.js';
import { createOperationTally } from './tally.js';

/** Divides the operations by whether they ended before, during or after the resharding. Undefined if there was none. */
export function createReshardingTally(history: History, period: MeasuredPeriod) {
  const { planned, end } = findReshardings(history).find(({ planned }) => planned !== undefined) ?? {};
  if (planned === undefined) return undefined;
  // Planning blocks the harness, so on a broker it would otherwise lower the throughput before.
  const startNs = Math.max(period.start, history.time[planned - 1]);
  const endNs = Math.max(startNs, end === undefined ? period.end : history.time[end.row]);
  const before = createPhaseTally(startNs - period.start);
  const during = createPhaseTally(endNs - startNs);
  const after = createPhaseTally(Math.max(0, period.end - endNs));
  const plan = history.body(planned) as { moves: unknown[]; transactions: number; cutAfter: number };
  return {
    add(operation: MeasuredOperation): void {
      (operation.end <= startNs ? before : operation.end <= endNs || end === undefined ? during : after).add(operation);
    },
    figures: (): ReshardingFigures => ({
      startMs: (startNs - period.origin) / 1e6,
      endMs: (endNs - period.origin) / 1e6,
      migrationMs: (endNs - startNs) / 1e6,
      plannedMoves: plan.moves.length,
      moves: end?.moved ?? null,
      plannedCrossShardShare: plan.transactions === 0 ? null : plan.cutAfter / plan.transactions,
      before: before.figures(),
      during: during.figures(),
      after: after.figures(),
    }),
  };
}

function createPhaseTally(durationNs: number) {
  const tally = createOperationTally();
  let transfers = 0;
  let crossShard = 0;
  return {
    add(operation: MeasuredOperation): void {
      tally.add(operation);
      if (operation.kind === 'crossShard') crossShard++;
      if (operation.kind === 'crossShard' || operation.kind === 'withinCluster') transfers++;
    },
    figures(): ReshardingPhase {
      const figures = tally.figures();
      return {
        ...figures,
        durationMs: durationNs / 1e6,
        tps: figures.transactions === 0 || durationNs === 0 ? null : perSecond(figures.ok, durationNs),
        transfers,
        crossShardShare: transfers === 0 ? null : crossShard / transfers,
      };
    },
  };
}
