import { RAW_BODY_FIELD, RAW_OPERATION } from '../../history/raw-requests.js';
import { listReferences, sourceOfReference } from '../../history/references.js';
import type { Body } from '../../hosts/node-api/message.js';
import { isCertainlyValid } from '../../support/data/schema-fast-path.js';
import type { System } from '../../system/system.js';
import type { OperationStep } from '../scenario.js';

type Schema = { properties?: object };

/** Returns the operation under which the history records the body of a `raw` step. See src/history/raw-requests.ts. */
export function resolveRawRequest(
  system: Pick<System, 'operations' | 'spec'> | undefined,
  body: Body,
  earlier: ReadonlySet<string>,
): Pick<OperationStep, 'operation' | 'arguments' | 'raw' | 'references'> {
  const [operation, args] = (system && matchOperation(system, body)) ?? [RAW_OPERATION, {}];
  const references = listReferences(body).filter((one) => earlier.has(sourceOfReference(one)));
  return {
    operation,
    arguments: { ...args, [RAW_BODY_FIELD]: body },
    raw: body,
    ...(references.length > 0 && { references }),
  };
}

function matchOperation(
  { operations, spec }: Pick<System, 'operations' | 'spec'>,
  body: Body,
): [name: string, args: Record<string, unknown>] | undefined {
  const [name, operation] =
    Object.entries(operations).find(([key, one]) => (one.requestType ?? key) === body.type) ?? [];
  if (name === undefined || operation === undefined) return undefined;
  const { properties = {} }: Schema = operation.arguments;
  const args = Object.fromEntries(Object.entries(body).filter(([field]) => Object.hasOwn(properties, field)));
  const messageSchema: Schema = spec.messages[body.type]?.body ?? {};
  const isValid = isCertainlyValid(body, messageSchema) && isCertainlyValid(args, operation.arguments as Schema);
  return isValid ? [name, args] : undefined;
}
