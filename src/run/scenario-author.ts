import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findGeneratingAuthor, type ScenarioAuthor } from '../../checkers/verdict/obligations/run-facts.js';
import type { Header } from '../history/header.js';
import { digestScenarioPlan } from '../scenario/plan-digest.js';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** The build writes the digests of the scenarios that come with Touchstone to this file. */
export const SHIPPED_DIGESTS_FILE = join(PACKAGE_ROOT, 'dist', 'shipped-scenarios.json');

let shipped: Set<string> | undefined;

/** Whoever changes the checks of a shipped scenario asks for them, so they count too. */
export function digestShippedScenario(document: Record<string, unknown>): string {
  const names = [document.checks ?? []]
    .flat()
    .flatMap((check) => (typeof check === 'string' ? check : Object.keys(Object(check))));
  return [digestScenarioPlan(document), ...names].join(' ');
}

/** Recognizes a scenario by its content, so that its file, a copy, a worker's job and its history all have the same author. */
export function authorOf(header: Pick<Header, 'scenario'>): ScenarioAuthor {
  const generating = findGeneratingAuthor(header);
  if (generating !== undefined || header.scenario === null) return generating ?? 'user';
  // The shell records what was tried at its prompt, which is no plan.
  if (Object(header.scenario).recorded === true) return 'touchstone';
  shipped ??= new Set(JSON.parse(readFileSync(SHIPPED_DIGESTS_FILE, 'utf8')));
  return shipped.has(digestShippedScenario(Object(header.scenario))) ? 'touchstone' : 'user';
}
