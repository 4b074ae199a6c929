import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../../checkers/evidence/calls/operations.js';
import type { History } from '../../history/history.js';
import { findReshardings } from '../../history/reshardings.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';

const MAX_LISTED_ROUTES = 6;

/** Returns a line for each resharding plan, and one on what moved. Returns none for a run without migrations. */
export function formatMigrationSummary(history: History): string[] {
  const name = history.header.spec.migration?.operation;
  if (name === undefined) return [];
  const plans = findReshardings(history).flatMap(({ planned }) =>
    planned === undefined ? [] : [formatPlan(history.body(planned))],
  );
  // Most runs send no such request, and need not have their operations parsed.
  return [...plans, ...(history.types.includes(name) ? formatMigrations(history, name) : [])];
}

function formatPlan({ moves, transactions, cutBefore, cutAfter }: Record<string, unknown>): string {
  const [total, before, after] = [transactions, cutBefore, cutAfter].map((count) => formatThousands(Number(count)));
  const count = pluralize(Array.isArray(moves) ? moves.length : 0, 'move');
  return `planned ${count}: cross-shard transfers ${before} → ${after} of ${total}`;
}

function formatMigrations(history: History, name: string): string[] {
  const operations = clientOperationsOf(history);
  /** By tx, because a client may repeat a migration. An acknowledgment takes precedence over other results. */
  const migrations = new Map<unknown, { ending: number; route: string; accounts: number }>();
  for (let i = 0; i < operations.count; i++) {
    const { do: operation, tx = i, accounts, from, to } = operations.args(i);
    if (operation !== name || !Array.isArray(accounts) || migrations.get(tx)?.ending === ENDED_OK) continue;
    migrations.set(tx, { ending: operations.ending[i]!, route: `${from} → ${to}`, accounts: accounts.length });
  }
  if (migrations.size === 0) return [];
  const all = [...migrations.values()];
  const moved = all.filter(({ ending }) => ending === ENDED_OK);
  const failed = all.filter(({ ending }) => ending === ENDED_FAIL).length;
  const unknown = all.length - moved.length - failed;
  const byRoute = new Map<string, number>();
  for (const { route, accounts } of moved) byRoute.set(route, (byRoute.get(route) ?? 0) + accounts);
  const total = [...byRoute.values()].reduce((sum, count) => sum + count, 0);
  const routes = [...byRoute].map(([route, count]) => `${route}: ${formatThousands(count)}`).sort();
  const detail = routes.length > MAX_LISTED_ROUTES ? '' : ` (${routes.join(', ')})`;
  const parts = [
    total === 0
      ? 'no acknowledged migration'
      : `moved ${pluralize(total, 'account')} in ${pluralize(moved.length, 'migration')}${detail}`,
    failed > 0 && `${formatThousands(failed)} failed`,
    unknown > 0 && `${formatThousands(unknown)} with an unknown outcome`,
  ];
  return [parts.filter((part) => part !== false).join('; ')];
}
