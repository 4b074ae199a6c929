import type { MappedCall } from './unread-fields.js';

/** What two reads of one node show about the operations between them, apart from the adds. */
type Comparison = 'unchanged' | 'changed' | 'unclear';

/** An update may happen to change nothing, so one pair of reads is not enough. */
const MIN_UNCHANGED = 3;

/**
 * Returns true if the reads show that an operation which no checker knows leaves the set or counter alone: the state was
 * the same before and after several of its calls, and never differed. `own` are its calls, and `all` those of the run.
 */
export function isShownReadOnly(
  type: 'set' | 'counter',
  own: readonly MappedCall[],
  all: readonly MappedCall[],
): boolean {
  const reads = all.filter(({ fields, result }) => fields?.returns !== undefined && result !== undefined);
  const adds = all.filter(({ fields }) => fields?.args !== undefined);
  if (type === 'set' && namesEveryLostElement(own, adds, reads)) return false;
  const compare = type === 'set' ? createSetComparison(adds) : createCounterComparison(adds);
  const unchanged = new Set<MappedCall>();
  for (const series of Map.groupBy(reads, ({ node, args }) => JSON.stringify([node, args.key])).values()) {
    const last = series.at(-1)!;
    for (const call of own) {
      const before = series.findLast(({ end }) => end < call.invoke);
      const after = series.find(({ invoke }) => call.result !== undefined && invoke > call.end);
      if (before === undefined) continue;
      const comparison = after && compare(before, after);
      // An update may take effect long after its reply.
      if (comparison === 'changed' || compare(before, last) === 'changed') return false;
      if (comparison === 'unchanged' && call.node === before.node) unchanged.add(after!);
    }
  }
  return unchanged.size >= MIN_UNCHANGED;
}

function overlaps({ invoke, end, result }: MappedCall, before: MappedCall, after: MappedCall): boolean {
  return invoke < after.end && (result === undefined || end > before.invoke);
}

const elementOf = ({ args }: MappedCall) => JSON.stringify(args.element ?? args.message);

const elementsIn = ({ result }: MappedCall) =>
  new Set([result!.value ?? result!.messages ?? []].flat().map((element) => JSON.stringify(element)));

/** `remove {element}` may delete an element before any read has seen it. */
function namesEveryLostElement(
  own: readonly MappedCall[],
  adds: readonly MappedCall[],
  reads: readonly MappedCall[],
): boolean {
  const named = new Set(own.flatMap(({ args }) => Object.values(args).flat()).map((value) => JSON.stringify(value)));
  const finals = reads.filter(({ isHarness }) => isHarness).map(elementsIn);
  const acknowledged = adds.filter(({ result }) => result !== undefined).map(elementOf);
  const lost = acknowledged.filter((element) => finals.some((elements) => !elements.has(element)));
  return lost.length > 0 && lost.every((element) => named.has(element));
}

function createSetComparison(adds: readonly MappedCall[]) {
  const added = new Set(adds.map(elementOf));
  return (before: MappedCall, after: MappedCall): Comparison => {
    const earlier = elementsIn(before);
    const later = elementsIn(after);
    if ([...earlier].some((one) => !later.has(one)) || [...later].some((one) => !added.has(one))) return 'changed';
    return earlier.size > 0 ? 'unchanged' : 'unclear';
  };
}

/**
 * The adds that overlap two reads bound the difference between them. The counter is `changed` if the difference is out of those
 * bounds, and `unchanged` if it is exactly their sum. A counter at 0 shows nothing, because a reset would leave it there.
 */
function createCounterComparison(adds: readonly MappedCall[]) {
  return (before: MappedCall, after: MappedCall): Comparison => {
    const during = adds.filter((add) => overlaps(add, before, after));
    const sum = (clamp: (delta: number, zero: number) => number) =>
      during.reduce((total, { args }) => total + clamp(Number(args.delta), 0), 0);
    const low = sum(Math.min);
    const high = sum(Math.max);
    const change = Number(after.result!.value) - Number(before.result!.value);
    if (!(low <= change && change <= high)) return 'changed';
    return change === low + high && before.result!.value !== 0 ? 'unchanged' : 'unclear';
  };
}
