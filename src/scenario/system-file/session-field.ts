import { readSessionToken } from '../../history/meaning-results.js';
import { withFieldPath } from '../../history/rename.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { ClientOperation, OperationCoroutine, SessionMemory } from '../../run/clients/operation.js';

/** A user's functions share the memory, and have no reason to use this key. */
const MEMORY_KEY = '$session';

/** Makes an operation follow `session: FIELD`. A reply without the field leaves the remembered value as it is. */
export function withSessionField(operation: ClientOperation, field: string): ClientOperation {
  const path = field.split('.');
  const attach = (body: Body, memory: SessionMemory) =>
    MEMORY_KEY in memory ? (withFieldPath(body, path, memory[MEMORY_KEY]) as Body) : body;
  function remember(reply: Body, memory: SessionMemory): void {
    const value = readSessionToken(reply, field);
    if (value !== undefined) memory[MEMORY_KEY] = value;
  }
  if (!('program' in operation))
    return {
      ...operation,
      request: (args, tx, memory) => attach(operation.request(args, tx, memory), memory),
      outcome(reply, memory) {
        remember(reply, memory);
        return operation.outcome(reply, memory);
      },
    };
  return {
    ...operation,
    *program(args, client): OperationCoroutine {
      const coroutine = operation.program(args, client);
      let step = coroutine.next();
      while (!step.done) {
        // A program may compare its requests by identity, so they are changed in place.
        for (const request of step.value.ask ?? []) request.body = attach(request.body, client.memory);
        const reply = yield step.value;
        if (reply !== undefined) remember(reply.body, client.memory);
        step = coroutine.next(reply);
      }
      return step.value;
    },
  };
}
