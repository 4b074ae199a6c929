import { firstAbove } from '../support/numbers.js';
import { keyOfProblem, mergeRepeatedProblems, type ScenarioProblem } from './scenario-error.js';
import { type FieldError, type FieldPath, type FractionAt, withSuggestion } from './validate/field-error.js';
import type { YamlMap, YamlNode } from './yaml/tree.js';

/** A scenario file during validation: its values, their source positions, and the errors found so far. */
export interface ScenarioDocument {
  file: string;
  /** The document as plain values. */
  value: Record<string, unknown>;
  fractionAt: FractionAt;
  /** Records an error at a text offset. */
  reportAt(offset: number, fieldError: Omit<FieldError, 'path'>): void;
  /** Records an error at a value or at its key. */
  report(fieldError: FieldError): void;
  /** Replaces a value with its corrected form. */
  replace(path: FieldPath, value: unknown): void;
  /** True if no error was recorded at or below `path`, so its values are safe to use. */
  isValid(path: FieldPath): boolean;
  /** `line:column` of a value, or of its key. */
  where(path: FieldPath, key?: true): string;
  lineOf(path: FieldPath): number;
  /** Returns at most `max` errors in file order, followed by a count of the omitted ones. */
  problems(max: number): ScenarioProblem[];
}

export interface EditableDocument extends ScenarioDocument {
  setTree(tree: YamlNode): void;
  /** Records an error that the next tree no longer has, so that the values at its place count as valid. */
  reportRepaired(fieldError: FieldError): void;
}

interface FoundError {
  offset: number;
  fieldError: Omit<FieldError, 'path'>;
  /** Only the first error at an offset is shown, because the others follow from it. These errors are shown in any case. */
  isIndependent?: boolean;
}

/** Finding all errors of a large generated file would take seconds, and nobody reads them. */
export const MAX_FOUND_ERRORS = 1000;

/**
 * Creates an empty document. Call `setTree` once the text has been parsed as YAML. `report` calls `giveUp` once it has more than
 * MAX_FOUND_ERRORS.
 */
export function createScenarioDocument(file: string, text: string, giveUp?: () => never): EditableDocument {
  const lineStarts = findLineStarts(text);
  const found: FoundError[] = [];
  const repaired: FoundError[] = [];
  /** Every path with an error at or below it. */
  const invalidPaths = new Set<string>();
  let root: YamlNode | undefined;
  let last = { start: 0, offset: 0, column: 1 };

  const document: EditableDocument = {
    file,
    value: {},
    setTree(tree) {
      root = tree;
      document.value = toPlainValue(tree) as Record<string, unknown>;
      invalidPaths.clear();
      markInvalidPaths(tree, new Set(found.map(({ offset }) => offset)), invalidPaths);
    },
    fractionAt: (path) => {
      const node = root && nodeAt(root, path);
      return node?.kind === 'scalar' && node.fraction === true ? node.text : undefined;
    },
    reportAt: (offset, fieldError) => found.push({ offset, fieldError }),
    report({ path, ...fieldError }) {
      // The file as a whole begins where its first key does.
      found.push({ offset: offsetOf(root!, path, fieldError.key), fieldError, isIndependent: path.length === 0 });
      if (found.length > MAX_FOUND_ERRORS) giveUp?.();
      for (let length = 0; length <= path.length; length++) invalidPaths.add(pointer(path.slice(0, length)));
    },
    reportRepaired({ path, ...fieldError }) {
      repaired.push({ offset: offsetOf(root!, path, fieldError.key), fieldError, isIndependent: true });
    },
    replace(path, value) {
      const parent = path.slice(0, -1).reduce<unknown>((value, step) => (value as never)[step], document.value);
      (parent as Record<string | number, unknown>)[path.at(-1)!] = value;
    },
    isValid: (path) => !invalidPaths.has(pointer(path)),
    where: (path, key) => {
      const { line, column } = placeOf(offsetOf(root!, path, key));
      return `${line}:${column}`;
    },
    lineOf: (path) => firstAbove(lineStarts, offsetOf(root!, path, true)),
    problems(max) {
      const errors = listDistinctErrors([...repaired, ...found]);
      const groups = [...Map.groupBy(errors, ({ fieldError }) => keyOfProblem(fieldError)).values()];
      const placed = groups
        .slice(0, max)
        .flatMap(addSuggestions)
        .sort((a, b) => a.offset - b.offset)
        .map(({ offset, details }) => ({ file, ...placeOf(offset), ...details }));
      // The suggestions split a group whose errors have different choices.
      const merged = mergeRepeatedProblems(placed);
      const reported = merged.slice(0, max).map((problem) => ({ ...problem, source: sourceOf(problem.line) }));
      const omitted = groups.slice(max).length + merged.slice(max).length;
      return omitted > 0
        ? [...reported, { file, line: 0, column: 0, message: `and ${omitted} more errors` }]
        : reported;
    },
  };

  function placeOf(offset: number): { line: number; column: number } {
    const line = firstAbove(lineStarts, offset);
    return { line, column: columnOf(lineStarts[line - 1]!, offset) };
  }

  function sourceOf(line: number): string {
    return text.slice(lineStarts[line - 1]!, lineStarts[line] ?? text.length).replace(/[\r\n]+$/, '');
  }

  /** Counts code points. Resumes from the previous call's position, because one line can be the whole file. */
  function columnOf(start: number, offset: number): number {
    const known = last.start === start && last.offset <= offset ? last : { start, offset: start, column: 1 };
    last = { start, offset, column: known.column + [...text.slice(known.offset, offset)].length };
    return last.column;
  }

  return document;
}

