/**
 * Saves variables and the data that they lead to. Objects are restored in place, so every reference to them stays valid.
 * Instances of a library's classes are not entered, because their fields must agree with sockets and timers.
 */
import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import type { UserModules } from './module-variables.js';

interface SavedContent {
  children: unknown[];
  restore(): void;
}

/** Returns the function that puts everything back. It can be called many times. */
export function saveVariables({ variables, sources, exports }: UserModules<unknown>): () => void {
  const values = variables.map(({ get }) => get());
  const contents: SavedContent[] = [];
  // The loop also visits what it adds.
  const reached = new Set([exports, ...values]);
  for (const value of reached) {
    const content = saveContent(value, sources);
    if (content === undefined) continue;
    contents.push(content);
    for (const child of content.children) reached.add(child);
  }
  return () => {
    for (const [i, { get, set }] of variables.entries())
      try {
        if (needsRestore(values[i], get())) set(values[i]);
      } catch {
        // An import cannot be assigned. It follows the variable of the module that exports it.
      }
    for (const { restore } of contents) restore();
  };
}

/** Most connections and pools are emitters. An old one may be closed by now, and a new one would leak. */
const isConnection = (value: unknown) => value instanceof EventEmitter;

function needsRestore(saved: unknown, current: unknown): boolean {
  return !Object.is(saved, current) && !isConnection(saved) && !isConnection(current);
}

function saveContent(value: unknown, sources: readonly string[]): SavedContent | undefined {
  if (Object(value) !== value || types.isProxy(value) || types.isModuleNamespaceObject(value)) return undefined;
  if (types.isMap(value) || Object(value)[Symbol.toStringTag] === 'Headers') return saveEntries(value as Entries);
  if (types.isSet(value)) return saveElements(value);
  if (types.isDate(value)) return { children: [], restore: value.setTime.bind(value, value.getTime()) };
  const type = Object.getPrototypeOf(value)?.constructor ?? Object;
  const isData = typeof value === 'function' || ['Object', 'Array'].includes(type.name);
  const isEntered = isData ? value !== globalThis : sources.some((source) => source.includes(`${type}`));
  return isEntered && !isConnection(value) ? saveEntries(viewProperties(value as object)) : undefined;
}

interface Entries extends Iterable<[unknown, unknown]> {
  set(key: unknown, value: unknown): void;
  delete(key: unknown): void;
}

function saveEntries(entries: Entries): SavedContent {
  const saved = new Map(entries);
  return {
    children: [...saved].flat(),
    restore() {
      const current = new Map(entries);
      for (const [key, value] of current) if (!saved.has(key) && !isConnection(value)) entries.delete(key);
      const currentKeys = [...current.keys()].filter((key) => saved.has(key));
      const isReordered = [...saved.keys()].some((key, i) => key !== currentKeys[i]);
      for (const [key, value] of saved) {
        if (isConnection(value) || isConnection(current.get(key))) continue;
        if (isReordered) entries.delete(key);
        if (isReordered || !Object.is(value, current.get(key))) entries.set(key, value);
      }
    },
  };
}

function saveElements(set: Set<unknown>): SavedContent {
  const children = [...set];
  return {
    children,
    restore() {
      set.clear();
      for (const child of children) set.add(child);
    },
  };
}

/** Leaves out accessors, because a getter may have effects. */
function viewProperties(object: object): Entries {
  return {
    *[Symbol.iterator]() {
      for (const [key, { enumerable, writable, value, get, set }] of Object.entries(
        Object.getOwnPropertyDescriptors(object),
      ))
        if (!get && !set && (enumerable || (writable && key === 'length'))) yield [key, value];
    },
    set: (key, value) => Reflect.set(object, key as string, value),
    delete: (key) => Reflect.deleteProperty(object, key as string),
  };
}
