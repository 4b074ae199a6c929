import { writtenVersions } from './initial-values.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/** A log in which values that existed before it began are treated as the initial state of their keys. */
export interface PreloadedLog {
  log: Transactions;
  /** One such value, for messages: `x = 700`. */
  example: string;
  /** All such values, by key. */
  values: ReadonlyMap<number, string>;
}

/**
 * Reinterprets a log under the assumption that keys had values before it began. A value that was read but never written
 * becomes the initial state of its key, if all reads agree on it. Returns undefined if there is no such value.
 *
 *     a: r x 700, w x 1    b: r x 1       x was initially 700
 *     a: r x 700           b: r x 800     the reads disagree, so nothing is assumed
 *     a: r x [7 8 1]       b: r x [7 8]   x was initially [7 8] (1 was appended)
 */
export function assumePreloaded(log: Transactions): PreloadedLog | undefined {
  const { count, first, micro, key, keys, outcome, version, versions, list, lists } = log;
  const isWritten = writtenVersions(log);
  /** Returns the leading versions of a read's result that no transaction wrote. */
  const unwrittenPrefix = (op: number): readonly number[] => {
    if (list === undefined) return version[op]! >= 0 && isWritten[version[op]!] === 0 ? [version[op]!] : [];
    const elements = lists!.subarray(list[op]!, list[op + 1]!);
    const end = elements.findIndex((v) => isWritten[v] === 1);
    return [...elements.subarray(0, end < 0 ? elements.length : end)];
  };
  /** For each key, its initial versions, or null if the reads disagree. */
  const initialValues = new Map<number, readonly number[] | null>();
  const lastWriter = new Int32Array(keys).fill(-1);
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      if (micro[op] === MICRO_OP.write) lastWriter[k] = t;
      if (micro[op] === MICRO_OP.write || version[op]! < INITIAL_VERSION) continue;
      const found = unwrittenPrefix(op);
      // A register read reveals the initial state only if it does not follow a write.
      if (list === undefined && found.length === 0 && (version[op] !== INITIAL_VERSION || lastWriter[k] === t))
        continue;
      const initial = initialValues.get(k);
      if (initial === undefined) initialValues.set(k, found);
      else if (initial !== null && `${initial}` !== `${found}`) initialValues.set(k, null);
    }
  }
  const values = new Map<number, string>();
  for (const [k, initial] of initialValues) {
    const found = initial?.map(log.valueName).join(' ');
    if (initial?.length) values.set(k, list === undefined ? found! : `[${found}]`);
  }
  const [example] = values;
  if (example === undefined || log.model === 'versioned') return undefined;
  const isInitial = new Uint8Array(versions);
  for (const initial of initialValues.values()) for (const v of initial ?? []) isInitial[v] = 1;
  const rebased = list === undefined ? rebaseRegisters(log, isInitial) : rebaseLists(log, isInitial);
  return { log: rebased, example: `${log.keyName(example[0])} = ${example[1]}`, values };
}

function rebaseRegisters(log: Transactions, isInitial: Uint8Array): Transactions {
  return { ...log, version: log.version.map((v) => (v >= 0 && isInitial[v] === 1 ? INITIAL_VERSION : v)) };
}

function rebaseLists(log: Transactions, isInitial: Uint8Array): Transactions {
  const version = log.version.slice();
  const list = log.list!.slice();
  const lists = new Int32Array(log.lists!.length);
  let end = 0;
  for (let op = 0; op < version.length; op++) {
    list[op] = end;
    for (let i = log.list![op]!; i < log.list![op + 1]!; i++)
      if (isInitial[log.lists![i]!] === 0) lists[end++] = log.lists![i]!;
    if (log.micro[op] === MICRO_OP.read && log.list![op + 1]! > log.list![op]!)
      version[op] = end > list[op]! ? lists[end - 1]! : INITIAL_VERSION;
  }
  list[version.length] = end;
  return { ...log, version, list, lists: lists.subarray(0, end) };
}

/**
 * Explains why a log cannot be checked until the user states whether it was preloaded. `read` is `assumedInitialValue`.
 */
export function describeAmbiguousInitialValue(read: string): string {
  return `a read returned ${read}, which no transaction wrote; pass --preloaded if keys had values before the log began, or --no-preloaded if they did not`;
}
