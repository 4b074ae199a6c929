import { vocabularyEntryOf } from '../../history/meaning.js';
import { isConflictCode, isTurnedAwayCode, listUpdateKeys } from '../../history/update-keys.js';
import { isUpdate } from '../../history/updates.js';
import { getOrCreate } from '../../support/collections.js';
import type { OperationCompletion, OperationRequest } from '../clients/session.js';

/** An update of one kind and one key that has failed, with no success since. */
export interface TroubledKey {
  name: string;
  key: string;
  conflicts: number;
  /** Whether one had an unknown outcome, and so may have left the key locked. */
  isInDoubt: boolean;
  /** The nodes that have turned one away. */
  refusers: Set<string>;
}

export function listRequestKeys({ name, operation, arguments: args }: OperationRequest): string[] {
  return isUpdate({ ...args, do: name }, operation.readOnly)
    ? listUpdateKeys(operation.meaning?.means ?? name, args)
    : [];
}

/** Remembers which keys a calm phase must try again. checkers/analysis/stuck-keys.ts checks the results. */
export function createTroubledKeys() {
  const troubled = new Map<string, TroubledKey>();
  let hasConflicts = false;
  return {
    observe(request: OperationRequest, { kind, result, errorCode }: OperationCompletion): void {
      const { name, at } = request;
      if (kind === 'ok' && (troubled.size === 0 || result.result === 'refused' || result.ok === false)) return;
      if (kind === 'fail' && !isConflictCode(errorCode) && !isTurnedAwayCode(errorCode)) return;
      hasConflicts ||= isConflictCode(errorCode);
      for (const key of listRequestKeys(request)) {
        if (kind === 'ok') {
          troubled.delete(`${name} ${key}`);
          continue;
        }
        const one = getOrCreate(troubled, `${name} ${key}`, () => ({
          name,
          key,
          conflicts: 0,
          isInDoubt: false,
          refusers: new Set<string>(),
        }));
        if (kind === 'info') one.isInDoubt = true;
        else if (isConflictCode(errorCode)) one.conflicts++;
        else if (vocabularyEntryOf(request.operation.meaning?.means ?? name) !== undefined) one.refusers.add(at);
      }
    },
    /**
     * An update may overwrite the damage that a read would show, so this lists a key only for a reason: it met a conflict, it is in doubt
     * in a system that has conflicts, or the node that now serves its kind of update has turned it away.
     */
    list: (serverOf: (name: string) => string | undefined): TroubledKey[] =>
      [...troubled.values()].filter(
        ({ name, conflicts, isInDoubt, refusers }) =>
          conflicts > 0 || (isInDoubt && hasConflicts) || refusers.has(serverOf(name) ?? ''),
      ),
  };
}
