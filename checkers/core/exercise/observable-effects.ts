import type { History } from '../../../src/history/history.js';
import { isEmptyUpdate } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../analysis/once-per-history.js';
import { DECLINED, operationEffectsOf, TOOK_EFFECT } from '../../analysis/operation-effects.js';
import { clientOperationsOf } from '../../analysis/operations.js';

/** Returns `operationEffectsOf`, with empty updates as declined. An imported log is not parsed again for this. */
export const observableEffectsOf = oncePerHistory((history: History): Uint8Array => {
  const effects = operationEffectsOf(history);
  if (history.header.host === 'import') return effects;
  const { args } = clientOperationsOf(history);
  return effects.map((effect, i) => (effect === TOOK_EFFECT && isEmptyUpdate(args(i)) ? DECLINED : effect));
});
