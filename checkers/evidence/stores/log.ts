import { formatToken, type TokenTable, tokenText, type ValueToken } from '../../../src/history/transactions/tokens.js';
import { createVersionTable, internKey, internVersion } from '../../../src/history/transactions/version-table.js';
import { createIntegerList } from './columns.js';

/** What an operation does to one key. `write` replaces the value. `add` extends a set, and `append` a list or a string. */
export const ACCESS = { read: 0, write: 1, add: 2, append: 3 } as const;

/**
 * The operations on a store, whatever their format. An operation is a list of accesses, so a `cas` and a transaction need
 * no rules of their own. A version is a pair of a key and a value, or of a key and an element.
 */
export type StoreLog = ReturnType<StoreDraft['done']>;
export type StoreDraft = ReturnType<typeof createStoreDraft>;

/** Stands for the operation that wrote the state before the first operation. */
export const FROM_START = -1;

/** The token of a missing key or value. No other token is a negative fraction. */
const ABSENT = -0.5;

export interface StoreAssumptions {
  /** Whether event order is real time, so that a read cannot return a write that was invoked after it. */
  hasRealTime: boolean;
  /** The value of every key before the first operation, or `free` if any value that nobody wrote may be one. */
  start: ValueToken | 'free';
}

/** Collects operations, roughly in the order of completion. Those of one process must come in its order. */
export function createStoreDraft(tokens: TokenTable) {
  const table = createVersionTable();
  const [session, invoke, end, first, kind, version] = Array.from({ length: 6 }, createIntegerList);
  const collections = new Map<number, readonly number[]>();
  const failedWrites = new Map<number, number>();
  const sessionOfProcess: (number | undefined)[] = [];
  let sessions = 0;
  const orAbsent = (token: ValueToken) => (Number.isNaN(token) ? ABSENT : token);
  // Most reads repeat the previous value of their key, and the table of all versions outgrows the processor's cache.
  const previousValue: ValueToken[] = [];
  const previousVersion: number[] = [];

  function versionOf(keyToken: ValueToken, valueToken: ValueToken): number {
    const key = internKey(table, orAbsent(keyToken));
    const value = orAbsent(valueToken);
    if (previousValue[key] !== value) {
      previousValue[key] = value;
      previousVersion[key] = internVersion(table, key, value);
    }
    return previousVersion[key];
  }

  function access(what: number, key: ValueToken, value: ValueToken): number {
    kind.push(what);
    return version.push(versionOf(key, value));
  }

  function setElements(read: number, elements: readonly ValueToken[]): void {
    const key = table.keyOf[version.at(read)];
    collections.set(
      read,
      elements.map((element) => internVersion(table, key, orAbsent(element))),
    );
  }

  return {
    /** Begins an operation that took effect, or may have if `completion` is -1. */
    begin(process: number, invocation: number, completion: number): void {
      session.push((sessionOfProcess[process] ??= sessions++));
      // It may take effect after the process's next operation, so it ends the session.
      if (completion < 0) sessionOfProcess[process] = undefined;
      invoke.push(invocation);
      end.push(completion);
      first.push(kind.size());
    },
    /** Adds an access to the current operation, and returns its index. NaN is no key, or no value. */
    access,
    /** States that a read returned a set or a list. Its value must be NaN. */
    setElements,
    /** Replaces the value that a read returned. */
    setValue: (read: number, key: ValueToken, value: ValueToken) => version.set(read, versionOf(key, value)),
    noteFailedWrite: (key: ValueToken, value: ValueToken, row: number) => failedWrites.set(versionOf(key, value), row),
    done({ hasRealTime, start }: StoreAssumptions, names?: Pick<StoreNames, 'key' | 'value'>) {
      first.push(kind.size());
      const format = (token: ValueToken) => formatToken(tokens, token);
      const { key: formatKey = format, value: formatValue = format } = names ?? {};
      return {
        count: session.size(),
        sessions,
        /** For each operation: its session, and its events. `end` is -1 if the outcome is unknown. */
        session: session.done(),
        invoke: invoke.done(),
        end: end.done(),
        /** The accesses of operation i are [first[i], first[i + 1]). */
        first: first.done(),
        /** For each access: its ACCESS, and the version that it read or wrote. */
        kind: kind.done(),
        version: version.done(),
        /** The versions of the elements, for each read that returned a set or a list. */
        collections: collections as ReadonlyMap<number, readonly number[]>,
        /** For each version that a failed operation tried to write: its completion. */
        failedWrites: failedWrites as ReadonlyMap<number, number>,
        keys: table.keys,
        versions: table.count,
        keyOf: table.keyOf,
        hasRealTime,
        isStartFree: start === 'free',
        hasStartValue: start !== 'free' && !Number.isNaN(start),
        isAbsent: (one: number) => table.value[one] === ABSENT,
        isStartValue: (one: number) => table.value[one] === (start === 'free' ? ABSENT : orAbsent(start)),
        /** Returns a value as it appears in a string that is built from appends. */
        textOf(one: number): string {
          const text = table.value[one] === ABSENT ? '' : tokenText(tokens, table.value[one]);
          return text.startsWith('"') ? JSON.parse(text) : text;
        },
        /** Returns '' if the store has no keys. */
        keyName: (key: number) => (table.keyToken[key] === ABSENT ? '' : formatKey(table.keyToken[key])),
        valueName: (one: number) => (table.value[one] === ABSENT ? 'null' : formatValue(table.value[one])),
      };
    },
  };
}

/** Formats tokens that are not in the draft's table. */
interface StoreNames {
  key(token: ValueToken): string;
  value(token: ValueToken): string;
}
