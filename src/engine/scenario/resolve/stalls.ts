import type { ListedStall } from '../../../runtime/node-api/stalls.js';
import type { ScenarioDocument } from '../document.js';
import { resolvePositiveDuration } from './durations.js';

/** Resolves `stalls` to the only stalls that the run may have. Returns undefined if they are random. */
export function resolveStalls(document: ScenarioDocument, nodes: readonly string[]): ListedStall[] | undefined {
  // A node could miss a target only because it was stalled.
  const { targets, stalls = targets === undefined ? 'random' : 'off' } = document.value;
  if (stalls === 'random' || !document.isValid(['stalls'])) return undefined;
  if (stalls === 'off') return [];
  return (stalls as (Omit<ListedStall, 'length'> & { for: string })[]).map(({ for: duration, ...stall }, i) => {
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
}
