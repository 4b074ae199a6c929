import type { Body } from '../../hosts/node-api/message.js';
import type { ClientOperation, OperationCoroutine, SessionMemory } from './operation.js';

/** Returns an operation that passes each request through `amend`, and shows each reply to `observe`. */
export function interceptOperation(
  operation: ClientOperation,
  amend: (request: Body, memory: SessionMemory) => Body,
  observe?: (reply: Body, memory: SessionMemory) => void,
): ClientOperation {
  if (!('program' in operation))
    return {
      ...operation,
      request: (args, tx, memory) => amend(operation.request(args, tx, memory), memory),
      outcome(reply, memory) {
        observe?.(reply, memory);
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
        for (const request of step.value.ask ?? []) request.body = amend(request.body, client.memory);
        const reply = yield step.value;
        if (reply !== undefined) observe?.(reply.body, client.memory);
        step = coroutine.next(reply);
      }
      return step.value;
    },
  };
}
