import { isRefusedResult } from '../../../checkers/evidence/calls/classify-reply.js';
import { createConflictReader, hasConflictStatus } from '../../history/conflict-statuses.js';
import { meaningOrKnownName, vocabularyEntryOf } from '../../history/meaning.js';
import { isConflictCode, isTurnedAwayCode, listUpdateKeys } from '../../history/update-keys.js';
import { isUpdate } from '../../history/updates.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import type { DriverContext } from './driver.js';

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

const meaningOfRequest = ({ name, operation }: OperationRequest) => meaningOrKnownName(name, operation.meaning);

const toUpdate = ({ name, operation: { meaning }, arguments: args }: OperationRequest) => ({ name, meaning, args });

const isUpdateRequest = ({ name, operation, arguments: args }: OperationRequest) =>
  isUpdate({ ...args, do: name }, operation.readOnly);

function listRequestKeys(request: OperationRequest): string[] {
  return isUpdateRequest(request) ? listUpdateKeys(meaningOfRequest(request), request.arguments) : [];
}

export type TroubledKeyPorts = Partial<Pick<DriverContext, 'config' | 'classify'>>;

/** Remembers which keys a calm phase must try again. checkers/evidence/availability/stuck-keys.ts checks the results. */
export function createTroubledKeys({ config, classify }: TroubledKeyPorts) {
  const troubled = new Map<string, TroubledKey>();
  let hasConflicts = false;
  let hasConflictStatuses = false;
  const statuses = createConflictReader(Object(config?.balances));
  const mayGetRegular409 = (request: OperationRequest) => statuses.interpret(toUpdate(request)) === 'maybe regular';

  function isConflict(request: OperationRequest, completion: OperationCompletion): boolean {
    const { errorCode, reply, result } = completion;
    if (isConflictCode(errorCode)) return true;
    if (!hasConflictStatus({ ...reply, ...result })) return false;
    return !classify?.(request.name, completion).isDeclared && !mayGetRegular409(request);
  }

  return {
    isConflict,
    /** Whether the answer to a request would show that a key is stuck. */
    isProbeOf: (request: OperationRequest, key: string): boolean =>
      listRequestKeys(request).includes(key) && !(hasConflictStatuses && mayGetRegular409(request)),
    observe(request: OperationRequest, completion: OperationCompletion): void {
      if (!isUpdateRequest(request)) return;
      const { name, at } = request;
      const { kind, result, errorCode } = completion;
      const isRefused = isRefusedResult(result);
      const isServed = kind === 'ok' && !isRefused;
      const metConflict = isConflict(request, completion);
      if (isServed || kind === 'info') statuses.observe(toUpdate(request), isServed);
      if (kind === 'ok' && !metConflict && (troubled.size === 0 || isRefused)) return;
      if (kind === 'fail' && !metConflict && !isTurnedAwayCode(errorCode)) return;
      hasConflicts ||= metConflict;
      hasConflictStatuses ||= metConflict && !isConflictCode(errorCode);
      for (const key of listRequestKeys(request)) {
        if (isServed) {
          troubled.delete(`${name} ${key}`);
          continue;
        }
        const one = troubled.getOrInsertComputed(`${name} ${key}`, () => ({
          name,
          key,
          conflicts: 0,
          isInDoubt: false,
          refusers: new Set<string>(),
        }));
        if (metConflict) one.conflicts++;
        else if (kind === 'info') one.isInDoubt = true;
        else if (vocabularyEntryOf(meaningOfRequest(request)) !== undefined) one.refusers.add(at);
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
