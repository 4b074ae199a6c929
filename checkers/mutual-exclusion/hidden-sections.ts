import type { MutualExclusionSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import { nodeAt } from '../analysis/incarnations.js';
import { clientRepliesOf } from '../analysis/replies.js';

/**
 * Explains why some nodes may have been in the critical section without reporting it. `reporting` are the nodes that report
 * their sections, and `silent` are others that did guarded work.
 */
export function whySectionsAreHidden(
  history: History,
  spec: MutualExclusionSpec,
  reporting: ReadonlySet<string>,
  silent: ReadonlySet<string>,
): string | undefined {
  if (silent.size > 0) return `${[...silent].join(', ')} used the critical section but did not report entering it`;
  if (spec.guards !== undefined || !traitsOf(history.header.spec).hasOwnOperations) return undefined;
  // In a user's system without guards, any operation may need the critical section.
  const replies = clientRepliesOf(history).filter(({ row }) => history.types[history.type[row]] !== 'error');
  const serving = new Set(replies.map(({ row }) => nodeAt(history, row)));
  const hidden = [...serving].filter((node) => !reporting.has(node)).sort();
  return hidden.length === 0
    ? undefined
    : `${hidden.join(', ')} served clients but never reported the local event "${spec.enter}"`;
}
