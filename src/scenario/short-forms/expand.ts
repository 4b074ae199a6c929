/**
 * Rewrites the short forms of a scenario before it is validated, so all other code, and every history, sees only long forms.
 * No short form is also a valid long form. What fits none stays as it is, and validation reports it. editor.ts describes the
 * same forms as JSON Schema.
 */

import { type SystemTraits, traitsOf } from '../../history/traits.js';
import type { System } from '../../system/system.js';
import type { CompleteRegistries } from '../registries.js';
import type { YamlMap, YamlNode } from '../yaml/tree.js';
import {
  changeChild,
  changeItems,
  childOf,
  flattenList,
  listNodeItems,
  mapAt,
  renameMapKeys,
  scalarAt,
  scalarValueOf,
  withChild,
  withoutChild,
} from './edit.js';
import { expandShortFault, expandShortSteps } from './steps.js';
import { expandTransactionSteps } from './transactions.js';

export const SCENARIO_KEY_ALIASES = {
  name: 'scenario',
  description: 'x-description',
  properties: 'checks',
  check: 'checks',
};

export function expandShortForms(
  tree: YamlMap,
  { checkers, faults }: CompleteRegistries,
  system: System | undefined,
): YamlMap {
  const traits = traitsOf(system?.spec);
  let root = changeChild(renameMapKeys(tree, SCENARIO_KEY_ALIASES), 'nodes', (nodes) => expandNodes(nodes, traits));
  root = changeChild(root, 'steps', flattenList);
  const ids = listNodeItems(childOf(childOf(root, 'nodes'), 'ids'));
  const firstNode = String(scalarValueOf(ids[0]) ?? `n${traits.firstNodeNumber}`);
  const aliases = listNodeItems(childOf(root, 'steps')).flatMap((step) =>
    ['as', 'others'].flatMap((key) => listNodeItems(childOf(step, key))),
  );
  const nodeNames = [...ids, ...aliases].map(scalarValueOf);
  if (childOf(childOf(root, 'expect'), 'balances')) root = renameMapKeys(root, { expect: 'finally' });
  root = changeChild(root, 'checks', (checks) => changeItems(checks, (check) => expandCheck(check, checkers)));
  root = changeChild(root, 'faults', (all) =>
    changeItems(all, (one) => (one.kind === 'map' ? expandShortFault(one, faults) : one)),
  );
  root = changeChild(root, 'steps', (steps) => expandShortSteps(steps, { system, faults, firstNode, nodeNames }));
  const isGenerated = scalarValueOf(childOf(root, 'generated')) === true;
  if (system)
    root = changeChild(root, 'steps', (steps) => expandTransactionSteps(steps, system, firstNode, isGenerated));
  return moveAccounts(root, system);
}

function expandNodes(nodes: YamlNode, { firstNodeNumber, allowsNodeNames }: SystemTraits): YamlNode {
  if (typeof scalarValueOf(nodes) === 'number') return mapAt(nodes, { count: nodes });
  if (nodes.kind !== 'list') return nodes;
  const hasUsualNames = nodes.items.every((name, i) => scalarValueOf(name) === `n${firstNodeNumber + i}`);
  if (hasUsualNames) return mapAt(nodes, { count: scalarAt(nodes, nodes.items.length) });
  return allowsNodeNames ? mapAt(nodes, { ids: nodes }) : nodes;
}

function expandCheck(check: YamlNode, checkers: object): YamlNode {
  const normalize = (name: string) =>
    [name, name.toLowerCase().replace(/[ _]+/g, '-')].find((one) => Object.hasOwn(checkers, one)) ?? name;
  if (check.kind === 'map')
    return renameMapKeys(check, Object.fromEntries([...check.entries.keys()].map((name) => [name, normalize(name)])));
  const name = scalarValueOf(check);
  return typeof name === 'string' ? scalarAt(check, normalize(name)) : check;
}

/** Moves `accounts` to the setting that the system has for it. */
function moveAccounts(root: YamlMap, system: System | undefined): YamlMap {
  const accounts = childOf(root, 'accounts');
  if (accounts === undefined) return root;
  const config = childOf(root, 'config') ?? mapAt(accounts, {});
  const { properties = {} } = Object(system?.configSchema);
  const takesIt = (one: string) =>
    one in properties && (accounts.kind === 'scalar' || properties[one].type !== 'integer');
  const key = (accounts.kind === 'map' ? ['balances', 'initialBalance'] : ['accounts', 'items']).find(takesIt);
  if (key === undefined || config.kind !== 'map' || config.entries.has(key)) return root;
  return withChild(withoutChild(root, 'accounts'), 'config', withChild(config, key, accounts));
}
