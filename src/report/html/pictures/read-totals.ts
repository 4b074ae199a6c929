import type { Violation } from '../../../../checkers/base/verdict.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import type { History } from '../../../history/history.js';
import { sumExact, toExactNumber } from '../../../support/exact-numbers.js';
import { type ReportedValue, renderBalanceChart } from './balance-chart.js';
import { renderFigure } from './figure.js';

const MAX_READS_AROUND = 15;

/** Draws the totals of the reads of all accounts, around a read whose total is wrong. */
export function renderReadTotalsPicture(history: History, { events }: Violation): string | undefined {
  const { byEnd, end, result, client } = clientOperationsOf(history);
  const reads = Array.from(byEnd).flatMap((operation) => {
    const { balances } = result(operation);
    return typeof balances === 'object' && balances !== null
      ? [{ row: end[operation]!, value: sumOf(balances), source: client(operation) }]
      : [];
  });
  const cited = reads.filter(({ row }) => events.includes(row));
  const { accounts, config } = history.header;
  // Without a stated total, the violation also cites the first read, which sets it.
  const stated = Object.keys(accounts).length > 0 ? sumOf(accounts) : config.totalAmount;
  const total = cited.length > 1 ? cited[0]!.value : stated;
  const wrong = cited.at(-1);
  if (typeof total !== 'number' || wrong === undefined || wrong.value === total) return undefined;
  const index = reads.indexOf(wrong);
  const points = reads.slice(Math.max(0, index - MAX_READS_AROUND), index + MAX_READS_AROUND + 1).map(
    (read): ReportedValue => ({
      ...read,
      tone: read.value === total ? 'plain' : 'bad',
      ...(read === wrong && { label: `${read.source} reads ${read.value}` }),
    }),
  );
  if (!points.every(({ value }) => Number.isFinite(value))) return undefined;
  return renderFigure(
    'balance',
    'Expected and reported total of all accounts',
    renderBalanceChart([{ row: -1, value: total, min: total, max: total }], points),
    `Transfers do not change the total, so it must stay at ${total}. Each point is the sum of the balances in one read, and a red one is wrong.`,
  );
}

function sumOf(balances: object): number {
  return Number(sumExact(Object.values(balances).map((balance) => toExactNumber(balance ?? 0))));
}
