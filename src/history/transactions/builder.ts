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

/**
 * Builds `Transactions` one transaction at a time. A value of `null` is the initial value, and `undefined` is unknown.
 */
export interface TransactionsBuilder {
  /**
   * Begins a transaction, given its session (numbered from 0), its TX_OUTCOME, and the event indexes of its invoke and
   * its completion (-1 if it has none). Transactions must be added in completion order, with the incomplete ones last.
   */
  begin(session: number, outcome: number, invoked: number, completed: number): void;
  /** Adds a read. In the `append` model, use this only for a read with an unknown result. */
  read(key: LogScalar, value: LogScalar | null | undefined): void;
  /** Adds a read of a whole list, in the `append` model. */
  readList(key: LogScalar, values: readonly LogScalar[]): void;
  /** Adds a write. In the `versioned` model, `value` is the new version and `replaced` is the previous one. */
  write(key: LogScalar, value: LogScalar | undefined, replaced?: LogScalar | null): void;
  end(): void;
  /**
   * Returns the first write that repeats an earlier value of its key. Duplicates are not tracked in the `versioned`
   * model.
   */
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
        throw new Error(`transactions must be added in completion order, but ${completed} came after ${last}`);
      last = completionOrder;
      beginTransaction(draft, session, outcome, invoked, completed);
    },
    read(name, value) {
      if (model === 'append' && value !== undefined) throw new Error('use readList to read a list');
      const keyId = keyIdOf(name);
      addDraftRead(draft, keyId, versionIdOf(keyId, value));
    },
    readList(name, values) {
      if (model !== 'append') throw new Error(`the ${model} model has no lists`);
      beginListRead(draft, keyIdOf(name));
      for (const value of values) addListElement(draft, tokenOf(versions.tokens, value));
      endListRead(draft);
    },
    write(name, value, replaced) {
      if (model !== 'versioned' && value === undefined)
        throw new Error(`a write must have a value in the ${model} model`);
      const keyId = keyIdOf(name);
      // Intern the replaced version first, so that the older version gets the lower ID.
      const replacedVersion = versionIdOf(keyId, replaced);
      addDraftWrite(draft, keyId, versionIdOf(keyId, value), replacedVersion);
    },
    end: () => endTransaction(draft),
    duplicate: () => draft.duplicate,
    done: () => finishTransactionsDraft(draft, ordering),
  };
}
