import { transferTupleKey } from '../../reader/transfer-tuple.js';
import { countRequestedTransfers, type TransferSet } from './input-parser.js';
import { type ClusterOutputLine, showsBalances, splitTables } from './output-line.js';

type Lines = ClusterOutputLine[];

/**
 * Assigns the lines of an output to the sets of the input: by numbered headings, else by counting the boundaries between
 * sets, else by the transfers that the lines show.
 */
export function splitOutputBySet(sets: readonly TransferSet[], printed: Lines): Lines[] {
  const requests = sets.map(({ commands }) => countRequestedTransfers(commands));
  const names = [...new Set(printed.flatMap((entry) => (entry.kind === 'set' ? (entry.name ?? []) : [])))];
  // A program may count its sets from 0, or from 1 whatever the input calls them.
  const isRenumbered = names.length === sets.length && !sets.every(({ name }) => names.includes(name));
  const indexes = new Map((isRenumbered ? names : sets.map(({ name }) => name)).map((name, i) => [name, i]));
  if (sets.length === 1 || names.some((name) => indexes.has(name))) return splitByContent(printed, indexes, requests);
  const fits = (parts: Lines[]) =>
    parts.length === sets.length &&
    parts.every((part, i) =>
      part.every((entry) => entry.kind !== 'transfer' || !isResult(entry) || requests[i].has(transferTupleKey(entry))),
    );
  const counted = listSplitsAtBoundaries(printed).find(fits);
  if (counted !== undefined) return counted;
  if (printed.some(({ kind }) => kind === 'transfer')) return splitByContent(printed, indexes, requests);
  // An output of tables alone has one for each set, or only the last set's.
  const tables = printed.some(({ kind }) => kind === 'replicas' || kind === 'read') ? [] : splitTables(printed);
  if (tables.length === sets.length) return tables;
  if (tables.length === 1) return sets.map((_, i) => (i === sets.length - 1 ? printed : []));
  const { line } = printed.find(showsBalances)!;
  return sets.map(() => [{ kind: 'unread', line, why: 'shows balances, but not of which set' }]);
}

function isResult(entry: ClusterOutputLine): boolean {
  return showsBalances(entry) || (entry.kind === 'transfer' && entry.result !== 'unclear');
}

/** Returns the ways to split an output: at every boundary, and at those of each wording. */
function listSplitsAtBoundaries(printed: Lines): Lines[][] {
  const wordings = new Set(printed.flatMap((entry) => (entry.kind === 'set' ? entry.wording : [])));
  return [undefined, ...[...wordings].slice(0, 5)].flatMap((wording) => {
    const parts: Lines[] = [[]];
    for (const entry of printed) {
      if (entry.kind !== 'set') parts.at(-1)!.push(entry);
      else if ((wording ?? entry.wording) === entry.wording) parts.push([]);
    }
    const withResults = parts.filter((part) => part.some((entry) => isResult(entry) || entry.kind === 'unread'));
    // A set may print nothing. Then the boundaries must open their sets, so nothing may precede the first.
    return wording === undefined || parts[0].some(isResult) ? [withResults] : [parts.slice(1), withResults];
  });
}

function splitByContent(
  printed: Lines,
  indexes: ReadonlyMap<string, number>,
  requests: readonly ReadonlyMap<string, number>[],
): Lines[] {
  const bySet = requests.map((): Lines => []);
  const hasHeadings = printed.some((entry) => entry.kind === 'set' && indexes.has(entry.name ?? ''));
  let current = 0;
  let lastWithResult = 0;
  let isSkipped = false;
  /** The outcomes of each transfer in the current set, and whether balances have followed them. */
  let shown = new Map<string, number>();
  let hasPrinted = false;
  function moveTo(set: number): void {
    if (set !== current) [current, shown, hasPrinted] = [set, new Map(), false];
  }
  for (const entry of printed) {
    if (entry.kind === 'set') {
      const named = indexes.get(entry.name ?? '');
      if (entry.name !== undefined && hasHeadings) isSkipped = named === undefined;
      // A program may list the sets before it runs the first.
      if (named !== undefined) moveTo(Math.max(named, lastWithResult));
      continue;
    }
    if (isSkipped) continue;
    if (entry.kind === 'transfer') {
      const key = transferTupleKey(entry);
      const isUsedUp = !hasHeadings && hasPrinted && (shown.get(key) ?? 0) >= (requests[current].get(key) ?? 0);
      const isOwn = requests[current].has(key) && !isUsedUp;
      // A line without a final outcome may match a later transfer by chance, so it does not overrule a heading.
      const later =
        isOwn || (hasHeadings && (!isResult(entry) || entry.isProvisional))
          ? -1
          : requests.findIndex((counts, i) => i > current && counts.has(key));
      if (later >= 0) moveTo(later);
      if (isResult(entry)) shown.set(key, (shown.get(key) ?? 0) + 1);
    }
    if (isResult(entry)) [lastWithResult, hasPrinted] = [current, hasPrinted || entry.kind !== 'transfer'];
    bySet[current].push(entry);
  }
  return bySet;
}
