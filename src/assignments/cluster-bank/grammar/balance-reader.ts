import type { ClusterOutputLine } from '../output-line.js';
import { type BalanceStatement, parseBalanceStatements, withNumberedNodes } from './balance-line.js';
import { type BalanceCell, type EchoedPrint, groupBalanceCells } from './balance-prints.js';
import {
  applyBalanceColumns,
  type BalanceColumn,
  type BalanceTerm,
  collectBalanceTerms,
  parseBalanceColumns,
  withoutNodeRemarks,
} from './balance-terms.js';
import { isMarkToken, type OutputContext, type OutputToken, wordsOfTokens } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/** A line of an output, without its logger prefix. */
export interface TokenizedLine {
  line: number;
  text: string;
  tokens: OutputToken[];
  indent: number;
}

/** What the lines so far say about the lines that follow. */
interface Headings {
  echo?: EchoedPrint;
  cluster?: number;
  columns?: BalanceColumn[];
  /** `nodes` are those that have shown a balance under the heading. */
  account?: { name: string; line: number; nodes: Set<number>; mayBeBalance: boolean };
  /** `layout` is that of the lines under the heading. A row that has balances itself accepts only `isWrapped` lines. */
  node?: { number: number; indent: number; hasBalances: boolean; isWrapped: boolean; layout?: string };
}

