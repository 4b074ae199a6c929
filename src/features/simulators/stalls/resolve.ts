import type { ListedStall } from '../../../hosts/node-api/stalls.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import type { Scenario } from '../../../scenario/scenario.js';

/** Resolves `stalls`. The result is empty for the usual random ones. */
export function resolveStalls(
  document: ScenarioDocument,
  nodes: readonly string[],
): Pick<Scenario, 'stalls' | 'longStalls'> {
  // A node could miss a target only because it was stalled.
  const { targets, stalls = targets === undefined ? 'random' : 'off' } = document.value;
  if (stalls === 'random' || !document.isValid(['stalls'])) return {};
  if (stalls === 'off') return { stalls: [] };
  if (!Array.isArray(stalls)) {
    const durationAt = (key: string) =>
      resolvePositiveDuration(document, ['stalls', key], (stalls as Record<string, unknown>)[key]);
    return { longStalls: { length: durationAt('for'), gap: durationAt('every') } };
  }
  const listed = (stalls as (Omit<ListedStall, 'length'> & { for: string })[]).map(({ for: duration, ...stall }, i) => {
    if (stall.node !== undefined && document.isValid(['nodes']) && !nodes.includes(stall.node))
      document.report({
        path: ['stalls', i, 'node'],
        message: `there is no node ${stall.node}`,
        expected: `one of ${nodes.join(', ')}`,
      });
    return {
      ...stall,
      at: stall.at.replace(/^\.\//, ''),
      length: resolvePositiveDuration(document, ['stalls', i, 'for'], duration),
    };
  });
  return { stalls: listed };
}
