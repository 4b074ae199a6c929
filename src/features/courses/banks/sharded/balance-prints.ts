import type { OutputFactOf, OutputSection } from '../../reader/facts.js';
import type { OutputContext } from '../../reader/tokens.js';
import type { ClusterOutputLine, PrintEvidence } from './output-line.js';

/** What one node shows for one account. Without a value, it is a node's heading. */
export type BalanceCell = OutputFactOf<'balance'> & { node: number };

/** The print commands and reads of the input. */
export interface RequestedPrints {
  /** The account of each PrintBalance. */
  printedAccounts: readonly string[];
  /** The account of each read. */
  readAccounts: readonly string[];
  requestsPrintDb: boolean;
  requestsLogs: boolean;
}

/**
 * Turns adjacent cells into the outputs of PrintBalance and PrintDB. The difference matters, because a PrintDB also
 * states that the accounts it omits are unchanged. `title` is what the output announces above the cells.
 */
export function groupBalanceCells(
  cells: readonly BalanceCell[],
  title: OutputSection | undefined,
  context: OutputContext & RequestedPrints,
): ClusterOutputLine[] {
  const prints: {
    isTable: boolean;
    cells: BalanceCell[];
    keys: Set<string>;
    mayContinue: boolean;
    isTitled: boolean;
  }[] = [];
  // A few empty lists are more likely logs than a table.
  const mayBeLog =
    cells.every(({ value }) => typeof value !== 'number') &&
    (title === 'log' ||
      (title === undefined &&
        !context.requestsPrintDb &&
        2 * cells.length < context.nodes &&
        cells.every(({ value, wording }) => value === 'empty' && wording === '')));
  if (mayBeLog) return [];
  for (const [i, pass] of splitIntoPasses(cells, title).entries()) {
    const echo = i === 0 && title !== 'other' ? title : undefined;
    // Lines such as "n3: down" report an event unless a print surrounds them.
    const isStated = ({ value }: BalanceCell) => value !== undefined && value !== 'down';
    const isList = pass.length > 1 && pass[0].line === pass[1].line && pass[0].account !== undefined;
    if (!isList && !pass.some(isStated) && (echo === undefined || (echo !== 'db' && pass.every(({ value }) => !value))))
      continue;

    const keys = pass.flatMap(({ node, account }) => (account === undefined ? [] : [`${node} ${account}`]));
    const mayContinue = hasOneAccountPerNode(pass);
    const last = prints.at(-1);
    // A table that is sorted by account passes over the nodes once for each account.
    const continues =
      last?.isTable === true &&
      last.mayContinue &&
      mayContinue &&
      last.cells.find(isStated)?.isNodeFirst === pass.find(isStated)?.isNodeFirst &&
      keys.length > 0 &&
      !keys.some((key) => last.keys.has(key));
    if (continues) {
      for (const cell of pass) last.cells.push(cell);
      for (const key of keys) last.keys.add(key);
    } else {
      const isTitled =
        echo !== undefined ||
        (pass[0].isNodeFirst === false && pass.every(({ account }) => account) && title === 'balance');
      prints.push({ isTable: isTable(pass, echo, context), cells: pass, keys: new Set(keys), mayContinue, isTitled });
    }
  }
  const namesAccounts = cells.some(({ account, isNodeFirst }) => account !== undefined && !isNodeFirst);
  return prints.flatMap(({ isTable, isTitled, cells: own }, i) => {
    // If two tables in a row have different nodes, rows of one may have been taken for rows of the other.
    const previous = i > 1 || title === undefined ? prints[i - 1] : undefined;
    const isRepeat = previous?.isTable === true && previous.cells.some(({ node }) => node === own[0].node);
    // One account on several nodes is more likely the output of PrintBalance, whatever its title.
    const isOneAccount = own.every(
      ({ account, isNodeFirst }) => account !== undefined && account === own[0].account && !isNodeFirst,
    );
    // A number for every node and no account may be a port or a count.
    const isPerNode =
      !isTable &&
      (context.printedAccounts.length === 0 || namesAccounts) &&
      own.every(({ account }) => account === undefined) &&
      new Set(own.map(({ node }) => Math.ceil((node * context.clusters) / context.nodes))).size > 1;
    const isGuess =
      isPerNode ||
      (isTable && isOneAccount) ||
      own.some((cell) => cell.isGuess && typeof cell.value === 'number') ||
      (isTable && isRepeat && nodesOfCells(previous.cells) !== nodesOfCells(own));
    const evidence = {
      isTitled: isTitled && !isPerNode,
      isPrintDb: title === 'db' && prints.length === 1,
      isGuess,
      isPartial: isPerNode || own.every(({ node }) => node === own[0].node),
    };
    return isTable ? [...findMissingValues(own, context), ...toTableRows(own, evidence)] : toReplicas(own, evidence);
  });
}

const LABEL = /\b(?:account|item|client|key|bal|balance|value|row)\b/g;

