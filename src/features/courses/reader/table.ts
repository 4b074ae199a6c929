import type { BalanceStatement } from './balance-line.js';
import { type OutputContext, type OutputToken, tokenizeOutputLine } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/** What a column holds. A token is the node or account whose balances it has. */
type Column = 'node' | 'account' | 'balance' | 'other' | OutputToken;

export interface BalanceTable {
  separator: RegExp;
  columns: Column[];
  /** False for a table of other figures about nodes or accounts, such as their status. */
  hasBalances: boolean;
}

const SEPARATORS = [/[|│┃║]/, /\t+| {2,}/, /,/, / +/];

/** As in `Server |  S1  S2  S3`. */
const BAR_THEN_SPACES = /[\s|]+/;

/** A word such as `(down)` after the last cell. */
const ROW_REMARK = /(?<=\d) {1,40}[([]\p{L}+[)\]]\s*$/u;

function splitCells(text: string, separator: RegExp, context: OutputContext): OutputToken[][] {
  const cells = text
    .trim()
    .replace(/^\s*[|│┃║]?\s*|[|│┃║]$/g, '')
    .split(separator);
  return cells.map((cell) => tokenizeOutputLine(cell, context).filter(({ kind }) => kind !== 'mark'));
}

/** Parses a header such as `Node | Account | Balance`, `Account | n1 | n2 | n3` or `Node | 41 | 42`. */
export function parseTableHeader(text: string, context: OutputContext): BalanceTable | undefined {
  const separator =
    /^\s*\p{L}+\s*\|[^|]*$/u.test(text) && /\d {2,}\p{L}{0,8}\d/u.test(text)
      ? BAR_THEN_SPACES
      : SEPARATORS.find((one) => one.test(text.trim()));
  if (separator === undefined || /=|:(?!\s*\|)/.test(text)) return undefined;
  const cells = splitCells(text, separator, context);
  if (cells.some((cell) => cell.filter(({ value }) => !Number.isNaN(value)).length > 1)) return undefined;
  const columns = cells.map(classifyColumn);
  const named = columns.filter((column) => typeof column !== 'string');
  const count = (role: Column) => columns.filter((column) => column === role).length;
  // Words that only a space separates are more likely a sentence.
  if (separator === SEPARATORS[3] && count('other') > 0) return undefined;
  if (/sender|receiver|recipient|\bfrom\b/i.test(text)) return undefined;
  if (named.length === 0) {
    const isOther =
      count('balance') === 0 &&
      columns.length > 2 &&
      separator !== SEPARATORS[2] &&
      (count('account') === 0 || context.nodes === 0);
    const isTable = count('node') + count('account') > 0 && (count('balance') === 1 || isOther);
    return isTable ? { separator, columns, hasBalances: !isOther } : undefined;
  }
  const numbers = named.filter(({ kind, isMoney }) => kind === 'number' && !isMoney).map(({ value }) => value);
  const areNames =
    numbers.length === 0 ||
    (count('node') + count('account') > 0 &&
      (numbers.every((value) => context.accounts.has(String(value))) ||
        (numbers.length > 2 && numbers.every((value, i) => i === 0 || value > numbers[i - 1]))));
  const isUniform = named.length > 1 && named.every(({ kind, isMoney }) => kind === named[0].kind && !isMoney);
  return areNames && isUniform && count('balance') === 0 && count('other') <= 2
    ? { separator, columns, hasBalances: true }
    : undefined;
}

function classifyColumn(cell: readonly OutputToken[]): Column {
  const has = (words: ReadonlySet<string>) => cell.some(({ text }) => words.has(text));
  const name = cell.find(({ kind }) => kind === 'node' || kind === 'account' || kind === 'number');
  if (name !== undefined) return has(OUTPUT_WORDS.account) ? { ...name, kind: 'account' } : name;
  if (cell.some(({ text }) => /^(?:old|initial|before|previous|start\w*|total|contact)$/.test(text))) return 'other';
  if (has(OUTPUT_WORDS.balance) || /^(?:new|current|final|after)$/.test(cell[0]?.text)) return 'balance';
  if (has(OUTPUT_WORDS.node)) return 'node';
  return has(OUTPUT_WORDS.account) || (cell.length === 1 && /^(?:p?id|process)$/.test(cell[0].text))
    ? 'account'
    : 'other';
}

/** Returns what a row states, or undefined if it does not fit the table. */
export function parseTableRow(
  text: string,
  { separator, columns: header, hasBalances }: BalanceTable,
  context: OutputContext,
): BalanceStatement[] | undefined {
  if (/\d ?[:=] ?\$?\d/.test(text.replace(/\d\d:\d\d:\d\d/g, ''))) return undefined;
  // A wide value can leave a single space between two cells.
  const cells = (separator === SEPARATORS[1] ? [separator, /\s+/] : [separator])
    .flatMap((one) => [...new Set([text, text.replace(ROW_REMARK, '')])].map((row) => splitCells(row, one, context)))
    .find(({ length }) => length === header.length || (length === header.length + 1 && typeof header[0] !== 'string'));
  if (cells === undefined) return undefined;
  if (!hasBalances) return /\d/.test(text) && parseTableHeader(text, context) === undefined ? [] : undefined;
  const columns = cells.length === header.length ? header : ['account' as const, ...header];
  const isWide = !columns.includes('balance');
  const shared: BalanceStatement = {};
  const entries: [name: OutputToken | undefined, value: BalanceStatement['value']][] = [];
  for (const [i, column] of columns.entries()) {
    const names = cells[i].filter(({ kind }) => kind === 'node' || kind === 'account' || kind === 'number');
    const name = names[0];
    if (typeof column !== 'string' || column === 'balance') {
      const value = readCell(cells[i]);
      if (value === undefined) return undefined;
      entries.push([column === 'balance' ? undefined : column, value]);
    } else if (column === 'other' && !(isWide && i === 0)) continue;
    else if (name === undefined) {
      // The only row of a wide table may be labeled "Balance".
      if (!isWide || !cells[i].some(({ text }) => OUTPUT_WORDS.balance.has(text))) return undefined;
    } else if (names.length > 1) return undefined;
    else {
      const isAboveNodes = isWide && columns.some((other) => typeof other !== 'string' && other.kind === 'node');
      const isNode = name.kind === 'node' || (column === 'node' && name.kind === 'number' && !isAboveNodes);
      Object.assign(shared, isNode ? { node: name.value } : { account: String(name.value) });
    }
  }
  return entries.map(([name, value]) => {
    if (name === undefined) return { ...shared, value };
    const isNode = name.kind === 'node' || (name.kind === 'number' && columns[0] === 'node' && !shared.node);
    return { ...shared, ...(isNode ? { node: name.value } : { account: String(name.value) }), value };
  });
}

function readCell(cell: readonly OutputToken[]): BalanceStatement['value'] {
  const numbers = cell.filter(({ kind }) => kind === 'number');
  if (numbers.length > 0) return numbers.length === 1 && cell[0] === numbers[0] ? numbers[0].value : undefined;
  const kind = cell[0]?.kind ?? 'none';
  return kind === 'down' || kind === 'none' || kind === 'empty' ? kind : undefined;
}
