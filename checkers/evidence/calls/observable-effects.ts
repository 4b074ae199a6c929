import type { History } from '../../../src/history/history.js';
import { withMeaning } from '../../../src/history/meaning.js';
import { isEmptyUpdate } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { DECLINED, operationEffectsOf, TOOK_EFFECT } from './operation-effects.js';
import { clientOperationsOf } from './operations.js';
import { findRawReply } from './raw-requests.js';

/**
 * Returns `operationEffectsOf`, with empty updates as declined, and with `raw` steps as their replies say. An imported log is not
 * parsed again for this.
 */
export const observableEffectsOf = oncePerHistory((history: History): Uint8Array => {
  const effects = operationEffectsOf(history);
  if (history.header.host === 'import') return effects;
  const { args } = clientOperationsOf(history);
  return effects.map((effect, i) => {
    const rawReply = findRawReply(history, i);
    if (rawReply !== undefined) return rawReply.result === 'refused' ? DECLINED : TOOK_EFFECT;
    return effect === TOOK_EFFECT && isEmptyUpdate(withMeaning(history.header.spec, args(i))) ? DECLINED : effect;
  });
});
