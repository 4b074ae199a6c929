import { parseExactJson } from '../../../history/json/exact-json.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { maskPasswords } from '../../../support/secrets/redact.js';
import { createEmptyOutsidePlan, type OutsidePlan } from '../faults/outside-plan.js';
import { outsideOf } from './section.js';

const HIDDEN = '***';

/**
 * Returns the scenario's document for the header of its history. Of the outside system it keeps only the names, because
 * any command or value may hold a password. So may the YAML anchors under `x-` keys.
 */
export function maskOutsideSource(scenario: Scenario, source: unknown): unknown {
  const entries = Object.entries(source as object).filter(([key]) => !key.startsWith('x-'));
  const { nodes, ...rest } = Object.fromEntries(entries);
  const maskText = (_key: string, value: unknown) => (typeof value === 'string' ? maskPasswords(value) : value);
  return {
    ...rest,
    ...(nodes && { nodes: parseExactJson(JSON.stringify(nodes, maskText)) }),
    // Checkers read from this key that the nodes are only adapters, so a run with members has it too.
    outside: hideValues(outsideOf(scenario) ?? createEmptyOutsidePlan()),
  };
}

function hideValues({ setup, teardown, environment, proxies, faults }: OutsidePlan): object {
  const mapValues = <Value>(map: Record<string, Value>, hide: (value: Value) => unknown) =>
    Object.fromEntries(Object.entries(map).map(([name, value]) => [name, hide(value)]));
  return {
    ...(setup && { setup: HIDDEN }),
    ...(teardown && { teardown: HIDDEN }),
    environment: mapValues(environment, () => HIDDEN),
    // The recorded scenario must still be valid, and a variable is a valid target.
    proxies: mapValues(proxies, () => '$HIDDEN'),
    faults: mapValues(faults, ({ end }) => ({ begin: HIDDEN, ...(end && { end: HIDDEN }) })),
  };
}
