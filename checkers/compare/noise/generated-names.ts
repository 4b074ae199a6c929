import { getOrCreate } from '../../../src/support/collections.js';
import { type ChangedRow, extractFieldNames, KEY_COLUMN } from '../state/rows.js';
import type { Repetitions } from './variation.js';

/**
 * Finds the IDs within names: those of keys, as in `note:kqzbwxtr`, and those of the fields of a map, as in `{kqzbwxtr: 'hello'}`. Keys
 * that differ only in an ID must form one table, and the fields of a map one column, or else their values could not be masked.
 *
 * Flattening does that for the names that look like IDs. This file does it for the rest, which equal runs reveal: if one adds
 * `note:kqzbwxtr` and the other `note:hvpemada`, the table is `note:*`. A name that all of some equal runs have is *fixed*, and stays.
 *
 * A pattern is a name with `*` in place of an ID.
 */

/** Returns a function that replaces the IDs in the names of rows by `*`. `groups` has the rows of the serial runs. */
export function learnGeneratedNames(groups: readonly Repetitions[]): (rows: ChangedRow[]) => ChangedRow[] {
  const repeated = groups.filter(({ length }) => length > 1);
  const findKeyPattern = learnPatterns(repeated.map((runs) => runs.map((rows) => rows.flatMap(nameKey))));
  const renameKeys = (rows: readonly ChangedRow[]) =>
    rows.map((row) => {
      const [pattern] = nameKey(row).map(findKeyPattern);
      return pattern === undefined ? row : { ...row, table: pattern };
    });
  const findFieldPattern = learnPatterns(
    repeated.map((runs) => runs.map((rows) => renameKeys(rows).flatMap(nameFields))),
  );
  return (rows) =>
    renameKeys(rows).map((row) =>
      extractFieldNames(row, (parent, field) => {
        const name = nameField(row, parent, field, field);
        return name !== undefined && findFieldPattern(name) !== undefined ? field : undefined;
      }),
    );
}

interface Name {
  /** As it is stored. */
  full: string;
  /** The parts of the name after flattening, which may have replaced some by `*`. Joined, they give that name. */
  parts: string[];
  /** The number of leading parts that cannot be IDs. */
  scope: number;
}

function nameKey({ source, table }: ChangedRow): Name[] {
  return source.kind === 'key' ? [{ full: source.name, parts: table.split(/([\s:.{}])/), scope: 0 }] : [];
}

/** The columns of a table are not a map, so their names are never IDs. */
function nameField({ source, table }: ChangedRow, parent: string, field: string, stored: string): Name | undefined {
  if (parent === '' && source.kind !== 'key') return undefined;
  const map = `${table} ${parent}`;
  return { full: map + stored, parts: [map, field], scope: 1 };
}

function nameFields(row: ChangedRow): Name[] {
  return row.cells.flatMap(({ column, value }) => {
    const fields = column.split('.');
    const isFlattened = column.endsWith(`*.${KEY_COLUMN}`);
    return fields.flatMap((field, i) => {
      if (field === KEY_COLUMN || (field === '*' && !(isFlattened && i === fields.length - 2))) return [];
      const parent = fields.slice(0, i).map((one) => `${one}.`);
      return nameField(row, parent.join(''), field, field === '*' ? String(value) : field) ?? [];
    });
  });
}

/** Each group has the names of each of several equal runs. Returns a function that gives the pattern of a name with an ID. */
function learnPatterns(groups: readonly Name[][][]): (name: Name) => string | undefined {
  const fixed = new Set<string>();
  /** `length` is set if flattening has found every ID so far. The pattern then takes only further names of that length. */
  const patterns = new Map<string, { parts: string[]; length?: number }>();
  for (const runs of groups) {
    const sets = runs.map((names) => new Set(names.map(({ full }) => full)));
    for (const full of sets[0]) if (sets.every((set) => set.has(full))) fixed.add(full);
    const [first, ...others] = runs.map((names) =>
      distinct(names.filter(({ full }) => sets.some((set) => !set.has(full)))),
    );
    for (const [own, other] of others.flatMap((names) => [
      [first, names],
      [names, first],
    ]))
      for (const name of own) {
        const parts = findCommonPattern(name, other);
        if (parts === undefined) continue;
        const text = parts.join('');
        if (text !== name.parts.join('')) patterns.set(text, { parts });
        else getOrCreate(patterns, text, () => ({ parts, length: name.full.length }));
      }
  }
  // Of `token:*` and `token:*/*`, the first takes all tokens, however many slashes they have.
  const countFixed = (text: string) => text.replace(/\*[*/]*/g, '').length;
  const mostSpecificFirst = [...patterns].sort(([a], [b]) => countFixed(b) - countFixed(a) || a.length - b.length);
  return (name) => {
    if (fixed.has(name.full)) return undefined;
    const own = name.parts.join('');
    const hasLength = (length: number | undefined) => length === undefined || length === name.full.length;
    const [pattern] =
      mostSpecificFirst.find(
        ([text, { parts, length }]) => text === own || (hasLength(length) && matches(name, parts)),
      ) ?? [];
    return pattern === own ? undefined : pattern;
  };
}

/** Pairing takes quadratic time, and the names of many new rows have few patterns. */
const MAX_NAMES = 50;

function distinct(names: readonly Name[]): Name[] {
  return [...new Map(names.map((name) => [name.parts.join(''), name])).values()].slice(0, MAX_NAMES);
}

/** Returns the pattern of a name and of the most similar of the others. */
function findCommonPattern({ parts, scope }: Name, others: readonly Name[]): string[] | undefined {
  const candidates = others
    .filter(
      (other) =>
        other.parts.length === parts.length && parts.slice(0, scope).join() === other.parts.slice(0, scope).join(),
    )
    .map((other) =>
      parts.map((part, i) => (part === other.parts[i] ? part : `${findCommonPrefix(part, other.parts[i])}*`)),
    );
  return candidates.sort((a, b) => b.join('').length - a.join('').length)[0];
}

/** Such as `note-` for `note-kqzb` and `note-hvpe`. */
function findCommonPrefix(a: string, b: string): string {
  const prefix = /^(?:[a-z]+[-_/])+/.exec(a)?.[0] ?? '';
  return b.startsWith(prefix) ? prefix : '';
}

function matches({ parts }: Name, pattern: readonly string[]): boolean {
  const matchesPart = (wanted: string, i: number) =>
    wanted.endsWith('*') ? parts[i].startsWith(wanted.slice(0, -1)) : parts[i] === wanted;
  return parts.length === pattern.length && pattern.every(matchesPart);
}
