import type { EdgeSetup, SearchSetup } from '../../system/system.js';

const LARGE_UNIT = 2 ** 33 + 1;

/**
 * Returns a bank's setups, and the edge cases of the first: amounts beyond 32 bits, and each of the unusual `sizes`. A size may
 * replace more than `nodes`.
 */
export function withEdgeSetups(
  setups: readonly SearchSetup[],
  sizes: readonly (Partial<SearchSetup> & { nodes: number })[],
): SearchSetup[] {
  const [{ weight: _weight, ...usual }] = setups;
  const large: SearchSetup = {
    ...usual,
    config: { ...usual.config, initialBalance: 20 * LARGE_UNIT },
    amount: [LARGE_UNIT, 6 * LARGE_UNIT],
  };
  const edges = [large, ...sizes.map((size) => ({ ...usual, clients: 3, ...size }))];
  return [...setups, ...edges.map((edge) => ({ ...edge, isEdge: true }))];
}

/** Returns the setups of a bank's edge scenarios. A bank must work with one, two and eleven nodes, for which `vary` may change the setup. */
export function withOtherSizes(
  usual: EdgeSetup,
  vary: (nodes: number) => Partial<EdgeSetup> = () => ({}),
): EdgeSetup[] {
  return [usual, ...[1, 2, 11].map((nodes) => ({ ...usual, nodes, ...vary(nodes) }))];
}
