import type { AssignmentFile } from '../../system.js';
import { type PrintedLog, parsePrintedLog } from './log-parser.js';
import { type PrintedTransferStatus, parseTransferStatus } from './transfer-status.js';

/** What a line of somebody's output says. Lines about anything else (views, states, speed) are passed over. */
export type ClusterOutputLine = { line: number } & (
  | { says: 'set'; name: string }
  | { says: 'payment'; from: string; to: string; amount: number; result: PrintedTransferStatus }
  | { says: 'read'; item: string; balance: number }
  /** The item that the balances behind it are of. */
  | { says: 'item'; item: string }
  /** One item on several nodes; undefined: the node gave no answer. */
  | { says: 'copies'; balances: [node: number, balance: number | undefined][] }
  /** All items of one node that differ from the start. */
  | { says: 'items'; node: number; balances: [item: string, balance: number][] | undefined }
  /** The name of a node, with nothing behind it. */
  | { says: 'heading'; node: number }
  | ({ says: 'log' } & PrintedLog)
  /** How many payments of a set were done, and how many were not. */
  | { says: 'count'; done: number; failed: number }
);

type LineParser = (text: string) => WithoutLine<ClusterOutputLine> | undefined;
type WithoutLine<T> = T extends unknown ? Omit<T, 'line'> : never;

