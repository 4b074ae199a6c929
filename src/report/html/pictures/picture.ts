import type { Violation } from '../../../../checkers/base/verdict.js';
import type { History } from '../../../history/history.js';
import { renderBalancePicture } from './balances.js';
import { renderCriticalSectionsPicture } from './critical-sections.js';
import { renderCyclePicture } from './cycle.js';
import { renderLinearizationPicture } from './linearization.js';
import { renderReadTotalsPicture } from './read-totals.js';
import { renderReplicaLogsPicture } from './replica-logs.js';
import { renderSnapshotCutPicture } from './snapshot-cut.js';

type PictureRenderer = (history: History, violation: Violation) => string | undefined;

/** The pictures to try, by `checker/rule` or else by checker. */
const RENDERERS = new Map<string, readonly PictureRenderer[]>([
  ['money-conservation/read-total', [renderReadTotalsPicture]],
  ['money-conservation', [renderBalancePicture]],
  ['recency', [renderBalancePicture]],
  ['read-your-writes', [renderBalancePicture]],
  ['monotonic-reads', [renderBalancePicture]],
  ['monotonic-writes', [renderBalancePicture, renderReplicaLogsPicture]],
  ['writes-follow-reads', [renderBalancePicture, renderReplicaLogsPicture]],
  ['replica-agreement', [renderBalancePicture, renderReplicaLogsPicture]],
  ['replica-agreement/fork', [renderReplicaLogsPicture]],
  ['exactly-once', [renderReplicaLogsPicture, renderBalancePicture]],
  ['consensus', [renderReplicaLogsPicture]],
  ['atomic-commit', [renderReplicaLogsPicture]],
  ['hash-chain', [renderReplicaLogsPicture]],
  ['snapshot-consistency', [renderSnapshotCutPicture]],
  ['mutual-exclusion', [renderCriticalSectionsPicture]],
]);

/**
 * Renders a violation of the named checker as a static `<figure>`. A picture shows only what the history and the
 * violation prove, so the result is undefined if they do not give enough to draw one.
 */
export function renderViolationPicture(history: History, violation: Violation, checker: string): string | undefined {
  const { details, rule } = violation;
  if (details?.kind === 'cycle') return renderCyclePicture(details);
  if (details?.kind === 'order') return renderLinearizationPicture(details);
  for (const render of RENDERERS.get(`${checker}/${rule}`) ?? RENDERERS.get(checker) ?? []) {
    const picture = render(history, violation);
    if (picture !== undefined) return picture;
  }
  return undefined;
}