/** Splits cells where the output returns to a node that it has left, repeats a balance, or changes its layout. */
function splitIntoPasses(cells: readonly BalanceCell[], title: OutputSection | undefined): BalanceCell[][] {
  const passes: BalanceCell[][] = [];
  let seen = new Map<number, Set<string | undefined>>();
  let layout: { isNodeFirst?: boolean; wording?: string } = {};
  for (const cell of cells) {
    const { node, account, value, isNodeFirst } = cell;
    // A role such as "leader" does not start another print, but another label does.
    const wording = String([...new Set(cell.wording.match(LABEL))]);
    const previous = passes.at(-1)?.at(-1);
    const isNumber = typeof value === 'number';
    const hasOrder = isNumber || value === 'empty' || account !== undefined;
    // The nodes of a PrintDB may print at the same time, and the heading of a PrintBalance may name the leader.
    const mayReturn =
      previous?.node === node ||
      (title === 'balance' && seen.get(node)?.size === 0) ||
      (title === 'db' && passes.length === 1 && isNodeFirst && isNumber);
    const isRepeat =
      seen.has(node) &&
      (!mayReturn || (seen.get(node)!.has(account) && !(value === 'empty' && previous?.value === 'down')));
    // The line of a node that is down often has other words.
    const isSameAccount =
      title === 'balance' && value !== 'empty' && (account ?? previous?.account) === (previous?.account ?? account);
    const changesOrder = hasOrder && (layout.isNodeFirst ?? isNodeFirst) !== isNodeFirst;
    const changesLabels =
      (isNumber || (value === 'empty' && layout.wording === 'row' && title !== 'db')) &&
      !seen.get(node)?.size &&
      (layout.wording ?? wording) !== wording;
    // In a list by account, the nodes may answer in any order, so the last of one account may be the first of the next.
    const earlier = passes.at(-1)?.at(-2);
    const isNextAccount =
      previous?.node === node &&
      previous.line !== cell.line &&
      previous.value !== undefined &&
      previous.account !== undefined &&
      previous.account !== account &&
      earlier?.account === previous.account &&
      earlier.node !== node;
    // "n1 disconnected" reports an event, even if a print follows it.
    const followsEvent =
      previous?.value === 'down' &&
      previous.account === undefined &&
      (previous.node === node
        ? value === 'down'
        : layout.isNodeFirst === undefined && account !== undefined && !isNodeFirst);
    if (
      previous === undefined ||
      isRepeat ||
      (isNumber && account === undefined && previous.account !== undefined) ||
      followsEvent ||
      (isNextAccount && title !== 'db') ||
      (!isSameAccount && (changesOrder || changesLabels))
    ) {
      passes.push([]);
      [seen, layout] = [new Map(), {}];
    }
    passes.at(-1)!.push(cell);
    if (!seen.has(node)) seen.set(node, new Set());
    if (value !== undefined) seen.get(node)!.add(account);
    if (hasOrder) layout.isNodeFirst = isNodeFirst;
    if (isNumber) layout.wording ??= wording;
  }
  return passes;
}

/** A row that has `42=None` beside its balances must not be read as if account 42 had its initial balance. */
function findMissingValues(cells: readonly BalanceCell[], { clusters, nodes }: OutputContext): ClusterOutputLine[] {
  const clusterOf = (node: number) => Math.ceil((node * clusters) / nodes);
  const numbers = cells.filter(({ value }) => typeof value === 'number');
  const answering = new Set(numbers.map(({ node }) => node));
  const owners = new Map(numbers.map(({ account, node }) => [account, clusterOf(node)]));
  return cells
    .filter(
      ({ node, account, value }) =>
        account !== undefined && (value === 'down' || value === 'none') && answering.has(node),
    )
    .filter(({ node, account }) => (owners.get(account) ?? clusterOf(node)) === clusterOf(node))
    .map(({ line, node }) => ({
      kind: 'unread',
      line,
      unlessDown: node,
      why: 'has no number for one of its accounts',
    }));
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

function isTable(cells: readonly BalanceCell[], echo: OutputSection | undefined, context: RequestedPrints): boolean {
  const numbers = cells.filter(({ value }) => typeof value === 'number');
  if (numbers.some(({ account }) => account === undefined)) return false;
  if (echo !== undefined) return echo !== 'balance';
  if (numbers.length === 0 || !hasOneAccountPerNode(cells)) return true;
  const accounts = new Set(numbers.map(({ account }) => account!));
  if ([...accounts].every((account) => context.printedAccounts.includes(account))) return false;
  return context.requestsPrintDb;
}

function toTableRows(cells: readonly BalanceCell[], evidence: PrintEvidence): ClusterOutputLine[] {
  const rows = new Map<number, { line: number; balances: [string, number][]; isDown: boolean; isStated: boolean }>();
  for (const { node, account, value, line } of cells) {
    if (!rows.has(node)) rows.set(node, { line, balances: [], isDown: false, isStated: false });
    const row = rows.get(node)!;
    if (typeof value === 'number') row.balances.push([account!, value]);
    // A placeholder for one account may only mean that the account belongs to another cluster.
    row.isStated ||= typeof value === 'number' || account === undefined;
    row.isDown ||= value === 'down' && account === undefined;
  }
  const hasValue = new Set(cells.filter(({ value }) => value !== undefined).map(({ node }) => node));
  return [...rows]
    .filter(([, { isStated }]) => isStated)
    .map(([node, { line, balances, isDown }]) => ({
      kind: 'table-row',
      node,
      balances: isDown && balances.length === 0 ? undefined : balances,
      line,
      ...evidence,
      isHeadingOnly: !hasValue.has(node),
    }));
}

function toReplicas(cells: readonly BalanceCell[], evidence: PrintEvidence): ClusterOutputLine[] {
  const stated = cells.filter(({ value }) => value !== undefined);
  const lines: ClusterOutputLine[] = [];
  let account = stated.find((cell) => cell.account !== undefined)?.account;
  for (const [i, cell] of stated.entries()) {
    const { node, value, line } = cell;
    if (value === 'empty') continue;
    const previous = account;
    if (cell.account !== undefined || typeof value === 'number') account = cell.account;
    if (account !== undefined && (i === 0 || account !== previous)) lines.push({ kind: 'print-balance', line });
    const balance: [number, number | undefined] = [node, typeof value === 'number' ? value : undefined];
    const last = lines.at(-1);
    if (last?.kind === 'replicas' && last.line === line) last.balances.push(balance);
    else lines.push({ kind: 'replicas', balances: [balance], line, account, ...evidence });
  }
  return lines;
}
