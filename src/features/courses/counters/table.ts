import type { NodeCounters } from './node-counters.js';

type CounterName = Exclude<keyof NodeCounters, 'node' | 'cluster'>;

/** The label and the number of decimals of each counter, in the order of the table. */
const ROWS: Record<CounterName, [label: string, decimals: number]> = {
  transactions: ['Transactions', 0],
  transactionsSuccessful: ['  successful', 0],
  transactionsFailed: ['  failed', 0],
  transactionsPerSecond: ['  per busy second', 1],
  meanTransactionMs: ['  mean latency (ms)', 2],
  transactionTimeMs: ['  total time (ms)', 0],
  transactionsTimed: ['  timed', 0],
  twoPhaseAsCoordinator: ['2PC as coordinator', 0],
  twoPhaseAsParticipant: ['2PC as participant', 0],
  twoPhaseCommits: ['2PC commits', 0],
  twoPhaseAborts: ['2PC aborts', 0],
  meanTwoPhaseMs: ['2PC mean time (ms)', 2],
  twoPhaseTimeMs: ['2PC total time (ms)', 0],
  twoPhaseTimed: ['2PC timed', 0],
  electionsStarted: ['Elections started', 0],
  electionsWon: ['Elections won', 0],
  proposalsMade: ['Proposals made', 0],
  proposalsAccepted: ['Proposals accepted', 0],
  locksAcquired: ['Locks acquired', 0],
  lockTimeouts: ['Lock timeouts', 0],
  startTimeMs: ['Start time (ms)', 0],
  uptimeMs: ['Uptime (ms)', 0],
};

const UNAVAILABLE = 'n/a';

/** Returns the cells of the counter table: a heading row, then one row per counter with a column per node. */
function tabulateNodeCounters(counters: readonly NodeCounters[]): string[][] {
  const isSharded = counters.some(({ cluster }) => cluster !== null);
  return [
    ['Counter', ...counters.map(({ node }) => node)],
    ...(isSharded ? [['Cluster', ...counters.map(({ cluster }) => cluster ?? UNAVAILABLE)]] : []),
    ...Object.entries(ROWS).map(([name, [label, decimals]]) => [
      label,
      ...counters.map((one) => one[name as CounterName]?.toFixed(decimals) ?? UNAVAILABLE),
    ]),
  ];
}

/** Formats the counter table as text. Nodes that do not fit in `width` columns continue in another table below. */
export function formatNodeCounters(counters: readonly NodeCounters[], width = 100, omitsEmptyRows = false): string[] {
  const isEmpty = (row: string[]) => row.length > 1 && row.slice(1).every((cell) => cell === UNAVAILABLE);
  const rows = tabulateNodeCounters(counters).filter((row) => !(omitsEmptyRows && isEmpty(row)));
  const [labelWidth = 0, ...nodeWidths] = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)));
  const tables: string[][] = [];
  for (const [index, nodeWidth] of nodeWidths.entries()) {
    if ((tables.at(-1)?.[0]?.length ?? Infinity) + 2 + nodeWidth > width)
      tables.push(rows.map(([label]) => label!.padEnd(labelWidth)));
    const table = tables.at(-1)!;
    for (const [i, row] of rows.entries()) table[i] += row[index + 1]!.padStart(nodeWidth + 2);
  }
  const lines = tables.flatMap((table, i) => (i === 0 ? table : ['', ...table]));
  if (rows.some((row) => row.includes(UNAVAILABLE)))
    lines.push(`${UNAVAILABLE}: does not apply, or the node reported no evidence for it`);
  return lines;
}
