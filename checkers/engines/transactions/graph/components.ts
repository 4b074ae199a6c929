import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { type DependencyGraph, matchesEdgeMask } from './dependency-graph.js';

/**
 * Returns the strongly connected components that contain at least two transactions, smallest first (Tarjan,
 * "Depth-First Search and Linear Graph Algorithms", SIAM J. Comput. 1972, with an explicit stack instead of recursion).
 */
export function findStronglyConnected(graph: DependencyGraph, mask: number, budget: SearchBudget): Int32Array[] {
  const { size, transactions, first, to, type } = graph;
  spendSteps(budget, to.length + size, 'looking for cycles');
  /**
   * For each vertex, its visit number, from 1, or 0 if unvisited. `low` is the lowest visit number that it can reach.
   */
  const seen = new Int32Array(size);
  const low = new Int32Array(size);
  const isOnStack = new Uint8Array(size);
  const next = new Int32Array(size);
  const path: number[] = [];
  const stack: number[] = [];
  const components: Int32Array[] = [];
  let clock = 0;
  const enter = (a: number) => {
    seen[a] = low[a] = ++clock;
    next[a] = first[a]!;
    isOnStack[a] = 1;
    stack.push(a);
    path.push(a);
  };
  for (let root = 0; root < size; root++) {
    if (seen[root] !== 0) continue;
    enter(root);
    while (path.length > 0) {
      const a = path[path.length - 1]!;
      if (next[a]! < first[a + 1]!) {
        const e = next[a]!++;
        const b = to[e]!;
        if (!matchesEdgeMask(type[e]!, mask)) continue;
        if (seen[b] === 0) enter(b);
        else if (isOnStack[b] === 1 && seen[b]! < low[a]!) low[a] = seen[b]!;
        continue;
      }
      path.pop();
      if (path.length > 0) {
        const parent = path[path.length - 1]!;
        if (low[a]! < low[parent]!) low[parent] = low[a]!;
      }
      if (low[a] !== seen[a]) continue;
      const at = stack.lastIndexOf(a);
      const members = Int32Array.from(stack.splice(at));
      for (const b of members) isOnStack[b] = 0;
      if (members.length > 1 && members.filter((b) => b < transactions).length > 1) components.push(members.sort());
    }
  }
  return components.sort((a, b) => a.length - b.length || a[0]! - b[0]!);
}
