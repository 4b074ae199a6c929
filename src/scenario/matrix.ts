/**
 * Expands `matrix` into one YAML tree for each combination, before anything else reads the scenario. A tree has no `matrix`, so
 * histories, workers and the shrinker see ordinary scenarios. Its values keep their positions, so an error points into the matrix.
 */
import { isSecretField } from '../history/secret-fields.js';
import { maskSecrets } from '../support/secrets/redact.js';
import { pluralize } from '../support/text/pluralize.js';
import type { ScenarioDocument } from './document.js';
import { changeChild, childOf, mapAt, scalarValueOf, withoutChild } from './short-forms/edit.js';
import { unknownNameFields } from './validate/unknown-name.js';
import type { YamlMap, YamlNode } from './yaml/tree.js';

export const MAX_COMBINATIONS = 256;

export interface Combination {
  /** Such as `nodes=3,config.holdMs=20`. Undefined if the scenario has no matrix. */
  name: string | undefined;
  tree: YamlMap;
}

/** One key of the matrix. */
interface Axis {
  key: string;
  /** The position of the key in the text. */
  offset: number;
  values: { label: string; node: YamlNode }[];
}

type Report = ScenarioDocument['reportAt'];

const EXAMPLE = 'paths with lists of values, as in {nodes: [3, 5], config.holdMs: [0, 20]}';

/**
 * Returns the combinations that agree with `selection`, which may name some of the keys or all. The last key varies fastest. The
 * result is usable only if nothing was reported. `overridden` has the keys of `config` that the caller replaces.
 */
export function expandMatrix(
  root: YamlMap,
  selection: string | undefined,
  overridden: readonly string[],
  report: Report,
): Combination[] {
  const matrix = childOf(root, 'matrix');
  if (matrix === undefined) {
    if (selection !== undefined)
      report(root.start, { message: `the scenario has no matrix, so [${selection}] selects nothing` });
    return [{ name: undefined, tree: root }];
  }
  if (matrix.kind !== 'map' || matrix.entries.size === 0) {
    report(matrix.start, { message: 'the matrix has no keys', expected: EXAMPLE });
    return [];
  }
  const count = matrix.entries
    .values()
    .reduce((n, { value }) => n * (value.kind === 'list' ? value.items.length : 1), 1);
  if (count > MAX_COMBINATIONS || matrix.entries.size > MAX_COMBINATIONS) {
    const size = count > MAX_COMBINATIONS ? `${count} combinations` : `${matrix.entries.size} keys`;
    report(matrix.start, { message: `the matrix has ${size}`, expected: `at most ${MAX_COMBINATIONS}` });
    return [];
  }
  const axes = [...matrix.entries].map(([key, entry]): Axis => {
    const problem = whyInvalidKey(key, [...matrix.entries.keys()], overridden);
    if (problem !== undefined) report(entry.key, problem);
    return { key, offset: entry.key, values: labelValues(key, entry.value, report) };
  });
  // An empty list makes the count zero, whatever the other lists hold.
  if (count === 0) return [];
  const base = changeChild(withoutChild(root, 'matrix'), 'nodes', (nodes) =>
    typeof scalarValueOf(nodes) === 'number' ? mapAt(nodes, { count: nodes }) : nodes,
  );
  return selectValues(axes, selection, matrix.start, report).reduce<Combination[]>(
    (combinations, axis) =>
      combinations.flatMap(({ name, tree }) =>
        axis.values.map(({ label, node }) => ({
          name: `${name === undefined ? '' : `${name},`}${axis.key}=${label}`,
          tree: setAtPath(tree, pathOf(axis.key, node, tree), node, axis, report) as YamlMap,
        })),
      ),
    [{ name: undefined, tree: base }],
  );
}