const NO_ANSWER = 'error|n/?a|down|offline|unavailable|unreachable|disconnected|no answer|timeout|-';
const ARROW_TRANSFER = /^(?:\W|\d+[.)]\s)*(\w+)\s*(?:→|-+>|=>)\s*(\w+)\s*[:,]\s*\$?(-?\d+)\b(.*)$/u;
const TUPLE_TRANSFER = /^(?:\W(?<!\()|\d+[.)]\s)*\(\s*(\w+)\s*,\s*(\w+)\s*,\s*(-?\d+)\s*\)(.*)$/u;
const NODE = '(?:n|s|node|server)\\s*#?(\\d+)';
const REPLICA_BALANCE = new RegExp(
  `\\b${NODE}\\s*(?:[:=|]|has|holds|-+>|→)\\s*(?:\\$?(-?\\d+(?![\\d=.]))|(?:${NO_ANSWER})(?=\\W|$))`,
  'giu',
);
const NODE_LINE = new RegExp(`^\\W*${NODE}(?![\\w.])(.*)$`, 'iu');
const NODE_DOWN = new RegExp(`^\\W*?(?:${NO_ANSWER})\\W*$`, 'iu');
const PAIR = /(?<![\w.$-])["']?(\d+|[a-z])["']?\s*(?:=>?|:|-+>|→)\s*\$?(-?\d+)(?!\w|\.\d)/giu;
const BRACKETED = /\(\s*["']?(\d+|[a-z])["']?\s*,\s*\$?(-?\d+)\s*\)/giu;
const READ =
  /^\W*(?:(?:read|get|query|item|account|balance)\W*(?:(?:of|for|item|account|balance)\W*)*)?(\d+|[a-z])\W*?(?:=>?|:|-+>|→|\bhas\b|\bholds\b|\bis\b)\s*\$?(-?\d+)\W*$/iu;

/** What is tried, in this order. */
const LINE_PARSERS: readonly LineParser[] = [
  (text) => {
    const log = parsePrintedLog(text, normalizeAccount);
    return log && { says: 'log', ...log };
  },
  (text) => {
    const [, done, failed] = /^\W*(\d+) done, (\d+) failed\b/i.exec(text) ?? [];
    return done === undefined ? undefined : { says: 'count', done: Number(done), failed: Number(failed) };
  },
  (text) => {
    // Logs and views speak of payments as well.
    if (/\bseq\s*=|\btxn\b|\bballot\b|<\s*\d+\s*,/i.test(text)) return { says: 'set', name: '' };
    const match = /^\W*(?:\w+ing )?(?:transaction )?set\s*(?:number)?\s*[#:]?\s*(\d+)\b/i.exec(text);
    return match === null ? undefined : { says: 'set', name: match[1]! };
  },
  (text) => {
    const [, from, to, amount, rest = ''] = ARROW_TRANSFER.exec(text) ?? TUPLE_TRANSFER.exec(text) ?? [];
    if (from === undefined) return undefined;
    return {
      says: 'payment',
      from: normalizeAccount(from),
      to: normalizeAccount(to!),
      amount: Number(amount),
      result: parseTransferStatus(text, rest),
    };
  },
  (text) => {
    const match = /\bprint\s*balance\s*[( ]\s*(\w+)/i.exec(text);
    return match === null ? undefined : { says: 'item', item: normalizeAccount(match[1]!) };
  },
  (text) => {
    const [, item, balance] = /\bprint/i.test(text) ? [] : (READ.exec(text) ?? []);
    return item === undefined ? undefined : { says: 'read', item: normalizeAccount(item), balance: Number(balance) };
  },
  (text) => {
    const [, node, rest = ''] = NODE_LINE.exec(text) ?? [];
    if (node === undefined) return undefined;
    const balances = parseBalancePairs(rest);
    if (balances.length > 0 || /no modified|none|unchanged|^\W*\{\s*\}\W*$/i.test(rest))
      return { says: 'items', node: Number(node), balances };
    return /^[^\w-]*$/.test(rest) ? { says: 'heading', node: Number(node) } : undefined;
  },
  (text) => {
    const copies = [...text.matchAll(REPLICA_BALANCE)].map(([, node, value]): [number, number | undefined] => [
      Number(node),
      /\d/.test(value!) ? Number(value) : undefined,
    ]);
    return copies.length === 0 ? undefined : { says: 'copies', balances: copies };
  },
  (text) => {
    const [, node, rest = ''] = NODE_LINE.exec(text) ?? [];
    return node !== undefined && NODE_DOWN.test(rest)
      ? { says: 'items', node: Number(node), balances: undefined }
      : undefined;
  },
];

/** What an output says, in its order. */
export function parseClusterOutput({ text }: AssignmentFile): ClusterOutputLine[] {
  const found: ClusterOutputLine[] = [];
  /** Of the table that the line before was of: its last node. */
  let openRow: Extract<ClusterOutputLine, { says: 'items' }> | undefined;
  let headings: Extract<ClusterOutputLine, { says: 'items' }>[] = [];
  const lines = text.replace(/^\uFEFF/, '').split(/\r\n|\n|\r/);
  for (const [index, raw] of lines.entries()) {
    if (!/\w/.test(raw) || /^\W*cluster\b/i.test(raw)) continue;
    const line = index + 1;
    const more = openRow?.balances === undefined ? [] : parseBalancePairs(raw);
    if (more.length > 0 && hasOnlyBalancePairs(raw)) {
      openRow!.balances!.push(...more);
      found.push(...headings);
      headings = [];
      continue;
    }
    const parsed = LINE_PARSERS.reduce<WithoutLine<ClusterOutputLine> | undefined>(
      (result, parse) => result ?? parse(raw.trim()),
      undefined,
    );
    if (parsed?.says === 'heading') {
      // Nodes that hold nothing new have nothing behind their names, in a table; elsewhere a name says nothing of balances.
      const isInTable = openRow !== undefined && headings.length === 0;
      openRow = { says: 'items', node: parsed.node, balances: [], line };
      if (isInTable) found.push(openRow);
      else headings.push(openRow);
      continue;
    }
    if (parsed?.says === 'items') found.push(...headings);
    headings = [];
    openRow = undefined;
    if (parsed === undefined || (parsed.says === 'set' && parsed.name === '')) continue;
    const numbered = { ...parsed, line } as ClusterOutputLine;
    found.push(numbered);
    if (numbered.says === 'items') openRow = numbered;
  }
  return found;
}

/** A table that begins again with a node that it has told already is another one. */
export function splitTables(printed: readonly ClusterOutputLine[]): ClusterOutputLine[][] {
  const tables: ClusterOutputLine[][] = [[]];
  let nodes = new Set<number>();
  for (const parsed of printed) {
    if (parsed.says === 'items' && nodes.has(parsed.node)) {
      tables.push([]);
      nodes = new Set();
    }
    if (parsed.says === 'items') nodes.add(parsed.node);
    tables.at(-1)!.push(parsed);
  }
  return tables;
}

/** `5=6`, `"5": 6`, `5 -> $6`, `(5, 6)`. */
function parseBalancePairs(text: string): [item: string, balance: number][] {
  const pairs = [...text.matchAll(/\(/.test(text) ? BRACKETED : PAIR)];
  return pairs.map(([, item, balance]) => [normalizeAccount(item!), Number(balance)]);
}

/** Whether a line is about nothing but items and what they hold. */
function hasOnlyBalancePairs(text: string): boolean {
  return !/\w/.test(
    text
      .replace(BRACKETED, '')
      .replace(PAIR, '')
      .replace(/\b(?:item|account|balance)s?\b/gi, ''),
  );
}

/** Letters stand for numbers, from A on. */
function normalizeAccount(text: string): string {
  if (/^[a-z]$/i.test(text)) return String(text.toLowerCase().charCodeAt(0) - 96);
  return /^\d+$/.test(text) ? String(Number(text)) : text;
}
