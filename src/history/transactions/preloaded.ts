import { writtenVersions } from './initial-values.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/** A log in which what was there before it began counts as the start of its keys; and a read that shows that there was. */
export interface PreloadedLog {
  log: Transactions;
  /** `x = 700` */
  example: string;
}

/**
 * The log as it is if its keys held something when it began: what was read, and what nobody wrote. Undefined where there is
 * no such read, or none that can be of the start.
 *
 *     a: r x 700, w x 1    b: r x 1       x was 700 at the start
 *     a: r x 700           b: r x 800     one of the two was not
 *     a: r x [7 8 1]       b: r x [7 8]   so was the list [7 8]
 */
export function assumePreloaded(log: Transactions): PreloadedLog | undefined {
  const { count, first, micro, key, keys, outcome, version, versions, list, lists } = log;
  const isWritten = writtenVersions(log);
  /** What a read found that nobody wrote, from the beginning on. */
  const unwrittenPrefix = (op: number): readonly number[] => {
    if (list === undefined) return version[op]! >= 0 && isWritten[version[op]!] === 0 ? [version[op]!] : [];
    const elements = lists!.subarray(list[op]!, list[op + 1]!);
    const end = elements.findIndex((v) => isWritten[v] === 1);
    return [...elements.subarray(0, end < 0 ? elements.length : end)];
  };
  /** By key: what it held at the start; null: what was read contradicts itself. */
  const initialValues = new Map<number, readonly number[] | null>();
  const lastWriter = new Int32Array(keys).fill(-1);
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      if (micro[op] === MICRO_OP.write) lastWriter[k] = t;
      if (micro[op] === MICRO_OP.write || version[op]! < INITIAL_VERSION) continue;
      const found = unwrittenPrefix(op);
      // A register tells of its start only where nothing was written since.
      if (list === undefined && found.length === 0 && (version[op] !== INITIAL_VERSION || lastWriter[k] === t))
        continue;
      const initial = initialValues.get(k);
      if (initial === undefined) initialValues.set(k, found);
      else if (initial !== null && `${initial}` !== `${found}`) initialValues.set(k, null);
    }
  }
  const [example] = [...initialValues].filter(([, initial]) => initial !== null && initial.length > 0);
  if (example === undefined || log.model === 'versioned') return undefined;
  const isInitial = new Uint8Array(versions);
  for (const initial of initialValues.values()) for (const v of initial ?? []) isInitial[v] = 1;
  const found = example[1]!.map(log.valueName).join(' ');
  const name = `${log.keyName(example[0])} = ${list === undefined ? found : `[${found}]`}`;
  return { log: list === undefined ? rebaseRegisters(log, isInitial) : rebaseLists(log, isInitial), example: name };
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

/** Why nobody can judge a log whose keys may have held something: `read` is what Transactions.assumes. */
export function describeAmbiguousInitialValue(read: string): string {
  return `nobody wrote ${read}: if it was there before the log began, say --preloaded, and --no-preloaded if nothing was`;
}
