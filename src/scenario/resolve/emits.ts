import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { PublicationFilter, Scenario } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';
import type { KnownNames } from './known-names.js';
import { resolveTriggerPattern } from './triggers.js';
import { resolveFieldRules, resolveValueRule } from './value-rules.js';

type RawMap = Record<string, unknown>;

export function resolveEmits(
  document: ScenarioDocument,
  names: KnownNames,
  system: System | undefined,
): Scenario['emits'] {
  if (document.value.emits === undefined || !document.isValid(['emits'])) return undefined;
  if (names.traits?.recordsPeerMessages === false) {
    const message = 'the messages of members are not recorded';
    document.report({ path: ['emits'], key: true, message, expected: 'a system of nodes, or no "emits"' });
    return undefined;
  }
  // An entry about an event that never occurs may hold, so a typo would pass. A system file can declare every event.
  const declared = { ...names, allowsUndeclaredNames: false };
  const hasAllNames = (entry: RawMap) =>
    entry.event === undefined ? system?.spec.listsAllMessages : system?.file !== undefined;
  function resolveValues(entry: RawMap, path: FieldPath, key: string) {
    const schema = entry.message === undefined ? undefined : system?.spec.messages[String(entry.message)]?.body;
    return resolveFieldRules(document, [...path, key], entry[key] ?? {}, schema);
  }
  function resolveFilter(entry: RawMap, path: FieldPath): PublicationFilter {
    if (entry.message === undefined && entry.event === undefined)
      document.report({ path, message: 'the entry selects nothing', expected: 'message: TYPE, or event: KIND' });
    const pattern = resolveTriggerPattern(document, hasAllNames(entry) ? declared : names, entry, path);
    return { pattern, having: resolveValues(entry, path, 'having') };
  }
  return (document.value.emits as RawMap[]).map((entry, i) => {
    const path = ['emits', i];
    const { inOrder, per, count, requirement } = entry;
    const source = { ...(typeof requirement === 'string' && { requirement }), where: document.where(path) };
    rejectMisplacedKey(document, entry, path);
    if (Array.isArray(inOrder)) {
      const filters = inOrder.map((one, j) => resolveFilter(one, [...path, 'inOrder', j]));
      return { inOrder: filters, ...(typeof per === 'string' && { per }), ...source };
    }
    return {
      ...resolveFilter(entry, path),
      expect: resolveValues(entry, path, 'expect'),
      ...(count !== undefined && { count: resolveValueRule(document, [...path, 'count'], count) }),
      ...source,
    };
  });
}

function rejectMisplacedKey(document: ScenarioDocument, entry: RawMap, path: FieldPath): void {
  const reject = (key: string, message: string, expected: string) =>
    document.report({ path: [...path, key], key: true, message, expected });
  const other = Object.keys(entry).find((key) => !['inOrder', 'per', 'requirement'].includes(key));
  if ('inOrder' in entry && other !== undefined)
    reject(other, `"inOrder" and "${other}" cannot be combined`, `"${other}" in an entry of its own`);
  else if ('per' in entry && !('inOrder' in entry))
    reject('per', '"per" applies only to an order', 'inOrder: [...] next to it');
}
