import { findErrorRow } from '../../history/error-table.js';
import type { SystemSpec } from '../../history/header.js';
import { readSessionToken } from '../../history/meaning-results.js';
import { withFieldPath } from '../../history/rename.js';
import type { Body } from '../../hosts/node-api/message.js';
import { interceptOperation } from '../../system/clients/intercept-operation.js';
import type { ClientOperation, SessionMemory } from '../../system/clients/operation.js';

/** A user's functions share the memory, and have no reason to use this key. */
const MEMORY_KEY = '$session';

/** Makes an operation follow `session: FIELD`. A reply without the field leaves the remembered value as it is. */
export function withSessionField(
  spec: SystemSpec,
  name: string,
  operation: ClientOperation,
  field: string,
): ClientOperation {
  const path = field.split('.');
  const attach = (body: Body, memory: SessionMemory) =>
    MEMORY_KEY in memory ? (withFieldPath(body, path, memory[MEMORY_KEY]) as Body) : body;
  function remember(reply: Body, memory: SessionMemory): void {
    // An error that stands for a result, such as "no such key", has observed a state like any other reply.
    const isResult = reply.type === 'error' && typeof findErrorRow(spec, name, reply) === 'object';
    const value = readSessionToken(isResult ? { ...reply, type: undefined } : reply, field);
    if (value !== undefined) memory[MEMORY_KEY] = value;
  }
  return interceptOperation(operation, attach, remember);
}
