import { isHarnessRead, RAW_BODY_FIELD } from '../../history/raw-requests.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { SingleRequestOperation } from '../../system/clients/operation.js';

/** Builds the operation of a `raw` step. Its reply is no result for the checkers, because the request may have been invalid. */
export function createRawOperation(body: Body): SingleRequestOperation {
  return {
    says: 'send a request as it is written',
    arguments: {},
    draw: () => ({}),
    // References in the body are filled in as in any arguments.
    request: (args) => args[RAW_BODY_FIELD] as Body,
    outcome: () => (isHarnessRead(body) ? { result: {} } : undefined),
  };
}
