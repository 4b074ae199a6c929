import { callLogOf } from '../../../../history/call-log.js';
import type { LinearizationCertificate } from '../../../../history/certificate.js';
import type { History } from '../../../../history/history.js';
import { objectLogOf } from '../../../../history/object-log.js';
import { replayableBank } from './bank.js';
import { replayableMultiRegister, replayableObjects } from './objects.js';
import { checkLinearization, type ReplayableLog } from './replay.js';

/**
 * Replays a linearization on the verifier's own models, in linear time. Returns the reason why it does not prove that
 * the history is linearizable, or undefined if it does.
 */
export function findLinearizationFlaw(
  { model, order }: LinearizationCertificate,
  history: History,
): string | undefined {
  const log = replayableLogOf(history, model);
  return log === undefined ? `the history has no operations on a ${model}` : checkLinearization(log, order);
}

function replayableLogOf(history: History, model: LinearizationCertificate['model']): ReplayableLog | undefined {
  if (model === 'bank')
    return history.header.host === 'import' && history.header.spec.totals !== undefined
      ? replayableBank(history)
      : undefined;
  if (model === 'multi-register') {
    const calls = callLogOf(history);
    return calls && replayableMultiRegister(calls);
  }
  const objects = objectLogOf(history);
  return objects?.kind === model ? replayableObjects(objects) : undefined;
}
