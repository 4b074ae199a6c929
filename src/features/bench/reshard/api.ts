import { describeArgument, validateOptions } from '../../../api/arguments.js';
import { withTrimmedStack } from '../../../api/trim-stack.js';
import { UsageError } from '../../../app/usage-error.js';
import { planResharding } from '../../../banks/reshard/plan.js';
import type { ReshardPlan, ReshardProblem } from '../../../banks/reshard/problem.js';
import type { ReshardOptions } from '../../../system/resharding.js';

const OPTION_TYPES = { imbalance: 'number', maxMoves: 'number', minGain: 'number', seed: 'number' };

/**
 * Plans which accounts to move so that fewer transactions span clusters, as `touchstone reshard` does.
 *
 * @example
 * planResharding({
 *   clusters: ['east', 'west'],
 *   sizes: { east: 500, west: 500 },
 *   ownerOf: (account) => (Number(account) <= 500 ? 'east' : 'west'),
 *   transactions: [['7', '900'], ['8', '900']],
 * }).moves; // [{ account: '900', from: 'west', to: 'east' }]
 */
export function planReshardingChecked(problem: ReshardProblem, options: ReshardOptions = {}): ReshardPlan {
  return withTrimmedStack(planReshardingChecked, () => {
    validateOptions(options, 'planResharding', OPTION_TYPES);
    for (const [name, value] of Object.entries(options)) validateNumber(name, value);
    validateProblem(problem);
    return planResharding({ ...problem, transactions: checkedTransactions(problem) }, options);
  });
}

function validateNumber(name: string, value: number | undefined): void {
  if (value === undefined || (name === 'maxMoves' && value === Number.POSITIVE_INFINITY)) return;
  const [kind, isValid] = name === 'imbalance' ? ['a number', Number.isFinite] : ['an integer', Number.isSafeInteger];
  if (!isValid(value) || value < 0) throw new UsageError(`${name} must be ${kind} of at least 0, but got ${value}.`);
}

function validateProblem(problem: ReshardProblem): void {
  const { clusters, ownerOf, sizes, transactions } = problem ?? {};
  if (!Array.isArray(clusters) || typeof ownerOf !== 'function' || !sizes || !transactions?.[Symbol.iterator])
    throw new UsageError(
      `planResharding expects {clusters, sizes, ownerOf, transactions}, but got ${describeArgument(problem)}.`,
    );
  if (clusters.length === 0 || new Set(clusters).size < clusters.length)
    throw new UsageError('clusters must list at least one name, and no name twice.');
  for (const cluster of clusters) validateNumber(`the size of cluster ${cluster}`, sizes[cluster] ?? Number.NaN);
}

/** Passes the transactions on, and throws at the first account that contradicts `clusters` or `sizes`. */
function* checkedTransactions({ clusters, ownerOf, sizes, transactions }: ReshardProblem) {
  const touched = new Map(clusters.map((cluster) => [cluster, new Set<string>()]));
  for (const accounts of transactions) {
    if (!Array.isArray(accounts) || accounts.some((account) => typeof account !== 'string'))
      throw new UsageError('each transaction must be an array of account names, such as ["7", "900"].');
    for (const account of accounts) {
      const owner = ownerOf(account)!;
      if (!touched.has(owner))
        throw new UsageError(`ownerOf("${account}") returned ${describeArgument(owner)}, which is not in clusters.`);
      if (touched.get(owner)!.add(account).size > sizes[owner])
        throw new UsageError(`the transactions touch more accounts of ${owner} than its size of ${sizes[owner]}.`);
    }
    yield accounts;
  }
}
