import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../analysis/once-per-history.js';
import { DECLINED, operationEffectsOf, TOOK_EFFECT } from '../../analysis/operation-effects.js';
import { clientOperationsOf } from '../../analysis/operations.js';

type Fields = Record<string, unknown>;

export const READ_KINDS = ['read', 'get', 'poll', 'balance'];

/** Returns true if a request may change the state. An operation with an unfamiliar name may. */
export function isUpdate(request: Fields): boolean {
  if (Array.isArray(request.ops)) return request.ops.some((step) => step?.[0] !== 'r');
  const kind = String(request.do);
  return !READ_KINDS.includes(kind) && kind !== 'list_committed_offsets' && !isEmptyUpdate(request);
}

/** Returns true for an update that leaves every state as it is. A node that stores nothing handles it correctly. */
function isEmptyUpdate({ do: kind, delta, from, to }: Fields): boolean {
  if (kind === 'add') return delta === 0;
  return kind === 'cas' && from !== undefined && JSON.stringify(from) === JSON.stringify(to);
}

/** Returns `operationEffectsOf`, with empty updates as declined. An imported log is not parsed again for this. */
export const observableEffectsOf = oncePerHistory((history: History): Uint8Array => {
  const effects = operationEffectsOf(history);
  if (history.header.host === 'import') return effects;
  const { args } = clientOperationsOf(history);
  return effects.map((effect, i) => (effect === TOOK_EFFECT && isEmptyUpdate(args(i)) ? DECLINED : effect));
});
