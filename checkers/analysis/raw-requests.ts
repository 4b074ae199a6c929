import type { History } from '../../src/history/history.js';
import { isHarnessRead, RAW_BODY_FIELD, RAW_OPERATION } from '../../src/history/raw-requests.js';
import { oncePerHistory } from './once-per-history.js';
import { clientOperationsOf, ENDED_INFO, PENDING } from './operations.js';

/** Describes the first request of a `raw` step that may have had any effect: no operation has it, and no node rejected it. */
export const findUnexplainedRequest = oncePerHistory((history: History): string | undefined => {
  if (history.header.host === 'import') return undefined;
  const { ending, args, invoke } = clientOperationsOf(history);
  for (const [operation, how] of ending.entries()) {
    if (how !== ENDED_INFO && how !== PENDING) continue;
    const { do: name, at, [RAW_BODY_FIELD]: body } = args(operation);
    if (name === RAW_OPERATION && body !== undefined && !isHarnessRead(Object(body)))
      return `${at} did not reject a raw request (event ${invoke[operation]}), so its effect is unknown`;
  }
  return undefined;
});
