import type { ClusterOutputLine } from '../output-line.js';
import type { BalanceStatement } from './balance-line.js';
import type { OutputContext } from './tokens.js';

/** What one node shows for one account. Without a value, it is a node's heading. */
export interface BalanceCell extends BalanceStatement {
  node: number;
  line: number;
  /** Whether the output names the node before the account, as PrintDB usually does. */
  isNodeFirst: boolean;
  /** The labels on the line. Where they change, another print begins. */
  labels?: string;
}

export type EchoedPrint = 'balance' | 'db';
type ReportUnread = (line: number, why: string) => void;

/**
 * Turns adjacent cells into the outputs of PrintBalance and PrintDB. The difference matters, because a PrintDB also
 * states that the accounts it omits are unchanged. `echo` is the command that the output shows before the cells.
 */
export function groupBalanceCells(
  cells: readonly BalanceCell[],
  echo: EchoedPrint | undefined,
  context: OutputContext,
  reportUnread: ReportUnread,
): ClusterOutputLine[] {
  const prints: { isTable: boolean; cells: BalanceCell[]; keys: Set<string>; mayContinue: boolean }[] = [];
  for (const [i, pass] of splitIntoPasses(cells).entries()) {
    const ownEcho = i === 0 ? echo : undefined;
    if (ownEcho === 'db') {
      const unnamed = pass.find(({ account, value }) => account === undefined && typeof value === 'number');
      if (unnamed !== undefined) reportUnread(unnamed.line, 'is in the output of PrintDB, but names no account');
    }
    // Lines such as "n3: down" report an event unless a print surrounds them.
    if (
      ownEcho === undefined &&
      !pass.some(({ value }) => typeof value === 'number' || value === 'empty' || value === 'none')
    )
      continue;
    const keys = pass.flatMap(({ node, account }) => (account === undefined ? [] : [`${node} ${account}`]));
    const mayContinue = hasOneAccountPerNode(pass);
    const last = prints.at(-1);
    // A table that is sorted by account passes over the nodes once for each account.
    const continues =
      last?.isTable === true &&
      last.mayContinue &&
      mayContinue &&
      last.cells[0].isNodeFirst === pass[0].isNodeFirst &&
      keys.length > 0 &&
      !keys.some((key) => last.keys.has(key));
    if (continues) {
      for (const cell of pass) last.cells.push(cell);
      for (const key of keys) last.keys.add(key);
    } else prints.push({ isTable: isTable(pass, ownEcho, context), cells: pass, keys: new Set(keys), mayContinue });
  }
  for (const [i, { isTable, cells: own }] of prints.entries()) {
    // If two tables in a row have different nodes, rows of one may have been taken for rows of the other.
    const previous = i > 1 || echo === undefined ? prints[i - 1] : undefined;
    const first = own[0];
    const isRepeat = previous?.isTable === true && previous.cells.some(({ node }) => node === first.node);
    if (isTable) reportMissingValues(own, context, reportUnread);
    if (isTable && isRepeat && nodesOfCells(previous.cells) !== nodesOfCells(own))
      reportUnread(first.line, 'repeats a node, and it is not clear where its print begins');
  }
  return prints.flatMap((print) => (print.isTable ? toTableRows : toReplicas)(print.cells, reportUnread));
}

/** Splits cells where the output returns to a node that it has left, repeats a balance, or changes its layout. */
function splitIntoPasses(cells: readonly BalanceCell[]): BalanceCell[][] {
  const passes: BalanceCell[][] = [];
  let seen = new Map<number, Set<string | undefined>>();
  let layout: { isNodeFirst?: boolean; labels?: string } = {};
  for (const cell of cells) {
    const { node, account, value, isNodeFirst, labels } = cell;
    const previous = passes.at(-1)?.at(-1);
    const isNumber = typeof value === 'number';
    const hasOrder = isNumber || value === 'empty' || account !== undefined;
    const isRepeat = seen.has(node) && (previous?.node !== node || seen.get(node)!.has(account));
    const changesOrder = hasOrder && (layout.isNodeFirst ?? isNodeFirst) !== isNodeFirst;
    const changesLabels = isNumber && !seen.get(node)?.size && (layout.labels ?? labels) !== labels;
    if (previous === undefined || isRepeat || changesOrder || changesLabels) {
      passes.push([]);
      [seen, layout] = [new Map(), {}];
    }
    passes.at(-1)!.push(cell);
    if (!seen.has(node)) seen.set(node, new Set());
    if (value !== undefined) seen.get(node)!.add(account);
    if (hasOrder) layout.isNodeFirst = isNodeFirst;
    if (isNumber) layout.labels ??= labels;
  }
  return passes;
}

