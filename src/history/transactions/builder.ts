import {
  addDraftRead,
  addDraftWrite,
  addListElement,
  beginListRead,
  beginTransaction,
  createTransactionsDraft,
  type DuplicateWrite,
  endListRead,
  endTransaction,
  finishTransactionsDraft,
} from './draft.js';
import { INITIAL_VERSION, type Transactions, UNKNOWN_VERSION } from './model.js';
import { type LogScalar, tokenOf } from './tokens.js';
import { internKey, internVersion } from './version-table.js';

/** Collects transactions one by one. A value `null` is the key as it was at the start, `undefined` is not known. */
export interface TransactionsBuilder {
  /**
   * Begins a transaction of a session (numbered from 0) with its OUTCOME and the rows of its invoke and its completion
   * (-1: it never ended). They come in the order of their completions, those that never ended last.
   */
  begin(session: number, outcome: number, invoked: number, completed: number): void;
  /** A read. Where the model is `append`, only of what is not known. */
  read(key: LogScalar, value: LogScalar | null | undefined): void;
  /** `append`: a read of a whole list. */
  readList(key: LogScalar, values: readonly LogScalar[]): void;
  /** A write; `versioned`: of the version `value`, in place of the version `replaced`. */
  write(key: LogScalar, value: LogScalar | undefined, replaced?: LogScalar | null): void;
  end(): void;
  /** The first write, by whatever transaction, of a value of a key that had been written before; not if `versioned`. */
  duplicate(): DuplicateWrite | undefined;
  done(): Transactions;
}

export function createTransactionsBuilder(
  model: Transactions['model'],
  ordering: Pick<Transactions, 'hasRealTime' | 'enforcesSessionOrder'>,
): TransactionsBuilder {
  const draft = createTransactionsDraft(model);
  const { versions } = draft;
  const keyIdOf = (name: LogScalar) => internKey(versions, tokenOf(versions.tokens, name));
  let last = 0;

  function versionIdOf(keyId: number, value: LogScalar | null | undefined): number {
    if (value === undefined) return UNKNOWN_VERSION;
    return value === null ? INITIAL_VERSION : internVersion(versions, keyId, tokenOf(versions.tokens, value));
  }

  return {
    begin(session, outcome, invoked, completed) {
      const completionOrder = completed < 0 ? Infinity : completed;
      if (completionOrder < last)
        throw new Error(`transactions come in the order of completion: ${completed} came after ${last}`);
      last = completionOrder;
      beginTransaction(draft, session, outcome, invoked, completed);
    },
    read(name, value) {
      if (model === 'append' && value !== undefined) throw new Error('a list is read by readList');
      const keyId = keyIdOf(name);
      addDraftRead(draft, keyId, versionIdOf(keyId, value));
    },
    readList(name, values) {
      if (model !== 'append') throw new Error(`there are no lists in the model ${model}`);
      beginListRead(draft, keyIdOf(name));
      for (const value of values) addListElement(draft, tokenOf(versions.tokens, value));
      endListRead(draft);
    },
    write(name, value, replaced) {
      if (model !== 'versioned' && value === undefined) throw new Error(`a write has a value in the model ${model}`);
      const keyId = keyIdOf(name);
      // The replaced version first: it is the older one.
      const replacedVersion = versionIdOf(keyId, replaced);
      addDraftWrite(draft, keyId, versionIdOf(keyId, value), replacedVersion);
    },
    end: () => endTransaction(draft),
    duplicate: () => draft.duplicate,
    done: () => finishTransactionsDraft(draft, ordering),
  };
}
