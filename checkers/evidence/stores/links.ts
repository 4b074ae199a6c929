/**
 * Links each read to the writes that it returned. Every kind of store is reduced to cells that behave like registers, and
 * a link says: "this read saw this cell as that operation left it". A read is stale if a later write of the cell precedes it.
 *
 * A key is a cell, written by `put`, `cas` and `delete`. Each element of a set, list or string is a cell too, written by its
 * `add` or `append`. A read of a collection has one link to the key's cell for each element that it contains. For each
 * element that it lacks, it has a link to the element's cell, whose source is the `put` or the start that the collection grew from.
 */

import { createIntegerList } from './columns.js';
import { ACCESS, FROM_START, type StoreLog } from './log.js';
import { createTextSplitter } from './split-text.js';
import { indexWrites } from './write-index.js';

/** The source of a link that is ignored, because its write is not known. */
export const UNRESOLVED = -2;

/** The links [first, end) have the same source, which a repeated value leaves open. */
export interface SourceChoice {
  first: number;
  end: number;
  /** Returns the possible sources, the likeliest first. At most `max` are listed. */
  listSources(max: number): number[];
}

export type StoreLinks = ReturnType<typeof linkReads>;

/** A store that loses most elements has a link for each pair of a read and an element. */
const MAX_MISSING_ELEMENTS = 20_000_000;

export function linkReads(log: StoreLog) {
  const { count, kind, version, keyOf, keys, collections } = log;
  const writes = indexWrites(log);
  const { owner } = writes;
  const splitText = createTextSplitter(log, writes);
  const [cell, source, access] = Array.from({ length: 3 }, createIntegerList);
  const first = new Int32Array(count + 1);
  const choices: SourceChoice[] = [];
  const unwritten: { read: number; version: number }[] = [];
  const afterOwnWrite = new Set<number>();
  let unclear: { read: number; why: 'text' | 'repeated-append' | 'too-many-missing' } | undefined;
  /** For each cell: the latest access that wrote it. For each version: the latest read that contained it. */
  const lastWrite = new Int32Array(keys + log.versions).fill(-1);
  const containedIn = new Int32Array(log.versions).fill(-1);
  let missing = 0;

  function link(read: number, to: number, from: number): void {
    if (lastWrite[to] >= log.first[owner[read]]) afterOwnWrite.add(cell.size());
    cell.push(to);
    source.push(from);
    access.push(read);
  }

  /** Links a read to the write of `returned`, or to the start if that is -1. `lacking` are further cells with that source. */
  function linkValue(read: number, returned: number, isElement: boolean, lacking?: readonly number[]): void {
    const key = keyOf[version[read]];
    const isStart = returned < 0 || (!isElement && log.isStartValue(returned));
    const candidates = returned < 0 ? 0 : writes.countBefore(returned, read);
    const isUnwritten = candidates === 0 && !isStart;
    if (isUnwritten) unwritten.push({ read, version: returned });
    // A value that nobody wrote can only be the initial one.
    if (isUnwritten && (isElement || log.failedWrites.has(returned))) return;
    const isOpen = candidates + Number(isStart) > 1;
    const from = isOpen ? UNRESOLVED : candidates === 0 ? FROM_START : writes.operationOf(returned, 0);
    const begin = cell.size();
    link(read, key, from);
    if (lacking !== undefined) for (const element of lacking) link(read, element, from);
    if (!isOpen) return;
    const listSources = (max: number) => writes.listLikeliest(returned, read, isStart, max);
    choices.push({ first: begin, end: cell.size(), listSources });
  }

  function linkCollection(read: number, base: number, elements: readonly number[]): void {
    for (const element of elements) containedIn[element] = read;
    const lacking: number[] = [];
    for (const write of missing > MAX_MISSING_ELEMENTS ? [] : writes.listElementsBefore(read)) {
      const element = version[write];
      if (kind[write] === ACCESS.append && writes.countBefore(element, read) > 1)
        unclear ??= { read, why: 'repeated-append' };
      if (containedIn[element] === read) continue;
      containedIn[element] = read;
      lacking.push(keys + element);
    }
    missing += lacking.length;
    if (missing > MAX_MISSING_ELEMENTS) unclear ??= { read, why: 'too-many-missing' };
    linkValue(read, base, false, lacking);
    for (const element of elements)
      if (!isOwn(read, lastWrite[keys + element], element)) linkValue(read, element, true);
  }

  const isOwn = (read: number, write: number, returned: number) =>
    write >= log.first[owner[read]] && version[write] === returned;

  function linkRead(read: number): void {
    const key = keyOf[version[read]];
    const elements = collections.size > 0 ? collections.get(read) : undefined;
    if (elements === undefined && !writes.hasElements(key)) {
      if (!isOwn(read, lastWrite[key], version[read])) linkValue(read, splitText.orStart(version[read]), false);
      return;
    }
    const parts = elements === undefined ? splitText.split(read) : { base: version[read], elements };
    if (parts === 'ambiguous') unclear ??= { read, why: 'text' };
    else if (parts === 'unwritten') unwritten.push({ read, version: version[read] });
    else linkCollection(read, parts.base, parts.elements);
  }

  for (let operation = 0; operation < count; operation++) {
    const hasHappened = log.end[operation] >= 0 || writes.isProven(operation);
    for (let i = log.first[operation]; i < log.first[operation + 1]; i++) {
      if (kind[i] !== ACCESS.read) lastWrite[writes.cellOf[i]] = i;
      else if (hasHappened) linkRead(i);
    }
    first[operation + 1] = cell.size();
  }
  return {
    log,
    cells: keys + log.versions,
    /** For each access: its operation, and the cell that it writes or -1. */
    owner,
    cellOf: writes.cellOf,
    /** Whether a key holds a set, a list or a string of appends. */
    hasElements: writes.hasElements,
    /** The links of operation i are [first[i], first[i + 1]). */
    first,
    /** For each link: its cell, the operation that it read from, and its read. */
    cell: cell.done(),
    source: source.done(),
    access: access.done(),
    choices,
    /** The links whose own transaction had written their cell before. */
    afterOwnWrite,
    /** The values and elements that a read returned before any operation could have written them. */
    unwritten,
    /** The first read that could not be linked. */
    unclear,
  };
}
