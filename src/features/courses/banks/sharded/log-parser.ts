import { isSameTransferTuple, type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';

/** A transfer in a node's printed log. */
interface PrintedLogEntry extends TransferTuple {
  /** The slot. Entries of a datastore have none. */
  number?: number;
  /** Whether it is marked as committed or executed, in which case no other transfer can ever have its slot. */
  isChosen: boolean;
  /** In a datastore, `P` for prepared, `C` for committed or `A` for aborted. */
  phase?: string;
}

/** One node's log (`PrintLog`) or its list of executed transfers (`PrintDatastore`). */
export interface PrintedLog {
  node: number;
  entries: PrintedLogEntry[];
}

const NODE_LINE = /^\W*(?:n|s|node|server)?\s*#?(\d+)\s*[:=|-]+\s*(\S.*)$/iu;
const TRANSFER = /(?<!ballot\W*)\(\s*["']?(\w+)["']?\s*(?:,|→|-+>|=>)\s*["']?(\w+)["']?\s*[:,]\s*\$?(-?\d+)\s*\)/iu;
const SLOT = /^seq\w*\W*(\d+)/i;
const PHASE = /,\s*(p|c|a|prepared?|commit(?:ted)?|abort(?:ed)?)\s*[,\]]/i;
const CHOSEN = /(?:^|\W)(?:[ce]|committed|executed)\W*$/i;

/** Parses `n1: Seq=1 Txn=(1->10:3) E, Seq=2 ...`, `S1: [<1,S1>, (100, 501, 8)] -> ...` or `n1: (empty)`. */
export function parsePrintedLog(text: string): PrintedLog | undefined {
  const [, node, rest = ''] = NODE_LINE.exec(text) ?? [];
  if (node === undefined) return undefined;
  if (/^\W*empty\W*$/i.test(rest)) return { node: Number(node), entries: [] };
  const format = [/\bseq\w*\W*\d/i, /^\[\s*</].findIndex((pattern) => pattern.test(rest));
  if (format < 0) return undefined;
  const parts = rest.split(format === 0 ? /(?=\bseq)/i : /(?=\[\s*<)/);
  const entries = parts.flatMap((part): PrintedLogEntry[] => {
    const [matched, from, to, amount] = TRANSFER.exec(part) ?? [];
    if (matched === undefined) return [];
    const [, number] = SLOT.exec(part) ?? [];
    const phase = format === 1 ? PHASE.exec(part.replace(matched, ''))?.[1][0].toUpperCase() : undefined;
    return [
      {
        from: normalizeAccount(from!),
        to: normalizeAccount(to!),
        amount: Number(amount),
        ...(number !== undefined && { number: Number(number) }),
        ...(phase !== undefined && { phase }),
        isChosen: CHOSEN.test(part.replace(matched, '')),
      },
    ];
  });
  // A line without transfers counts as a log only if it has no-ops or migrations.
  return entries.length > 0 || /no-?op|\btxn=admin-/i.test(rest) ? { node: Number(node), entries } : undefined;
}

/** Converts a letter to an account number (A is 1) and removes leading zeros. */
function normalizeAccount(text: string): string {
  if (/^[a-z]$/i.test(text)) return String(text.toLowerCase().charCodeAt(0) - 96);
  return /^\d+$/.test(text) ? String(Number(text)) : text;
}

/** Finds two different transfers that nodes of one cluster show as chosen for the same slot. */
export function findLogConflict<Log extends PrintedLog>(logs: readonly Log[], clusterOf: (node: number) => number) {
  let chosen = new Map<string, { node: number; entry: PrintedLogEntry }>();
  let nodes = new Set<number>();
  for (const log of logs) {
    // A node's second log starts a new printout, which may belong to a later set.
    if (nodes.has(log.node)) [chosen, nodes] = [new Map(), new Set()];
    nodes.add(log.node);
    for (const entry of log.entries) {
      if (entry.number === undefined || !entry.isChosen) continue;
      const slot = `${clusterOf(log.node)} ${entry.number}`;
      const other = chosen.get(slot);
      if (other === undefined) chosen.set(slot, { node: log.node, entry });
      else if (!isSameTransferTuple(other.entry, entry)) return { log, entry, other };
    }
  }
  return undefined;
}

/**
 * Returns the keys of the transfers that a datastore shows as prepared, and with only this decision. A retried transfer may
 * have both decisions, and without a `P`, an `A` may mean "accepted".
 */
export function findDecidedTransfers({ entries }: PrintedLog, decision: 'C' | 'A'): Set<string> {
  const keysOf = (mark: string) => new Set(entries.filter(({ phase }) => phase === mark).map(transferTupleKey));
  const prepared = keysOf('P');
  const opposite = keysOf(decision === 'C' ? 'A' : 'C');
  return new Set([...keysOf(decision)].filter((key) => prepared.has(key) && !opposite.has(key)));
}
