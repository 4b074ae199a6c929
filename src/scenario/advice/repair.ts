/** Edits that do to a scenario what the advice on an error tells its author to do. */
import { isCertainlyValid } from '../../support/data/schema-fast-path.js';
import { childOf, renameMapKeys, scalarAt, withChild, withoutChild } from '../short-forms/edit.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import type { YamlMap, YamlNode } from '../yaml/tree.js';

/** Does nothing if an earlier repair has removed its place. Every node keeps its position in the text. */
export type Repair = (tree: YamlMap) => YamlMap;

/** An error with the lines that show how to correct it. */
export interface Advice {
  error: FieldError;
  repair?: Repair | undefined;
}

export function changeValue(path: FieldPath, change: (node: YamlNode) => YamlNode): Repair {
  const changeBelow = (node: YamlNode, [step, ...rest]: FieldPath): YamlNode => {
    if (step === undefined) return change(node);
    if (node.kind === 'list')
      return { ...node, items: node.items.map((item, i) => (i === step ? changeBelow(item, rest) : item)) };
    const child = childOf(node, String(step));
    return child === undefined ? node : withChild(node as YamlMap, String(step), changeBelow(child, rest));
  };
  return (tree) => changeBelow(tree, path) as YamlMap;
}

export function replaceValue(path: FieldPath, value: string | number): Repair {
  return changeValue(path, (node) => scalarAt(node, value));
}

/** Replaces an invalid duration or number by a valid one. Returns undefined for a value of any other kind. */
export function replaceQuantity({ path, schema }: FieldError): Repair | undefined {
  if (schema?.title === 'duration') return replaceValue(path, '1s');
  const isNumber = schema?.type === 'integer' || schema?.type === 'number';
  return isNumber && isCertainlyValid(1, schema) ? replaceValue(path, 1) : undefined;
}

/** Turns a single value into a list. With `ofKeys`, a map becomes the list of its keys. */
export function convertToList(path: FieldPath, { ofKeys }: { ofKeys: boolean }): Repair {
  return changeValue(path, (node) => {
    if (node.kind === 'list') return node;
    const keys = ofKeys && node.kind === 'map' && [...node.entries];
    const items = keys ? keys.map(([name, { key }]) => scalarAt({ ...node, start: key }, name)) : [node];
    return { kind: 'list', start: node.start, size: node.size, depth: node.depth, items };
  });
}

/** Removes the key instead if the new name is taken. */
export function renameKey(path: FieldPath, name: string): Repair {
  return changeParent(path, (map, key) => withoutChild(renameMapKeys(map, { [key]: name }), key));
}

/** A section that loses its last key is removed too, unless it is the workload, which may be empty but not absent. */
export function removeKey(path: FieldPath): Repair {
  return (tree) => {
    const changed = changeParent(path, withoutChild)(tree);
    const name = String(path[0]);
    const section = childOf(changed, name);
    const isEmptied = path.length === 2 && section?.kind === 'map' && section.entries.size === 0;
    return isEmptied && name !== 'workload' ? withoutChild(changed, name) : changed;
  };
}

/** Moves a key to the top level or into a section. A value that is already there stays. */
export function moveKey(path: FieldPath, [section, key]: readonly string[]): Repair {
  return (tree) => {
    const parent = path.slice(0, -1).reduce<YamlNode | undefined>((node, step) => childOf(node, String(step)), tree);
    const entry = parent?.kind === 'map' ? parent.entries.get(String(path.at(-1))) : undefined;
    const rest = removeKey(path)(tree);
    if (entry === undefined) return rest;
    const addTo = (map: YamlMap, name: string): YamlMap =>
      map.entries.has(name) ? map : { ...map, entries: new Map(map.entries).set(name, entry) };
    if (key === undefined) return addTo(rest, section!);
    const target = childOf(rest, section!) ?? { ...rest, start: entry.key, entries: new Map() };
    return target.kind === 'map' ? withChild(rest, section!, addTo(target, key)) : rest;
  };
}

function changeParent(path: FieldPath, change: (map: YamlMap, key: string) => YamlMap): Repair {
  return changeValue(path.slice(0, -1), (node) => (node.kind === 'map' ? change(node, String(path.at(-1))) : node));
}

export function valueAtPath(root: unknown, path: FieldPath): unknown {
  return path.reduce((value, step) => Object(value)[step], root);
}
