import { type ChangedRow, extractFieldNames, KEY_COLUMN } from '../state/rows.js';
import type { Repetitions } from './variation.js';

/**
 * Finds the IDs within names: those of keys, as in `note:kqzbwxtr`, and those of the fields of a map, as in `{kqzbwxtr: 'hello'}`. Keys
 * that differ only in an ID must form one table, and the fields of a map one column, or else their values could not be masked.
 *
 * The rows arrive *flattened*, which has already replaced the parts that look like IDs. The key `note:7` is in the table `note:*`, and
 * `{seats: {12345678: 'held'}}` has the cells `seats.*.(key)` = 12345678 and `seats.*` = held. This file replaces the other IDs, which equal
 * runs reveal: if one adds `note:kqzbwxtr` and the other `note:hvpemada`, the table is `note:*` too. A name that every repetition of some
 * requests has is *fixed*, and stays.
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

/** Returns a name for each field that may be an ID. The cell `seats.kqzb` of `shows` gives the parts `shows seats.` and `kqzb`. */
function nameFields(row: ChangedRow): Name[] {
  return row.cells.flatMap(({ column, value }) => {
    const fields = column.split('.');
    const holdsFieldName = column.endsWith(`*.${KEY_COLUMN}`);
    return fields.flatMap((field, i) => {
      // Flattening has replaced this field by `*`, and the cell's value is its name.
      const isReplacedField = holdsFieldName && i === fields.length - 2;
      if (field === KEY_COLUMN || (field === '*' && !isReplacedField)) return [];
      const parent = fields.slice(0, i).map((one) => `${one}.`);
      return nameField(row, parent.join(''), field, field === '*' ? String(value) : field) ?? [];
    });
  });
}

interface Pattern {
  parts: string[];
  /**
   * Set if flattening has found this pattern by itself. After `note:ab3dk` and `note:x7fpq`, it then also matches `note:kqzbw`, whose ID has
   * no digit by chance, but not `note:settings`.
   */
  nameLength?: number;
}

/** Each group has the names of each of several equal runs. Returns a function that gives a name's pattern, if that changes the name. */
function learnPatterns(groups: readonly Name[][][]): (name: Name) => string | undefined {
  const fixed = new Set<string>();
  const patterns = new Map<string, Pattern>();

  /** Pairs each of the names that are new in one run with the most similar of those in another. */
  function addPatterns(names: readonly Name[], others: readonly Name[]): void {
    for (const name of names) {
      const parts = findCommonPattern(name, others);
      if (parts === undefined) continue;
      const text = parts.join('');
      if (text !== name.parts.join('')) patterns.set(text, { parts });
      else patterns.getOrInsertComputed(text, () => ({ parts, nameLength: name.full.length }));
    }
  }

  for (const runs of groups) {
    const namesByRun = runs.map((names) => new Set(names.map(({ full }) => full)));
    const isInAllRuns = (full: string) => namesByRun.every((names) => names.has(full));
    for (const full of namesByRun[0]) if (isInAllRuns(full)) fixed.add(full);
    const [first, ...others] = runs.map((names) => distinct(names.filter(({ full }) => !isInAllRuns(full))));
    for (const other of others) {
      addPatterns(first, other);
      addPatterns(other, first);
    }
  }
  // Of `token:*` and `token:*/*`, the first takes all tokens, however many slashes they have.
  const countLiterals = (text: string) => text.replace(/\*[*/]*/g, '').length;
  const mostSpecificFirst = [...patterns].sort(
    ([a], [b]) => countLiterals(b) - countLiterals(a) || a.length - b.length,
  );
  return (name) => {
    if (fixed.has(name.full)) return undefined;
    const flattenedName = name.parts.join('');
    const [text] = mostSpecificFirst.find(([one, pattern]) => one === flattenedName || matches(name, pattern)) ?? [];
    return text === flattenedName ? undefined : text;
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

function matches({ full, parts }: Name, { parts: pattern, nameLength = full.length }: Pattern): boolean {
  const matchesPart = (wanted: string, i: number) =>
    wanted.endsWith('*') ? parts[i].startsWith(wanted.slice(0, -1)) : parts[i] === wanted;
  return full.length === nameLength && parts.length === pattern.length && pattern.every(matchesPart);
}
