import type { ScenarioDocument } from '../document.js';
import type { Scenario, ScenarioTarget } from '../scenario.js';
import { resolvePositiveDuration } from './durations.js';

/** Resolves `targets`. `checks` is empty if the scenario's list of checks is invalid. */
export function resolveTargets(document: ScenarioDocument, checks: Scenario['checks']): ScenarioTarget[] | undefined {
  if (document.value.targets === undefined || !document.isValid(['targets'])) return undefined;
  const raw = Object.entries(document.value.targets as object) as [ScenarioTarget['name'], number | string][];
  return raw.map(([name, value]) => {
    const path = ['targets', name];
    const where = document.where(path);
    if (name === 'messagesPerOperation') return { name, limit: value as number, where };
    if (name === 'availability') {
      const limit = typeof value === 'number' ? value : Number.parseFloat(value) / 100;
      if (limit > 1)
        document.report({
          path,
          message: `availability is ${value}`,
          expected: 'a percentage up to 100%, or a fraction up to 1',
        });
      return { name, limit, where };
    }
    if (checks.length > 0 && !checks.some((check) => check.name === 'set'))
      document.report({
        path,
        key: true,
        message: 'only the elements of a set have a stable latency',
        expected: 'a system with the check "set", such as broadcast or g-set',
      });
    return { name, limit: resolvePositiveDuration(document, path, value) / 1e6, where };
  });
}