/** Returns what to print for each of some errors with the same message. */
function addSuggestions(errors: readonly FoundError[]) {
  const byChoices = new Map<unknown, Pick<ScenarioProblem, 'message'>>();
  return errors.map(({ offset, fieldError: { key: _key, correction: _correction, schema, ...error } }) => ({
    offset,
    details: byChoices.getOrInsertComputed(error.choices ?? schema, () => withSuggestion(error)),
  }));
}

function listDistinctErrors(errors: readonly FoundError[]): FoundError[] {
  const offsets = new Set<number>();
  return errors
    .toSorted((a, b) => a.offset - b.offset)
    .filter(({ offset, isIndependent }) => isIndependent || (!offsets.has(offset) && offsets.add(offset)));
}

function findLineStarts(text: string): number[] {
  return [0, ...Array.from(text.matchAll(/\r\n|\n|\r/g), (end) => end.index + end[0].length)];
}

/** Aliased nodes become one shared value. The recursion is bounded by the YAML reader's depth limit. */
function toPlainValue(node: YamlNode, known = new Map<YamlNode, unknown>()): unknown {
  if (node.kind === 'scalar') return node.value;
  const before = known.get(node);
  if (before !== undefined) return before;
  const value =
    node.kind === 'list'
      ? node.items.map((item) => toPlainValue(item, known))
      : Object.fromEntries([...node.entries].map(([key, entry]) => [key, toPlainValue(entry.value, known)]));
  known.set(node, value);
  return value;
}

function nodeAt(root: YamlNode, path: FieldPath): YamlNode | undefined {
  let node: YamlNode | undefined = root;
  for (const step of path) {
    if (node?.kind === 'map') node = node.entries.get(String(step))?.value;
    else if (node?.kind === 'list') node = node.items[Number(step)];
    else return undefined;
  }
  return node;
}

/** Returns the offset of a value or its key. For a missing value, returns that of its closest existing ancestor. */
function offsetOf(root: YamlNode, path: FieldPath, key = false): number {
  for (let length = path.length; length > 0; length--) {
    const node = nodeAt(root, path.slice(0, length));
    if (node === undefined) continue;
    const parent = nodeAt(root, path.slice(0, length - 1));
    if (key && length === path.length && parent?.kind === 'map') return keyOffset(parent, String(path[length - 1]));
    return node.start;
  }
  return root.start;
}

function keyOffset(map: YamlMap, key: string): number {
  return map.entries.get(key)!.key;
}

/** Adds to `invalidPaths` every path that leads to one of `offsets`. Returns true if `node` contains one. */
function markInvalidPaths(
  node: YamlNode,
  offsets: ReadonlySet<number>,
  invalidPaths: Set<string>,
  path: FieldPath = [],
): boolean {
  if (offsets.size === 0) return false;
  let isInvalid = offsets.has(node.start);
  const children: [string | number, YamlNode, number?][] =
    node.kind === 'map'
      ? [...node.entries].map(([key, entry]) => [key, entry.value, entry.key])
      : node.kind === 'list'
        ? node.items.map((item, i) => [i, item])
        : [];
  for (const [step, child, key] of children) {
    const below = markInvalidPaths(child, offsets, invalidPaths, [...path, step]);
    isInvalid = below || (key !== undefined && offsets.has(key)) || isInvalid;
  }
  if (isInvalid) invalidPaths.add(pointer(path));
  return isInvalid;
}

function pointer(path: FieldPath): string {
  return JSON.stringify(path);
}
