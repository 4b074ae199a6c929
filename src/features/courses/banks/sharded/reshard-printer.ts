import { type ClusterBankConfig, createClusterLookup } from '../../../../banks/common/cluster/config.js';
import { formatReshardPlan, formatTriplet } from '../../../../banks/reshard/format.js';
import type { PlannedMove, ReshardPlan } from '../../../../banks/reshard/problem.js';
import type { EventLine } from '../../../../history/event.js';
import { formatThousands, pluralize } from '../../../../support/text/pluralize.js';

/** Follows the plans and moves of a run, for PrintReshard and ExecuteReshard. */
export function createReshardPrinter(config: ClusterBankConfig) {
  const clusters = Object.keys(config.groups);
  const initialOwnerOf = createClusterLookup(config);
  const owners = new Map<string, string>();
  /** Every replica reports a move, some of them late. Only the first report counts. */
  const reportedMoves = new Set<string>();
  let plan: ReshardPlan | undefined;
  const ownerOf = (account: string) => owners.get(account) ?? initialOwnerOf(account);
  const hasMoved = ({ account, to }: PlannedMove) => ownerOf(account) === to;

  return {
    ownerOf,
    observe({ v, k, body }: EventLine): void {
      if (v === 'run' && k === 'planned') plan = JSON.parse(String(body)) as ReshardPlan;
      if (v !== 'node' || k !== 'move') return;
      const { tx, account, to } = JSON.parse(String(body ?? '{}')) as Record<string, unknown>;
      const key = `${tx} ${account}`;
      if (!reportedMoves.has(key) && clusters.includes(String(to))) owners.set(String(account), String(to));
      reportedMoves.add(key);
    },
    plan: () => (plan === undefined ? [] : formatReshardPlan(plan)),
    /** Lists the moves of the last plan, and marks those that did not happen. */
    outcome(): string[] {
      const moves = plan?.moves ?? [];
      if (moves.length === 0) return ['Nothing to move'];
      return [
        ...moves.map((move) => `${formatTriplet(move, clusters)}${hasMoved(move) ? '' : ' - not moved'}`),
        `Moved ${formatThousands(moves.filter(hasMoved).length)} of ${pluralize(moves.length, 'account')}`,
      ];
    },
  };
}
