import { alignColumns } from '../../support/text/display-width.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import type { PlannedMove, ReshardPlan } from './problem.js';

/** Formats a move as the assignment prints it: `(2007, c1, c2)`. The assignment calls the nth cluster `cN`. */
export function formatTriplet({ account, from, to }: PlannedMove, clusters: readonly string[]): string {
  return `(${account}, c${clusters.indexOf(from) + 1}, c${clusters.indexOf(to) + 1})`;
}

/** Formats a plan as lines of text: one triplet per move, then the summary. */
export function formatReshardPlan(plan: ReshardPlan): string[] {
  const clusters = Object.keys(plan.sizesBefore);
  const triplets = plan.moves.map((move) => formatTriplet(move, clusters));
  return [...triplets, ...(triplets.length > 0 ? [''] : []), ...formatReshardSummary(plan)];
}

/** Formats the number of moves, and a table of the cut and the cluster sizes before and after them. */
export function formatReshardSummary(plan: ReshardPlan): string[] {
  const { transactions, cutBefore, cutAfter, sizesBefore, sizesAfter, moves } = plan;
  const share = (cut: number) => `${(transactions === 0 ? 0 : (100 * cut) / transactions).toFixed(1)}%`;
  const rows = [
    ['', 'before', 'after'],
    ['cross-shard transfers', formatThousands(cutBefore), formatThousands(cutAfter)],
    ['cross-shard share', share(cutBefore), share(cutAfter)],
    ...Object.keys(sizesBefore).map((cluster, i) => [
      `accounts in c${i + 1}`,
      formatThousands(sizesBefore[cluster]),
      formatThousands(sizesAfter[cluster]),
    ]),
  ];
  return [
    `${pluralize(moves.length, 'move')}, based on ${pluralize(transactions, 'transfer')}`,
    ...alignColumns(rows, 'right'),
  ];
}
