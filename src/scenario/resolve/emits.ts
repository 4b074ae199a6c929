import type { System } from '../../banks/system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { ExpectedPublications } from '../scenario.js';
import type { KnownNames } from './known-names.js';
import { resolveTriggerPattern } from './triggers.js';
import { resolveValueRule } from './value-rules.js';

export function resolveEmits(
  document: ScenarioDocument,
  names: KnownNames,
  system: System | undefined,
): ExpectedPublications[] | undefined {
  if (document.value.emits === undefined || !document.isValid(['emits'])) return undefined;
  if (names.traits?.recordsPeerMessages === false) {
    const message = 'the messages of members are not recorded';
    document.report({ path: ['emits'], key: true, message, expected: 'a system of nodes, or no "emits"' });
    return undefined;
  }
  // An entry about an event that never occurs may hold, so a typo would pass. A system file can declare every event.
  const declared = { ...names, allowsUndeclaredNames: false };
  const hasAllNames = (entry: Record<string, unknown>) =>
    entry.event === undefined ? system?.spec.listsAllMessages : system?.file !== undefined;
  return (document.value.emits as Record<string, unknown>[]).map((entry, i) => {
    const path = ['emits', i];
    if (entry.message === undefined && entry.event === undefined)
      document.report({ path, message: 'the entry selects nothing', expected: 'message: TYPE, or event: KIND' });
    const resolveValues = (key: string) =>
      Object.fromEntries(
        Object.entries(entry[key] ?? {}).map(([field, rule]) => [
          field,
          resolveValueRule(document, [...path, key, field], rule),
        ]),
      );
    return {
      pattern: resolveTriggerPattern(document, hasAllNames(entry) ? declared : names, entry, path),
      having: resolveValues('having'),
      expect: resolveValues('expect'),
      ...(entry.count !== undefined && { count: resolveValueRule(document, [...path, 'count'], entry.count) }),
      ...(typeof entry.requirement === 'string' && { requirement: entry.requirement }),
      where: document.where(path),
    };
  });
}
