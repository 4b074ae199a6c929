import type { BalanceStatement } from './balance-line.js';
import type { OutputSection, PrintedBalance, TokenizedLine } from './facts.js';
import type { BalanceTable } from './table.js';
import type { OutputContext } from './tokens.js';

/** What the lines so far say about the lines that follow. A heading is interrupted by a line that may be another heading. */
export interface Headings {
  section?: OutputSection;
  cluster?: number;
  table?: BalanceTable;
  /** `nodes` are those that have shown a balance under the heading. */
  account?: { name: string; nodes: Set<number>; isInterrupted?: boolean; isGuess?: boolean };
  /** `layout` is that of the lines under the heading. `isComplete`: its own line has the node's balances. */
  node?: { number: number; indent: number; isComplete: boolean; layout?: string; isInterrupted?: boolean };
  /** The wording of the last line with a balance. */
  wording?: string;
}

/** Whether a heading or an echoed command has announced balances. */
export function isAwaited({ section, account }: Headings): boolean {
  return section === 'balance' || section === 'db' || account !== undefined;
}

/** Whether a heading or an echoed command still waits for its balances. */
export function expectsBalances(headings: Headings): boolean {
  return isAwaited(headings) && headings.wording === undefined;
}

/** Completes a statement from the headings above it, and updates them. Returns undefined if it is only a heading. */
export function applyHeadings(
  statement: BalanceStatement,
  source: TokenizedLine,
  headings: Headings,
  context: OutputContext,
): PrintedBalance | undefined {
  const { value } = statement;
  let { node, account } = statement;
  const keys = Object.keys(statement);
  const isAccountFirst = account !== undefined && keys.indexOf('account') < keys.indexOf('node');
  const size = context.nodes / context.clusters;
  // A program may number the nodes of every cluster from 1.
  const isRenumbered = node !== undefined && node <= size && (headings.cluster ?? 1) > 1 && !isAccountFirst;
  if (isRenumbered) node! += (headings.cluster! - 1) * size;
  if (account !== undefined && (isAccountFirst || value === undefined)) {
    if (headings.account?.name !== account || value === undefined)
      headings.account = { name: account, nodes: new Set() };
    if (!source.tokens.some(({ kind }) => kind === 'cluster')) headings.cluster = undefined;
  } else if (account !== undefined && account !== headings.account?.name) headings.account = undefined;
  if (node !== undefined) {
    const above = headings.account;
    const isPast =
      above?.nodes.has(node) ||
      (above !== undefined &&
        above.nodes.size > 0 &&
        (above.isInterrupted || value === undefined || source.role === 'typed') &&
        !context.holdersOf(above.name).includes(node));
    if (isPast && account === undefined) headings.account = undefined;
    const isComplete = value !== undefined && !/[,{[]\s*$/.test(source.text);
    headings.node = { number: node, indent: source.indent, isComplete };
  } else if (continuesNode(value, source, headings)) node = headings.node!.number;
  else headings.node = undefined;
  if (value === undefined && statement.node === undefined) return undefined;
  const isNodeFirst = value === 'empty' || (account !== undefined && !isAccountFirst);
  if (value !== 'empty') account ??= headings.account?.name;
  if (node !== undefined && value !== undefined) headings.account?.nodes.add(node);
  if (node === undefined) headings.account = undefined;
  return {
    node,
    account,
    value,
    isNodeFirst,
    isGuess:
      isRenumbered ||
      statement.isGuess === true ||
      (statement.account === undefined && headings.account?.isGuess === true) ||
      headings.node?.isInterrupted === true,
  };
}

/** Whether a line without a node belongs to the node above it. Otherwise it may be the result of a read. */
function continuesNode(
  value: BalanceStatement['value'],
  { indent, wording }: TokenizedLine,
  { node }: Headings,
): boolean {
  if (node === undefined || (node.isComplete && indent <= node.indent)) return false;
  if (typeof value !== 'number') return true;
  node.layout ??= wording;
  return node.layout === wording;
}