/** A row that has `42=None` beside its balances must not be read as if account 42 had its initial balance. */
function reportMissingValues(
  cells: readonly BalanceCell[],
  { clusters, nodes }: OutputContext,
  reportUnread: ReportUnread,
): void {
  const clusterOf = (node: number) => Math.ceil((node * clusters) / nodes);
  const numbers = cells.filter(({ value }) => typeof value === 'number');
  const answering = new Set(numbers.map(({ node }) => node));
  const owners = new Map(numbers.map(({ account, node }) => [account, clusterOf(node)]));
  for (const { node, account, value, line } of cells) {
    if (account === undefined || (value !== 'down' && value !== 'none') || !answering.has(node)) continue;
    if ((owners.get(account) ?? clusterOf(node)) === clusterOf(node))
      reportUnread(line, 'has no number for one of its accounts');
  }
}

function nodesOfCells(cells: readonly BalanceCell[]): string {
  return [...new Set(cells.map(({ node }) => node))].sort().join();
}

function hasOneAccountPerNode(cells: readonly BalanceCell[]): boolean {
  const stated = cells.filter(({ value }) => value !== undefined);
  return (
    new Set(stated.map(({ node }) => node)).size === stated.length && !stated.some(({ value }) => value === 'empty')
  );
}

function isTable(cells: readonly BalanceCell[], echo: EchoedPrint | undefined, context: OutputContext): boolean {
  const numbers = cells.filter(({ value }) => typeof value === 'number');
  if (numbers.some(({ account }) => account === undefined)) return false;
  if (echo !== undefined) return echo === 'db';
  if (numbers.length === 0 || !hasOneAccountPerNode(cells)) return true;
  const accounts = new Set(numbers.map(({ account }) => account!));
  if ([...accounts].every((account) => context.printedAccounts.includes(account))) return false;
  return context.requestsPrintDb;
}

function toTableRows(cells: readonly BalanceCell[]): ClusterOutputLine[] {
  const rows = new Map<number, { line: number; balances: [string, number][]; isDown: boolean; isStated: boolean }>();
  for (const { node, account, value, line } of cells) {
    if (!rows.has(node)) rows.set(node, { line, balances: [], isDown: false, isStated: false });
    const row = rows.get(node)!;
    if (typeof value === 'number') row.balances.push([account!, value]);
    // A placeholder for one account may only mean that the account belongs to another cluster.
    row.isStated ||= typeof value === 'number' || account === undefined;
    row.isDown ||= value === 'down' && account === undefined;
  }
  return [...rows]
    .filter(([, { isStated }]) => isStated)
    .map(([node, { line, balances, isDown }]) => ({
      kind: 'table-row',
      node,
      balances: isDown && balances.length === 0 ? undefined : balances,
      line,
    }));
}

function toReplicas(cells: readonly BalanceCell[], reportUnread: ReportUnread): ClusterOutputLine[] {
  const stated = cells.filter(({ value }) => value !== undefined);
  const lines: ClusterOutputLine[] = [];
  let account = stated.find((cell) => cell.account !== undefined)?.account;
  for (const [i, cell] of stated.entries()) {
    const { node, value, line } = cell;
    if (value === 'empty') reportUnread(line, 'has no balance for a node');
    const previous = account;
    if (cell.account !== undefined || typeof value === 'number') account = cell.account;
    if (account !== undefined && (i === 0 || account !== previous))
      lines.push({ kind: 'print-balance', account, line });
    const balance: [number, number | undefined] = [node, typeof value === 'number' ? value : undefined];
    const last = lines.at(-1);
    if (last?.kind === 'replicas' && last.line === line) last.balances.push(balance);
    else lines.push({ kind: 'replicas', balances: [balance], line, ...(account !== undefined && { account }) });
  }
  return lines;
}
