import type { SystemTraits } from '../../history/traits.js';
import type { ScenarioDocument } from '../document.js';

/** Returns the IDs that `nodes.ids` lists, or undefined if it is absent or invalid. */
export function resolveNamedNodes(document: ScenarioDocument, traits: SystemTraits): string[] | undefined {
  if (!document.isValid(['nodes'])) return undefined;
  const { ids, count } = (document.value.nodes ?? {}) as { ids?: string[]; count?: number };
  if (ids === undefined) return undefined;
  const path = ['nodes', 'ids'];
  if (!traits.allowsNodeNames)
    document.report({ path, key: true, message: "only Maelstrom's workloads can name their nodes", expected: 'count' });
  else if (count !== undefined)
    document.report({ path, key: true, message: 'nodes has both count and ids', expected: 'one of the two' });
  for (const [index, id] of ids.entries()) {
    if (ids.indexOf(id) < index) document.report({ path: [...path, index], message: `"${id}" is listed twice` });
    if (/^c\d+$/.test(id) || traits.reservedNames.includes(id))
      document.report({ path: [...path, index], message: `"${id}" is reserved for a client or a service` });
  }
  return document.isValid(path) ? ids : undefined;
}
