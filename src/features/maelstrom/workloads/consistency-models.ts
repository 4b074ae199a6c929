import {
  LEVEL_ALIASES,
  levelImplies,
  SELECTABLE_LEVELS,
  type SelectableLevel,
} from '../../../../checkers/engines/transactions/levels.js';

/** A level that a model implies, and one that implies the model. */
type Bounds = readonly [necessary: SelectableLevel, sufficient: SelectableLevel];

/** Elle's models that have no check of their own. A history that falls between the two levels is undecided. */
const ENCLOSED_MODELS: Readonly<Record<string, Bounds>> = {
  'consistent-view': ['read-committed', 'snapshot-isolation'],
  'cursor-stability': ['read-committed', 'serializable'],
  'forward-consistent-view': ['read-committed', 'snapshot-isolation'],
  'monotonic-atomic-view': ['read-committed', 'read-atomic'],
  'monotonic-snapshot-read': ['read-committed', 'snapshot-isolation'],
  'monotonic-view': ['read-committed', 'snapshot-isolation'],
  'parallel-snapshot-isolation': ['read-atomic', 'strong-session-snapshot-isolation'],
  'strong-read-committed': ['read-committed', 'strict-snapshot-isolation'],
  'strong-read-uncommitted': ['read-uncommitted', 'strict-snapshot-isolation'],
  'strong-session-read-committed': ['read-committed', 'causal'],
  'strong-session-read-uncommitted': ['read-uncommitted', 'causal'],
  'update-serializable': ['read-committed', 'serializable'],
  'view-serializable': ['read-committed', 'serializable'],
};

export const CONSISTENCY_MODELS = [...Object.keys(LEVEL_ALIASES), ...Object.keys(ENCLOSED_MODELS)];

/** Returns the options with which the serializability checker tests all these models. */
export function checkOptionsOfModels(models: readonly string[]): Record<string, unknown> {
  const bounds = models.map(
    (model): Bounds => ENCLOSED_MODELS[model] ?? [LEVEL_ALIASES[model]!, LEVEL_ALIASES[model]!],
  );
  const level = bounds.map(([necessary]) => necessary).reduce((best, next) => (levelImplies(next, best) ? next : best));
  // The levels are listed with the weaker ones first, and the last implies all others.
  const sufficient = SELECTABLE_LEVELS.find((one) => bounds.every(([, upper]) => levelImplies(one, upper)));
  return { level, likeElle: true, ...(sufficient !== level && { sufficient }) };
}
