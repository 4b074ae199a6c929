/**
 * Edits YAML trees. A new node takes the position of the one that it stands for. No node is changed in place, because an
 * alias may share it.
 */
import type { YamlEntry, YamlMap, YamlNode, YamlScalar } from '../yaml/tree.js';

export function scalarAt({ start }: YamlNode, value: string | number): YamlScalar {
  return { kind: 'scalar', start, size: 1, depth: 0, value, text: String(value) };
}

export function mapAt({ start, size, depth }: YamlNode, fields: Record<string, YamlNode>): YamlMap {
  const entries = Object.entries(fields).map(([key, value]) => [key, { key: start, value }] as const);
  return { kind: 'map', start, size, depth, entries: new Map(entries) };
}

export function childOf(node: YamlNode | undefined, key: string): YamlNode | undefined {
  return node?.kind === 'map' ? node.entries.get(key)?.value : undefined;
}

export function scalarValueOf(node: YamlNode | undefined): YamlScalar['value'] | undefined {
  return node?.kind === 'scalar' ? node.value : undefined;
}

/** Returns the items of a list, or else the node itself. */
export function listNodeItems(node: YamlNode | undefined): YamlNode[] {
  return node?.kind === 'list' ? node.items : node === undefined ? [] : [node];
}

export function withChild(map: YamlMap, key: string, value: YamlNode): YamlMap {
  return { ...map, entries: new Map(map.entries).set(key, { key: map.entries.get(key)?.key ?? value.start, value }) };
}

export function withoutChild(map: YamlMap, key: string): YamlMap {
  return { ...map, entries: new Map([...map.entries].filter(([other]) => other !== key)) };
}

export function changeChild(map: YamlMap, key: string, change: (value: YamlNode) => YamlNode): YamlMap {
  const value = childOf(map, key);
  return value === undefined ? map : withChild(map, key, change(value));
}

export function changeItems(node: YamlNode, change: (item: YamlNode) => YamlNode | YamlNode[]): YamlNode {
  return node.kind === 'list' ? { ...node, items: node.items.flatMap((item) => change(item)) } : node;
}

/** A key whose new name is taken stays, so that validation reports it. */
export function renameMapKeys(map: YamlMap, aliases: Readonly<Record<string, string>>): YamlMap {
  const entries = new Map<string, YamlEntry>();
  for (const [key, entry] of map.entries) {
    const name = Object.hasOwn(aliases, key) ? aliases[key]! : key;
    entries.set(map.entries.has(name) || entries.has(name) ? key : name, entry);
  }
  return { ...map, entries };
}

/** Replaces each list in a list by its items. The YAML reader has limited their number and depth after expanding aliases. */
export function flattenList(node: YamlNode): YamlNode {
  return changeItems(node, (item) => listNodeItems(flattenList(item)));
}
