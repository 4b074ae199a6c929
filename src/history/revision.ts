/**
 * Histories and generated scenarios record the revision of the release that wrote them. It selects no behavior: every run is
 * one of this release. The number is read only here and in src/scenario/migrate.ts, which translate a stored file into
 * today's terms when it is opened.
 */

import type { Header } from './header.js';
import { traitsOf } from './traits.js';

type Fields = Record<string, unknown>;

/** It grows by one with each release in which a scenario and seed may give another history. */
export const REVISION = 10;

/** Stands for the digest of a shrunk scenario that was written without one, and so may or may not have been edited. */
export const UNKNOWN_DIGEST = 'unknown';

/** Whether another release recorded a history. Its scenario and seed may then give other events today. */
export function isFromOtherRelease({ workloadRevision }: Header): boolean {
  return workloadRevision !== REVISION;
}

/** Adds the facts that the release of a stored history did not record. */
export function migrateHeader(header: Header): Header {
  const { workloadRevision: revision = 1, scenario, spec } = header;
  if (revision >= 10) return header;
  const rounded = header.workloadRevision === undefined ? header : { ...header, hasRoundedResults: true };
  if (revision >= 6) return rounded;
  return {
    ...rounded,
    ...(typeof scenario === 'object' &&
      scenario !== null && { scenario: markGeneratedScenario(scenario as Fields, revision) }),
    ...(traitsOf(spec).hasAdapterErrors && { hasUnmarkedExceptions: true }),
  };
}

/** Returns the scenario of a history as a file of the same release would have it, so that it is migrated like one. */
export function toStoredScenario({ workloadRevision: revision = 1, scenario }: Header): unknown {
  return scenario !== null && revision < REVISION ? { revision, ...(scenario as Fields) } : scenario;
}

/** Adds `generated`, which came with revision 5, or `digest`, which came with revision 6, to what the search or the shrinker wrote. */
export function markGeneratedScenario(scenario: Fields, revision: number): Fields {
  if ('kept' in scenario || 'digest' in scenario) return scenario;
  if (revision === 5 && scenario.generated === true && 'steps' in scenario)
    return { ...scenario, digest: UNKNOWN_DIGEST };
  // From revision 3 on, such a file has the key `revision`.
  const mayBeUnmarked = revision < ('revision' in scenario ? 5 : 3);
  return mayBeUnmarked && hasGeneratedKeys(scenario) ? { ...scenario, generated: true } : scenario;
}

/** The search and the shrinker always wrote the same keys in the same order. */
function hasGeneratedKeys(scenario: Fields): boolean {
  const keys = Object.keys(scenario).join(' ');
  return 'workload' in scenario
    ? /^scenario system seed (revision|host) .*limits/.test(keys)
    : /^scenario system seed host .*(revision|expect)/.test(keys);
}
