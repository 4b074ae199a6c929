import { transferTupleKey } from '../../reader/transfer-tuple.js';
import { countRequestedTransfers, type TransferSet } from './input-parser.js';
import { type ClusterOutputLine, showsBalances, type TransferOutputLine as TransferLine } from './output-line.js';

type ReportUnread = (line: TransferLine, why: string) => void;

/**
 * Leaves at most one outcome for each request of a transfer. A program may print "pending" before the outcome, and
 * several nodes, the client and a summary may all repeat it.
 */
export function mergeRepeatedOutcomes(
  sets: readonly TransferSet[],
  printedBySet: readonly (readonly ClusterOutputLine[])[],
  reportUnread: ReportUnread,
): ClusterOutputLine[][] {
  /** The transfers of earlier sets whose outcome was left open. */
  const open = new Map<string, TransferLine>();
  /** For each transfer of an earlier set, whether its outcomes were successes. */
  const earlier = new Map<string, Set<boolean>>();
  return printedBySet.map((printed, i) => {
    const requests = countRequestedTransfers(sets[i].commands);
    for (const key of requests.keys()) if (!earlier.has(key)) earlier.set(key, new Set());
    const linesByKey = new Map<string, TransferLine[]>();
    const balancesBefore = new Map<TransferLine, number>();
    let balances = 0;
    for (const entry of printed) {
      if (showsBalances(entry)) balances++;
      if (entry.kind !== 'transfer') continue;
      const key = transferTupleKey(entry);
      (linesByKey.get(key) ?? linesByKey.set(key, []).get(key)!).push(entry);
      balancesBefore.set(entry, balances);
    }
    const kept = new Set<ClusterOutputLine>();
    for (const [key, lines] of linesByKey) {
      const count = requests.get(key) ?? 0;
      if (count === 0 && open.has(key)) {
        const last = lines.findLast(({ result, isProvisional }) => result !== 'unclear' && !isProvisional);
        if (last?.result === 'done') open.get(key)!.commitLine ??= last.line;
        continue;
      }
      // A node that catches up, a log and a summary all repeat the transfers of earlier sets.
      const known = count === 0 ? earlier.get(key) : undefined;
      const agrees = ({ result, isProvisional }: TransferLine) =>
        result === 'unclear' || isProvisional || known!.size === 0 || known!.has(result === 'done');
      if (known !== undefined) {
        for (const entry of lines) if (!agrees(entry)) reportUnread(entry, 'contradicts an outcome in an earlier set');
        continue;
      }
      const clear = lines.filter(({ result }) => result !== 'unclear');
      const outcomes =
        count === 0 ? clear : dropRepeats(dropProvisional(clear, count, balancesBefore), count, reportUnread);
      const doubtful = lines.find(({ result, isDoubtful }) => result === 'unclear' && isDoubtful);
      if (doubtful !== undefined && outcomes.filter(({ isProvisional }) => !isProvisional).length < count)
        reportUnread(doubtful, 'states an outcome in unknown or contradictory words');
      for (const entry of outcomes) {
        kept.add(entry);
        earlier.get(key)?.add(entry.result === 'done');
      }
      const queued = outcomes.find(({ result }) => result === 'queued');
      if (queued !== undefined) open.set(key, queued);
    }

    return printed.filter((entry) => entry.kind !== 'transfer' || entry.result === 'unclear' || kept.has(entry));
  });
}

/** Replaces provisional outcomes by the ones that follow them, as long as there are more lines than requests. */
function dropProvisional(
  lines: readonly TransferLine[],
  requests: number,
  balancesBefore: ReadonlyMap<TransferLine, number>,
): TransferLine[] {
  const kept: TransferLine[] = [];
  const waiting: number[] = [];
  let surplus = lines.length - requests;
  for (const entry of lines) {
    // While requests are unaccounted for, a second "pending" may belong to the next one.
    const isNextRequest = entry.isProvisional && kept.length < requests;
    const at = surplus > 0 && !isNextRequest ? waiting.shift() : undefined;
    if (at === undefined) {
      if (entry.isProvisional) waiting.push(kept.length);
      kept.push(entry);
      continue;
    }
    surplus--;
    const earlier = kept[at];
    if (entry.isProvisional) waiting.push(at);
    // Balances that were printed in between need not include the transfer, so it stays open until this line.
    const isLate = entry.result === 'done' && balancesBefore.get(earlier) !== balancesBefore.get(entry);
    if (earlier.result === 'queued' && isLate) {
      if (!entry.isProvisional) earlier.commitLine = entry.line;
      continue;
    }
    if (earlier.result === 'queued' || earlier.wasQueued) entry.wasQueued = true;
    kept[at] = entry;
  }
  return kept;
}

function dropRepeats(lines: TransferLine[], requests: number, reportUnread: ReportUnread): TransferLine[] {
  if (lines.length <= requests) return lines;
  const final = lines.filter(({ isProvisional }) => !isProvisional);
  const outcomes = final.length >= requests ? final : lines;
  const agree = (a: TransferLine, b: TransferLine) => (a.result === 'done') === (b.result === 'done');
  const other = outcomes.find((entry) => !agree(entry, outcomes[0]));
  if (other === undefined) return outcomes.slice(0, requests);
  const copies = outcomes.length / requests;
  if (Number.isInteger(copies) && outcomes.every((entry, i) => agree(entry, outcomes[i - (i % copies)])))
    return outcomes.filter((_, i) => i % copies === 0);
  reportUnread(other, `contradicts an earlier outcome on line ${outcomes[0].line}`);
  return outcomes;
}
