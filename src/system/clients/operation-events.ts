/** Records the operations of a client. A built-in client and a user's program must leave the same events in the history. */

import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { invocationRenameOf } from '../../history/meaning-results.js';
import { formatErrorCodeWhy } from '../../history/recorded-why.js';
import { toOwnFields } from '../../history/rename.js';
import type { ClientOperation } from './operation.js';

interface OperationEnding {
  kind: 'ok' | 'fail' | 'info';
  result: Record<string, unknown>;
  why?: string | undefined;
}

/** `life` is the client's incarnation, and `op` the number of its operation. Both methods return the index of their event. */
interface OperationRecorder {
  invoke(
    life: number,
    op: number,
    tx: string | undefined,
    invocation: Record<string, unknown>,
    request: { operation: ClientOperation; intended?: number },
  ): number;
  complete(life: number, op: number, ending: OperationEnding): number;
}

export function createOperationRecorder(client: string, ports: { record(event: NewEvent): number }): OperationRecorder {
  return {
    invoke(life, op, tx, invocation, { intended, operation }) {
      const own = toOwnFields(invocation, invocationRenameOf(operation.meaning));
      const body = createLazyJson(intended === undefined ? own : { ...own, intended });
      return ports.record({ v: 'client', k: 'invoke', node: client, life, op, tx, body });
    },
    complete: (life, op, { kind, result, why }) =>
      ports.record({ v: 'client', k: kind, node: client, life, op, why, body: createLazyJson(result) }),
  };
}

const MAX_WHY_LENGTH = 200;

/** Returns the `why` of an operation that has ended with this error. */
export function formatErrorReplyWhy({ text, code }: Record<string, unknown>): string {
  return String(text ?? formatErrorCodeWhy(code)).slice(0, MAX_WHY_LENGTH);
}
