import type { OptionSpec } from '../../app/options/option-table.js';
import { OPTION_VALUES as VALUES } from '../../app/options/option-values.js';

export const DEFAULT_MAX_STEPS = 150;
/** The default limit on the pairs of operations that race. It suffices for thirty updates, which form 465 pairs. */
export const DEFAULT_MAX_PAIRS = 500;

/** The options that limit the derived scenarios. */
export const DERIVED_SUITE_OPTIONS = {
  maxSteps: {
    flag: '--max-steps <n>',
    help: `inject faults at no more than this many steps in the derived scenarios (default: ${DEFAULT_MAX_STEPS}, and not in every iteration of a loop)`,
    value: VALUES.positive,
    command: 'conform',
  },
  maxPairs: {
    flag: '--max-pairs <n>',
    help: `run at most this many pairs of operations that share data in the derived scenarios (default: ${DEFAULT_MAX_PAIRS})`,
    value: VALUES.positive,
    command: 'conform',
  },
} as const satisfies Record<string, OptionSpec>;

declare module '../../app/options/option-table.js' {
  interface OptionTable extends Readonly<typeof DERIVED_SUITE_OPTIONS> {}
}