/** Reads the lines that show balances, and their headings. It passes each print to `emit` when the print has ended. */
export function createBalanceReader(
  context: OutputContext,
  emit: (line: ClusterOutputLine) => void,
  reportUnread: (line: number, why: string) => void,
) {
  let headings: Headings = {};
  let cells: BalanceCell[] = [];
  /** The labels on the line that is being read. */
  let labels = '';

  function close(): void {
    dropAccountHeading();
    for (const line of groupBalanceCells(cells, headings.echo, context, reportUnread)) emit(line);
    [headings, cells] = [{}, []];
  }

  function dropAccountHeading(): void {
    const { account } = headings;
    if (account?.mayBeBalance && account.nodes.size === 0)
      reportUnread(account.line, 'may show a balance, but not of which account and node');
    headings.account = undefined;
  }

  /** Returns false if the line is not a line of balances or a heading. */
  function read(source: TokenizedLine): boolean {
    const { tokens } = source;
    const { terms: written, hasUnknown } = collectBalanceTerms(tokens);
    // `Node 5 (down):` is a heading with a remark.
    const isRemark = written.length === 2 && written[1].role === 'D' && isMarkToken(tokens.at(-1), ':');
    const terms = isRemark ? written.slice(0, 1) : withoutNodeRemarks(written);
    const table = hasUnknown ? undefined : headings.columns;
    const row = table && (applyBalanceColumns(written, table) ?? applyBalanceColumns(terms, table));
    const columns = row === undefined ? parseBalanceColumns(tokens, context) : undefined;
    if (columns !== undefined) {
      // A header that follows balances starts another print, unless it belongs to the next node or cluster.
      if (cells.at(-1)?.value !== undefined && headings.cluster === undefined && headings.account?.nodes.size !== 0)
        close();
      headings.columns = columns;
      return true;
    }
    const cluster = tokens.find(({ kind }) => kind === 'cluster');
    if (cluster !== undefined && !hasUnknown) [headings.cluster, headings.node] = [cluster.value, undefined];
    if (terms.length === 0) return false;
    // "Checking the balance of account 41" is a heading in any words, but "Balance(41) = six" is not.
    const isHeading = terms.length === 1 && terms[0].role === 'A' && mentionsBalance(tokens) && !endsWithValue(tokens);
    if (hasUnknown && !isHeading) return false;
    const isUnderAccount = headings.account?.nodes.size === 0 && headings.node === undefined;
    const statements = parseBalanceStatements(row ?? withNumberedNodes(terms, isUnderAccount, context), context);
    if (statements === undefined) return false;
    labels = row === undefined ? labelsOf(tokens) : 'columns';
    const [first] = statements;
    if (first.value === undefined) return readHeading(first, source);
    const isRead = tokens.some(({ text }) => OUTPUT_WORDS.read.has(text)) && headings.echo !== 'balance';
    if (isRead && statements.length === 1 && first.account !== undefined) return readBalance(first, source);
    if (first.node !== undefined) return readCells(statements, row ?? terms, source);
    if (continuesNode(first, source)) {
      const node = headings.node!.number;
      headings.node!.isWrapped = isMarkToken(tokens.at(-1), ',');
      const isNodeFirst = first.account !== undefined;
      return statements.every((statement) => addCell({ ...statement, node }, isNodeFirst, source));
    }
    return statements.length === 1 && cluster === undefined && readBalance(first, source);
  }

  function readHeading({ node, account }: BalanceStatement, { tokens, line, indent }: TokenizedLine): boolean {
    // In "Balance on each server: 6" and "Balance of the account: 6", the number may be a balance.
    const mayBeBalance =
      mentionsBalance(tokens) && (/[:=] ?\d/.test(tokens.at(-1)!.text) || isMarkToken(tokens.at(-2), ':='));
    if (node !== undefined && mayBeBalance) return false;
    if (account !== undefined) {
      dropAccountHeading();
      headings.account = {
        name: account,
        line,
        nodes: new Set(),
        mayBeBalance: mayBeBalance || (node !== undefined && tokens.some(({ kind }) => kind === 'number')),
      };
      const isUnderNode = headings.node !== undefined && indent > headings.node.indent;
      if (!isUnderNode) headings.node = undefined;
    }
    if (node === undefined) return true;
    headings.node = { number: node, indent, hasBalances: false, isWrapped: false };
    // A bare name is an empty row of a table, but "n1 is the leader" is not.
    const isBare = tokens.every(({ kind, text }) => kind !== 'word' || /^(?:db|database|balances|state)$/.test(text));
    if (isBare && account === undefined && !tokens.some(({ kind }) => kind === 'down'))
      cells.push({ node, line, isNodeFirst: true });
    return true;
  }

  function readCells(statements: BalanceStatement[], terms: readonly BalanceTerm[], source: TokenizedLine): boolean {
    const { tokens, indent } = source;
    const [first] = statements;
    const isProse =
      statements.length === 1 &&
      first.value === 'down' &&
      !tokens.some(({ kind }) => kind !== 'word' && kind !== 'node' && kind !== 'down');
    // "Node 3 is down" is an event, unless it is the next row of a print.
    const isNextRow = cells.length === 0 ? headings.echo !== undefined : cells.at(-1)!.node === first.node! - 1;
    if (isProse && !isNextRow) return true;
    const isNodeFirst = terms[0].role === 'N' && first.account !== undefined;
    const last = statements.at(-1)!;
    const isWrapped = isMarkToken(tokens.at(-1), ',');
    headings.node = isNodeFirst ? { number: last.node!, indent, hasBalances: true, isWrapped } : undefined;
    return statements.every((statement) => addCell(statement, isNodeFirst, source));
  }

  function addCell({ node, account, value }: BalanceStatement, isNodeFirst: boolean, { line }: TokenizedLine): boolean {
    const { cluster, echo } = headings;
    // A program that numbers its nodes from 0, or from 1 in each cluster, cannot be matched with the input.
    if (
      node! < 1 ||
      (isNodeFirst && cluster !== undefined && Math.ceil((node! * context.clusters) / context.nodes) !== cluster)
    )
      reportUnread(line, 'does not number the nodes as the input does');
    if (account !== undefined && headings.account !== undefined && account !== headings.account.name) {
      if (echo === 'balance' && headings.account.nodes.size === 0) return false;
      dropAccountHeading();
    }
    // Only a row of PrintDB is empty, so the print under the heading has ended.
    if (headings.account?.nodes.has(node!) || (value === 'empty' && headings.account?.nodes.size !== 0))
      dropAccountHeading();
    headings.account?.nodes.add(node!);
    const isRow = isNodeFirst || value === 'empty';
    cells.push({ node: node!, account: account ?? headings.account?.name, value, line, isNodeFirst: isRow, labels });
    return true;
  }

  /** Whether a line without a node belongs to the node above it. Otherwise it may be the result of a read. */
  function continuesNode({ value }: BalanceStatement, { tokens, indent }: TokenizedLine): boolean {
    const { node } = headings;
    if (node === undefined) return false;
    if (node.hasBalances && !node.isWrapped && indent <= node.indent) return false;
    if (typeof value !== 'number') return true;
    const layout = `${indent} ${wordsOfTokens(tokens)}`;
    node.layout ??= layout;
    return node.layout === layout;
  }

  /** Reads a balance that no node is named for. */
  function readBalance({ account, value }: BalanceStatement, { line }: TokenizedLine): boolean {
    if (typeof value !== 'number') return false;
    const heading = headings.account?.nodes.size === 0 ? headings.account : undefined;
    const name = account ?? heading?.name;
    if (name === undefined || (headings.echo !== undefined && cells.length === 0)) return false;
    if (heading !== undefined) heading.mayBeBalance = false;
    close();
    emit({ kind: 'read', account: name, balance: value, line });
    return true;
  }

  return {
    read,
    close,
    /** Starts the output of an echoed PrintBalance or PrintDB. */
    open(echo: EchoedPrint): void {
      // The echo of the typed command may be followed by the program's own title.
      const account = cells.length === 0 && headings.echo === echo ? headings.account : undefined;
      close();
      headings = { echo, account };
    },
    /** Whether a heading or an echoed command still waits for its balances. */
    expectsBalances(): boolean {
      const { echo, account, node } = headings;
      const hasNoCell = cells.length === 0 && echo !== undefined;
      return hasNoCell || account?.nodes.size === 0 || (node?.hasBalances === false && node.layout === undefined);
    },
    /** The line of the last balance or node heading in the open print. */
    lastLine: () => cells.at(-1)?.line,
  };
}

function labelsOf(tokens: readonly OutputToken[]): string {
  const found = tokens.filter(({ text }) => OUTPUT_WORDS.account.has(text) || OUTPUT_WORDS.balance.has(text));
  return [...new Set(found.map(({ text }) => text))].join(' ');
}

export function mentionsBalance(tokens: readonly OutputToken[]): boolean {
  return tokens.some(({ text, isMoney }) => isMoney === true || OUTPUT_WORDS.balance.has(text));
}

/** Whether a line ends like `= six` or `: no quorum`. */
export function endsWithValue(tokens: readonly OutputToken[]): boolean {
  const last = tokens.findLastIndex(({ kind }) => kind === 'number' || kind === 'account' || kind === 'node');
  const rest = tokens.slice(last + 1);
  const binder = rest.findIndex((token) => isMarkToken(token, ':=') || token.kind === 'arrow');
  return (
    last >= 0 && binder >= 0 && rest.slice(binder).some((token) => token.kind === 'word' || isMarkToken(token, '?'))
  );
}
