import type { Violation } from '../../../../checkers/base/verdict.js';
import { observedBalancesOf } from '../../../../checkers/evidence/bank/observed-balances.js';
import { reportedPostingsOf } from '../../../../checkers/evidence/bank/postings.js';
import { transferOutcomesOf } from '../../../../checkers/evidence/bank/transfer-outcomes.js';
import {
  balanceChangeOf,
  rejectedAt,
  transferRequestsOf,
} from '../../../../checkers/evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { nodeAt } from '../../../../checkers/evidence/events/incarnations.js';
import type { History } from '../../../history/history.js';
import { traitsOf } from '../../../history/traits.js';
import { type ExpectedStep, type ReportedValue, renderBalanceChart } from './balance-chart.js';
import { renderFigure } from './figure.js';

const MAX_SHOWN = { steps: 14, points: 16, cited: 4 };
/** A final read cites every account. Only this many are searched for a wrong balance. */
const MAX_CANDIDATE_ACCOUNTS = 50;

/** A balance that a node stated at event `row`, in reply to a request at event `requestedAt`. */
interface StatedBalance {
  row: number;
  requestedAt: number;
  node: string;
  account: string;
  balance: number;
  source?: string;
}

/** Draws an account's expected balance, if the violation cites a balance that the clients' results do not explain. */
export function renderBalancePicture(history: History, { events, accounts: blamed }: Violation): string | undefined {
  const { accounts, spec } = history.header;
  if (!traitsOf(spec).prescribesProtocol) return undefined;
  const witness = new Set(events);
  const stated = readStatedBalances(history, witness);
  const cited = stated.filter(({ row }) => witness.has(row));
  // Money in a message arrives at any time after the acknowledgement, and a replica with write sets may lag. In those
  // systems, only a final balance or the one that concludes the proof is marked as wrong.
  const mayLag = spec.transit !== undefined || spec.writeSets !== undefined;
  const mustBeCurrent = ({ source, row }: StatedBalance) => !mayLag || source === 'dump' || row === cited.at(-1)!.row;
  const citedAccounts = [...new Set(cited.map(({ account }) => account))];
  const named = citedAccounts.filter((account) => blamed?.includes(account));
  for (const account of (named.length > 0 ? named : citedAccounts).slice(0, MAX_CANDIDATE_ACCOUNTS)) {
    const steps = Object.hasOwn(accounts, account) ? traceExpectedBalance(history, account) : undefined;
    if (steps === undefined) continue;
    const own = cited.filter((one) => one.account === account);
    const wrong = own.filter((one) => mustBeCurrent(one) && !isExplained(steps, one)).slice(-MAX_SHOWN.cited);
    if (wrong.length === 0) continue;
    const labelled = [...new Set([...wrong, ...own.toReversed()])].slice(0, MAX_SHOWN.cited);
    const last = Math.max(...labelled.map(({ row }) => row));
    const shown = steps.filter(({ row }) => row <= last).slice(-MAX_SHOWN.steps);
    const isInWindow = ({ row }: StatedBalance) => row >= shown[0]!.row && row <= last;
    if (!wrong.some(isInWindow)) continue;
    const others = stated.filter((one) => one.account === account && isInWindow(one) && !labelled.includes(one));
    const toneOf = (one: StatedBalance): ReportedValue['tone'] => {
      if (wrong.includes(one)) return 'bad';
      if (isExplained(steps, one)) return 'plain';
      // A replica that lags returns a balance that was right earlier.
      const mayBeAllowed = mayLag ? one.source !== 'dump' : isExplained(steps, { ...one, requestedAt: -1 });
      return mayBeAllowed ? 'hollow' : 'bad';
    };
    const points = [...others.slice(-MAX_SHOWN.points), ...labelled.filter(isInWindow).toReversed()].map(
      (one): ReportedValue => ({
        row: one.row,
        value: one.balance,
        source: one.node,
        tone: toneOf(one),
        ...(labelled.includes(one) && { label: `${one.node} reports ${one.balance}` }),
      }),
    );
    const hollow = points.some(({ tone }) => tone === 'hollow')
      ? ' So does a hollow one, but a delay may explain it.'
      : '';
    return renderFigure(
      'balance',
      `Expected and reported balance of account ${account}`,
      renderBalanceChart(shown, points),
      `The line is the initial balance plus all acknowledged changes. The band allows for requests that are in progress or have an unknown outcome. Points are reported balances, and a red one lies outside the band.${hollow}`,
    );
  }
  return undefined;
}

/** The balances in results, and those in the postings that the violation cites. */
function readStatedBalances(history: History, witness: ReadonlySet<number>): StatedBalance[] {
  const { invoke, end } = clientOperationsOf(history);
  const observed = observedBalancesOf(history);
  const posted = reportedPostingsOf(history)
    .all.filter(({ row, balance }) => witness.has(row) && !Number.isNaN(balance))
    // A replica may apply a change long after it was acknowledged, so any earlier balance explains a posting.
    .map((posting) => ({ ...posting, requestedAt: -1 }));
  // A violation may cite the node's reply instead of the client's result.
  const replied = [...witness].flatMap((row) => {
    const { account, balance } = history.body(row);
    const isReply = history.type[row]! >= 0 && history.ref[row]! >= 0;
    if (!isReply || typeof account !== 'string' || typeof balance !== 'number') return [];
    const operation = invoke.findLastIndex(
      (at) => at < history.ref[row]! && history.process[at] === history.process[history.ref[row]!],
    );
    const result = observed.find(
      (one) => one.row === end[operation] && one.account === account && one.balance === balance,
    );
    return result === undefined || witness.has(result.row) ? [] : [{ ...result, row, node: nodeAt(history, row) }];
  });
  return [...observed, ...posted, ...replied].sort((a, b) => a.row - b.row);
}

/** Returns undefined if the direction of some change is unknown. */
function traceExpectedBalance(history: History, account: string): ExpectedStep[] | undefined {
  const outcomes = transferOutcomesOf(history);
  const changes: ExpectedStep[] = [];
  for (const request of transferRequestsOf(history).values()) {
    const change = balanceChangeOf(request, account);
    if (change === undefined) return undefined;
    const { row, applied, tx } = request;
    if (change === 0 || (rejectedAt(request) !== undefined && outcomes.get(tx) !== 'done')) continue;
    const debit = Math.min(change, 0);
    const credit = Math.max(change, 0);
    changes.push({ row, value: 0, min: debit, max: credit });
    const label = `${change > 0 ? '+' : ''}${change} (${tx})`;
    if (applied !== undefined) changes.push({ row: applied, value: change, min: credit, max: debit, label });
  }
  const initial = history.header.accounts[account]!;
  const steps: ExpectedStep[] = [{ row: -1, value: initial, min: initial, max: initial }];
  for (const change of changes.sort((a, b) => a.row - b.row)) {
    const { value, min, max } = steps.at(-1)!;
    steps.push({ ...change, value: value + change.value, min: min + change.min, max: max + change.max });
  }
  return steps.every(({ min, max }) => Number.isFinite(min + max)) ? steps : undefined;
}

/** Whether the balance is within the band at some moment of its operation. */
function isExplained(steps: readonly ExpectedStep[], { requestedAt, row, balance }: StatedBalance): boolean {
  return steps.some(
    (step, i) =>
      step.row <= row && (steps[i + 1]?.row ?? Infinity) > requestedAt && step.min <= balance && balance <= step.max,
  );
}
