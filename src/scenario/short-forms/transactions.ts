/**
 * Fills in the `txn` of steps. A read, write, commit or abort without one joins the latest transaction of its client, at that node:
 *
 *     {client: c1, at: n2, do: begin}            {client: c1, at: n2, do: begin, as: txn-1}
 *     {client: c1, do: {get: {key: 0}}}          {client: c1, at: n2, do: {get: {key: 0, txn: {from: txn-1.txn}}}}
 *
 * A read or write by a client that has none open gets a `begin` before it, and a `commit` after it.
 */

import { boundaryOf, drawBoundaryArguments, findBoundary } from '../../system/clients/transactions.js';
import type { System } from '../../system/system.js';
import { readYaml, type YamlMap, type YamlNode } from '../yaml/tree.js';
import { changeChild, changeItems, childOf, listNodeItems, mapAt, scalarAt, scalarValueOf, withChild } from './edit.js';

interface LatestTransaction {
  name: string;
  isOpen: boolean;
}

/** The keys that an added `begin` or `commit` shares with its step. */
const SHARED_KEYS = ['client', 'at', 'after', 'background'];

/** `isGenerated` says that no user wrote the steps, so that a `commit` without a `begin` is no mistake. */
export function expandTransactionSteps(
  steps: YamlNode,
  { operations }: System,
  firstNode: string,
  isGenerated: boolean,
): YamlNode {
  if (findBoundary(operations, 'begin') === undefined) return steps;
  const all = listNodeItems(steps).flatMap((step) => [step, ...listNodeItems(childOf(step, 'together'))]);
  const takenNames = new Set(all.map((step) => scalarValueOf(childOf(step, 'as'))));
  const latest = new Map<unknown, LatestTransaction>();
  /** The node of each `begin`, by the reference to its ID. */
  const nodes = new Map<unknown, unknown>();
  let named = 0;
  let added = 0;

  function open(step: YamlMap): YamlMap {
    let name = scalarValueOf(childOf(step, 'as'));
    while (name === undefined) name = takenNames.has(`txn-${++named}`) ? undefined : `txn-${named}`;
    latest.set(scalarValueOf(childOf(step, 'client')), { name: String(name), isOpen: true });
    nodes.set(`${name}.txn`, scalarValueOf(childOf(step, 'at')));
    return step.entries.has('as') ? step : withChild(step, 'as', scalarAt(step, String(name)));
  }

  function route(step: YamlMap, reference?: unknown): YamlMap {
    return step.entries.has('at')
      ? step
      : withChild(step, 'at', scalarAt(step, String(nodes.get(reference) ?? firstNode)));
  }

  function createBoundary(step: YamlMap, boundary: 'begin' | 'commit'): YamlMap {
    const name = findBoundary(operations, boundary)!;
    const [client, at] = ['client', 'at'].map((key) => String(scalarValueOf(childOf(step, key))));
    const args = readYaml(JSON.stringify(drawBoundaryArguments(operations[name], client, at, added++)), () => {})!;
    const shared = SHARED_KEYS.flatMap((key) => (step.entries.has(key) ? [[key, childOf(step, key)]] : []));
    return mapAt(step, { ...Object.fromEntries(shared), do: mapAt(step, { [name]: args }) });
  }

  function expand(step: YamlNode): YamlNode[] {
    if (step.kind !== 'map') return [step];
    if (step.entries.has('together')) return [changeChild(step, 'together', (list) => changeItems(list, expand))];
    const { name, args } = readAction(step) ?? {};
    if (name === undefined || !Object.hasOwn(operations, name)) return [step];
    const boundary = boundaryOf(operations[name]);
    if (boundary === 'begin') return [open(step)];
    if (!operations[name].joinsTransaction) return [step];
    const transaction = latest.get(scalarValueOf(childOf(step, 'client')));
    const txn = childOf(args, 'txn');
    if (txn !== undefined && scalarValueOf(txn) !== null) {
      const reference = scalarValueOf(childOf(txn, 'from'));
      if (boundary && transaction && reference === `${transaction.name}.txn`) transaction.isOpen = false;
      return [route(step, reference)];
    }
    if (!transaction?.isOpen && (boundary === undefined || isGenerated)) {
      const opened = [open(createBoundary(route(step), 'begin')), ...expand(step)];
      return boundary === undefined ? [...opened, ...expand(createBoundary(route(step), 'commit'))] : opened;
    }
    // The resolver reports this.
    if (transaction === undefined) return [route(step)];
    if (boundary !== undefined) transaction.isOpen = false;
    const reference = mapAt(step, { from: scalarAt(step, `${transaction.name}.txn`) });
    const joined = withChild(step, 'do', mapAt(childOf(step, 'do')!, { [name]: withChild(args!, 'txn', reference) }));
    return [route(joined, `${transaction.name}.txn`)];
  }

  return changeItems(steps, expand);
}

/** Returns undefined if the step has no `do`, or validation will reject it. */
function readAction(step: YamlMap): { name: string; args: YamlMap } | undefined {
  const action = childOf(step, 'do');
  if (action?.kind === 'scalar') return { name: String(action.value), args: mapAt(action, {}) };
  if (action?.kind !== 'map' || action.entries.size !== 1) return undefined;
  const [[name, { value }]] = action.entries;
  if (value.kind === 'map') return { name, args: value };
  return scalarValueOf(value) === null ? { name, args: mapAt(value, {}) } : undefined;
}
