import type { OptionSpec } from '../../app/options/option-table.js';
import { OPTION_VALUES as VALUES } from '../../app/options/option-values.js';

/** The options that only a search has. */
export const SEARCH_OPTIONS = {
  firstSeed: {
    flag: '--first-seed <N>',
    help: 'the first of the consecutive seeds (default: random, or 1 with --shard)',
    value: VALUES.natural,
  },
  generate: {
    flag: '--generate',
    help: 'take the argument as a system, even if it also names a scenario, as echo does',
    value: VALUES.switch,
  },
  withFaults: {
    flag: '--with-faults <kinds>',
    help: 'with a system: also generate these kinds of fault, such as skew,duplicate, and require it to tolerate them',
    value: VALUES.list,
  },
  withoutFaults: {
    flag: '--without-faults <kinds>',
    help: 'with a system: never generate these kinds of fault, such as power-loss,reorder, or all',
    value: VALUES.list,
  },
  rules: {
    flag: '--rule <rule...>',
    help: 'with --shrink, shrink the first failure of each of these rules, given as checker/rule',
    value: VALUES.list,
  },
  known: {
    flag: '--known <dir>',
    help: 'search past the failures that are kept in this directory, and fail only on new ones',
    value: VALUES.text,
  },
} as const satisfies Record<string, OptionSpec>;

declare module '../../app/options/option-table.js' {
  interface OptionTable extends Readonly<typeof SEARCH_OPTIONS> {}
}

/** The options that choose the clusters and faults of generated scenarios. */
export const SETUP_OPTIONS = ['nodes', 'config', 'mutant', 'withFaults', 'withoutFaults'] as const;
