import { classifyReply, type ReplyClass } from '../../../checkers/evidence/calls/classify-reply.js';
import { findErrorRow, readHttpStatus } from '../../history/error-table.js';
import type { SystemSpec } from '../../history/header.js';
import type { OperationCompletion } from '../../system/clients/session.js';

/** Classifies an operation during its run. A reply that `errors` maps to a result counts as that result. */
export function classifyCompletion(
  spec: SystemSpec,
  operation: string,
  { kind, result, reply }: OperationCompletion,
): ReplyClass {
  if (kind !== 'ok') return classifyReply(spec, operation, { ...reply, type: 'error' });
  const isMapped = typeof findErrorRow(spec, operation, reply ?? {}) === 'object';
  const fields = { ...(!isMapped && reply), ...result, type: undefined };
  // A node's own `status` may mean anything, so no verdict rests on it. But a 401 is no basis for further requests.
  return classifyReply(spec, operation, fields, readHttpStatus(fields));
}
