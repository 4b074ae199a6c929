import { MIGRATION_FEATURE } from '../../system/clients/migration.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';

type RawMap = Record<string, unknown>;

/**
 * Returns the optional features that the scenario's operations need. It reads the document before the steps are
 * resolved, because they are validated differently if accounts can move. The document may therefore have any shape.
 */
// biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
export function findRequiredFeatures({ value }: ScenarioDocument, system: System<any> | undefined): string[] {
  const workload = asMap(value.workload);
  const steps = asMaps(value.steps).flatMap((step) => [step, ...asMaps(step.together)]);
  const used = new Set([
    ...Object.entries(asMap(workload.mix)).flatMap(([name, weight]) => (weight === 0 ? [] : [name])),
    ...steps.flatMap((step) => Object.keys(asMap(step.do))),
  ]);
  const features = Object.entries(system?.operations ?? {}).flatMap(([name, { feature }]) =>
    feature !== undefined && used.has(name) ? [feature] : [],
  );
  const moves = (part: RawMap) => 'move' in part || ('reshard' in part && asMap(part.reshard).planOnly !== true);
  if ([workload, ...steps].some(moves)) features.push(MIGRATION_FEATURE);
  return [...new Set(features)];
}

/** Returns whether the scenario has a `move` or a `reshard`, and therefore the client `admin`. */
export function hasResharding({ value }: ScenarioDocument): boolean {
  return [asMap(value.workload), ...asMaps(value.steps)].some((part) => 'move' in part || 'reshard' in part);
}

function asMap(value: unknown): RawMap {
  return typeof value === 'object' && value !== null ? (value as RawMap) : {};
}

function asMaps(value: unknown): RawMap[] {
  return Array.isArray(value) ? value.map(asMap) : [];
}
