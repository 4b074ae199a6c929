import { holdersOf } from '../../../src/history/groups.js';
import type { Group, SystemSpec } from '../../../src/history/header.js';
import { createRunPlacement, type RunPlacement } from '../../../src/system/clients/placement.js';

/** Returns the placement maps for these clusters, which are named g1, g2 and so on. */
export function createTestPlacement(...clusters: Group[]): RunPlacement {
  const groups = Object.fromEntries(clusters.map((cluster, i) => [`g${i + 1}`, cluster]));
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  return createRunPlacement(holdersOf({ groups, nodes, spec: {} as SystemSpec }), nodes);
}
