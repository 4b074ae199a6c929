import type { TimeBudget } from '../../../checkers/core/checker.js';
import { type CheckSelection, validateCheckSelection } from '../../app/check-selection.js';
import { loadCheckers } from '../../app/checker-files.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { LOG_FORMATS } from '../../history/import/formats.js';
import type { ImportOptions } from '../../history/import/options.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { parseIntegerFlag } from './numbers.js';
import { parseRequirementFlags, type RequirementFlags } from './requirement-flags.js';

/** What a user may say of the checks of a history. */
export interface CheckFlags {
  checker?: readonly string[];
  level?: string;
  model?: string;
  format?: string;
  total?: string;
  negativeBalances?: boolean;
  preloaded?: boolean;
  budget?: string;
}

/** Says no to what is not there. Throws UsageError. */
export function validateCheckFlags({ level, model, format, total }: CheckFlags): void {
  validateCheckSelection({ level, model });
  if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
    throw unknownNameError('format', format, Object.keys(LOG_FORMATS));
  if (total !== undefined) parseIntegerFlag('--total', total, 0);
}

/** What the flags ask of the checks; somebody's own checkers are read from their files. Throws UsageError. */
export async function parseCheckFlags(
  options: CheckFlags & RequirementFlags,
): Promise<CheckSelection & CheckOverrides> {
  const { checker, level, model } = options;
  const checkers = checker && (await loadCheckers(checker, ' Histories go before --checker.'));
  const { blackBox, minOk } = await parseRequirementFlags({ ...options, checker: [] });
  return {
    blackBox,
    minOk,
    ...(checkers !== undefined && { checkers }),
    ...(level !== undefined && { level }),
    ...(model !== undefined && { model }),
  };
}

/** Says no to options of a bank where there is none. Throws UsageError. */
export function validateBankFlags({ header }: History, name: string, { total, negativeBalances }: CheckFlags): void {
  if (header.spec.totals !== undefined && header.host === 'import') return;
  if (total === undefined && negativeBalances !== true) return;
  const flag = total === undefined ? '--negative-balances' : '--total';
  throw new UsageError(`${flag} is for Jepsen's bank, transfers and reads of all accounts, and ${name} has none.`);
}

/** What a log does not tell. */
export function importOptionsFromFlags({ total, negativeBalances, preloaded }: CheckFlags): ImportOptions {
  return {
    ...(preloaded !== undefined && { preloaded }),
    ...(total !== undefined && { totalAmount: Number(total) }),
    ...(negativeBalances === true && { negativeBalances }),
  };
}

/** How long a user waits for a verdict, from now on; undefined: as long as it takes. Throws UsageError. */
export function startTimeBudget({ budget }: CheckFlags): TimeBudget | undefined {
  if (budget === undefined) return undefined;
  const [, number, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m)?$/.exec(budget) ?? [];
  if (number === undefined) throw new UsageError(`--budget ${budget} is no time: it takes one such as 60s or 5m.`);
  const seconds = Number(number) * { ms: 0.001, s: 1, m: 60 }[unit as 's'];
  const deadline = performance.now() + seconds * 1000;
  return { isOver: () => performance.now() > deadline, seconds };
}

/** The flags that say the same. */
export function formatCheckFlags(options: CheckFlags): string[] {
  const { checker, level, model, format, total, negativeBalances, preloaded, budget } = options;
  return [
    ...(checker ?? []).flatMap((name) => ['--checker', name]),
    ...(level === undefined ? [] : ['--level', level]),
    ...(model === undefined ? [] : ['--model', model]),
    ...(format === undefined ? [] : ['--format', format]),
    ...(total === undefined ? [] : ['--total', total]),
    ...(negativeBalances === true ? ['--negative-balances'] : []),
    ...(preloaded === undefined ? [] : [preloaded ? '--preloaded' : '--no-preloaded']),
    ...(budget === undefined ? [] : ['--budget', budget]),
  ];
}
