import type { TrafficExchange } from '../../../history/exchange.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { isObserved, listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { areInConflict, withoutResourceIds } from '../model/conflicts.js';
import { mayWrite } from '../model/wire-steps.js';
import { listOperationPairs, type PairScript, scriptPairOf } from '../observe/pair-scripts.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { DEFAULT_MAX_PAIRS } from '../options.js';

/**
 * Decides which pairs of operations race, from the tables and keys that each has used when it ran alone. `book` and
 * `cancel` race if both use the table `seats`. `book` and `rename-user` need not, if they have no table in common. The
 * limit on pairs counts only those that share data, because a large API has far more that do not.
 */

/**
 * How two operations conflict in the stores, the likeliest to show a bug first. The comparison runs its scenarios in this order.
 * - `reads-and-writes`: both write some data, and at least one also reads it, as in a lost update.
 * - `writes`: both write some data.
 * - `shared`: one reads what the other writes, or a conflict cannot be ruled out.
 * - `unshared`: they have no data in common that either writes.
 * - `unobserved`: one was not traced, because the user has asked only for other scenarios.
 */
export const PAIR_KINDS = ['reads-and-writes', 'writes', 'shared', 'unshared', 'unobserved'] as const;

export interface OperationPair {
  /** The names of the two operations, which may be the same. */
  subjects: string[];
  kind: (typeof PAIR_KINDS)[number];
  /** Writes the requests of the race, with those that prepare its state. */
  script(): PairScript;
}

export interface ChosenPairs {
  /**
   * The pairs for the comparison, in the order of the system file. Of the pairs that share data, only those within the limit are
   * here, and they are raced. The pairs that share none are here too, so that the report can list them as not tested.
   */
  all: OperationPair[];
  omissions: string[];
  /**
   * The pairs for the user's rules. A rule may detect a conflict in a member's memory, which the traffic does not show.
   * So these include pairs that share no stored data, up to a lower limit.
   */
  forRules: OperationPair[];
  omissionsForRules: string[];
}

/** By default, a pair that shares no data is raced for the rules only if it is among this many first pairs. */
const MAX_PAIRS_WITH_UNSHARED = 100;

/**
 * Classifies every pair, and applies the limits. `maxPairs` is the user's --max-pairs, which replaces both default limits. Without a
 * `model`, no traffic was seen, so every pair counts as `unshared`.
 */
export function choosePairs(
  inputs: ScriptInputs,
  model: ServiceModel | undefined,
  maxPairs: number | undefined,
): ChosenPairs {
  const classify = model ? createPairClassifier(inputs, model) : () => 'unshared' as const;
  const pairs = listOperationPairs(inputs).map((subjects): OperationPair => {
    return { subjects, kind: classify(subjects), script: () => scriptPairOf(inputs, subjects) };
  });
  const limit = maxPairs ?? DEFAULT_MAX_PAIRS;
  const sharing = pairs.filter(sharesData);
  const droppedSharing = sharing.slice(limit);
  const all = pairs.filter((pair) => !droppedSharing.includes(pair));
  const limitForRules = maxPairs ?? MAX_PAIRS_WITH_UNSHARED;
  const droppedUnshared = pairs.slice(limitForRules).filter((pair) => !sharesData(pair));
  return {
    all,
    omissions: describeOmitted(droppedSharing, `beyond the limit of ${limit} (--max-pairs ${pairs.length} tries all)`),
    forRules: all.filter((pair) => !droppedUnshared.includes(pair)),
    omissionsForRules: describeOmitted(
      droppedUnshared,
      `${model ? 'with no table or key in common, ' : ''}beyond the limit of ${limitForRules} (--max-pairs ${pairs.length} tries all)`,
    ),
  };
}

export function sharesData({ kind }: OperationPair): boolean {
  return kind !== 'unshared' && kind !== 'unobserved';
}

function describeOmitted(pairs: readonly OperationPair[], why: string): string[] {
  const names = pairs.map(({ subjects }) => subjects.join(' and '));
  return names.length === 0 ? [] : [`${pluralize(names.length, 'pair')} of operations ${why}: ${names.join(', ')}.`];
}

/**
 * Returns a function that gives a pair its kind, from the accesses of its operations: the statements and commands that they sent to
 * the stores. An operation whose accesses are unknown may share anything. A write that every operation makes, even the reads, is no
 * conflict. An example is the time of the user's last login.
 */
function createPairClassifier(
  inputs: ScriptInputs,
  { found }: ServiceModel,
): (pair: readonly string[]) => OperationPair['kind'] {
  const { updates, reads } = listScriptedOperations(inputs);
  const accessesOf = (name: string) => found.flatMap(({ operation, accesses }) => (operation === name ? accesses : []));
  const everyOperation = [...updates, ...reads].map((name) => new Set(accessesOf(name).map(({ message }) => message)));
  const isUniversal = ({ message }: TrafficExchange) =>
    message !== undefined && reads.length > 0 && everyOperation.every((messages) => messages.has(message));
  const data = new Map<string, TrafficExchange[]>();
  const dataOf = (name: string) =>
    data.getOrInsertComputed(name, () =>
      accessesOf(name)
        .filter((one) => !(one.role === 'write' && isUniversal(one)))
        .map(withoutResourceIds),
    );
  const anyConflict = (some: TrafficExchange[], others: TrafficExchange[]) =>
    some.some((one) => others.some((other) => areInConflict(one, other)));
  return ([a, b]) => {
    if (!isObserved(inputs, a) || !isObserved(inputs, b)) return 'unobserved';
    const dataOfA = dataOf(a);
    const dataOfB = dataOf(b);
    const writesOfB = dataOfB.filter(mayWrite);
    const conflictingWrites = dataOfA.filter((one) => mayWrite(one) && anyConflict([one], writesOfB));
    const readsOfBoth = [...dataOfA, ...dataOfB].filter(({ role }) => role === 'read');
    if (anyConflict(conflictingWrites, readsOfBoth)) return 'reads-and-writes';
    if (conflictingWrites.length > 0) return 'writes';
    // A conflict cannot be ruled out if no access of an operation names a table or key (`resources`), or if an update was never seen
    // to write.
    const isUnknown = [dataOfA, dataOfB].some((all) => all.every(({ resources }) => resources === undefined));
    const hasUnseenWrite = [a, b].some((name) => updates.includes(name) && !dataOf(name).some(mayWrite));
    // An operation always races with itself.
    return a === b || isUnknown || hasUnseenWrite || anyConflict(dataOfA, dataOfB) ? 'shared' : 'unshared';
  };
}