function whyInvalidKey(key: string, keys: readonly string[], overridden: readonly string[]) {
  const path = key.split('.');
  if (!/^[\w-]+(\.[\w-]+){0,15}$/.test(key) || path.includes('__proto__'))
    return { message: 'this key is not a path', expected: 'keys and list positions with dots, as in faults.0.for' };
  if (['matrix', 'scenario', 'name', 'description'].includes(path[0]) || key.startsWith('x-'))
    return { message: `a matrix cannot vary "${path[0]}"`, expected: 'a key that changes the run' };
  const outer = keys.find((other) => key.startsWith(`${other}.`));
  if (outer !== undefined) return { message: `the matrix also sets all of "${outer}"`, expected: 'one of the two' };
  if (path[0] === 'config' && overridden.includes(path[1]))
    return { message: `the matrix varies ${key}`, expected: `a combination after the path, as in FILE[${key}=VALUE]` };
  return undefined;
}

/** A label is part of commands, titles and baselines. A value that does not suit those goes by its position, as in `#2`. */
function labelValues(key: string, list: YamlNode, report: Report): Axis['values'] {
  if (list.kind !== 'list' || list.items.length === 0) {
    report(list.start, { message: `the matrix has no list of values for "${key}"`, expected: EXAMPLE });
    return [];
  }
  const labels = new Set<string>();
  return list.items.map((node, i) => {
    const text = node.kind === 'scalar' ? node.text : '';
    const isSecret = maskSecrets(text) !== text || (typeof scalarValueOf(node) === 'string' && isSecretField(key));
    const label = /^[\w.%+-]{1,40}$/.test(text) && !isSecret ? text : `#${i + 1}`;
    if (labels.has(label))
      report(node.start, { message: `"${key}" has this value twice`, expected: 'each value once' });
    labels.add(label);
    return { label, node };
  });
}

function selectValues(axes: Axis[], selection: string | undefined, offset: number, report: Report): Axis[] {
  return (selection?.split(',') ?? []).reduce((selected, part) => {
    const [key, label = ''] = part.trim().split(/=(.*)/s);
    const axis = selected.find((one) => one.key === key);
    const values = axis?.values.filter((one) => one.label === label) ?? [];
    if (axis === undefined)
      report(
        offset,
        unknownNameFields(
          'matrix key',
          key,
          axes.map((one) => one.key),
        ),
      );
    else if (values.length === 0)
      report(
        axis.offset,
        unknownNameFields(
          `value of ${key}`,
          label,
          axis.values.map((one) => one.label),
        ),
      );
    return selected.map((one) => (one === axis ? { ...one, values } : one));
  }, axes);
}

/** `nodes: 3` is short for a count, and must not discard the program that the scenario's `nodes` names. */
function pathOf(key: string, value: YamlNode, tree: YamlMap): string[] {
  const isCount = key === 'nodes' && typeof scalarValueOf(value) === 'number' && childOf(tree, key)?.kind === 'map';
  return isCount ? [key, 'count'] : key.split('.');
}

/** Missing maps are created, and the schema then decides whether their keys exist. A missing entry of a list is an error. */
function setAtPath(node: YamlNode | undefined, path: string[], value: YamlNode, axis: Axis, report: Report): YamlNode {
  const [step, ...rest] = path;
  if (step === undefined) return value;
  const isIndex = /^\d+$/.test(step);
  const parent = node ?? { ...mapAt(value, {}), start: axis.offset };
  if (parent.kind === 'map') {
    const child = setAtPath(childOf(parent, step), rest, value, axis, report);
    const key = parent.entries.get(step)?.key ?? axis.offset;
    return { ...parent, entries: new Map(parent.entries).set(step, { key, value: child }) };
  }
  if (parent.kind === 'list' && isIndex && Number(step) < parent.items.length) {
    const child = setAtPath(parent.items[Number(step)], rest, value, axis, report);
    return { ...parent, items: parent.items.with(Number(step), child) };
  }
  const found =
    parent.kind === 'list' ? `a list of ${pluralize(parent.items.length, 'item')}, counted from 0` : 'a single value';
  const reached = axis.key.split('.').slice(0, -path.length).join('.');
  report(axis.offset, { message: `the scenario has no ${axis.key}, because ${reached} is ${found}` });
  return parent;
}
