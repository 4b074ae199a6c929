import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { generalizeIds } from '../../../history/traffic/message-pattern.js';
import { getOrCreate } from '../../../support/collections.js';
import { pluralize } from '../../../support/pluralize.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite } from '../model/wire-steps.js';
import {
  isObserved,
  listOperationPairs,
  listScriptedOperations,
  type PairScript,
  scriptPairOf,
} from '../observe/operation-scripts.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { DEFAULT_MAX_PAIRS } from '../plan/choose-steps.js';

/** Decides which pairs of operations race. The limit counts only those that share data, because a large API has far more that do not. */

/** How two operations meet in the stores, the likeliest to show a bug first. A lost update needs a read before a write. */
export const PAIR_KINDS = ['reads-and-writes', 'writes', 'shared', 'unshared', 'unobserved'] as const;

export interface OperationPair {
  subjects: string[];
  kind: (typeof PAIR_KINDS)[number];
  script(): PairScript;
}

export interface ChosenPairs {
  /** In the order of the system file, without those beyond the limit. */
  all: OperationPair[];
  omissions: string[];
  /** A rule may also see what two operations share in a member's memory, so it also gets the other pairs among the first. */
  forRules: OperationPair[];
  omissionsForRules: string[];
}

/** The limits on all pairs in the earlier versions of the suite. See `DerivedScenario.since`. */
const FORMER_MAX_PAIRS = [20, 100];
const MAX_PAIRS_WITH_UNSHARED = 100;

export function choosePairs(
  inputs: ScriptInputs,
  model: ServiceModel | undefined,
  maxPairs: number | undefined,
): ChosenPairs {
  const classify = model ? createPairClassifier(inputs, model) : () => 'unshared' as const;
  const pairs = listOperationPairs(inputs).map((subjects, i): OperationPair => {
    const since = 1 + FORMER_MAX_PAIRS.filter((limit) => i >= limit).length;
    return { subjects, kind: classify(subjects), script: () => scriptPairOf(inputs, subjects, since) };
  });
  const limit = maxPairs ?? DEFAULT_MAX_PAIRS;
  const sharing = pairs.filter(sharesData);
  const beyond = sharing.slice(limit);
  const all = pairs.filter((pair) => !beyond.includes(pair));
  const limitForRules = maxPairs ?? MAX_PAIRS_WITH_UNSHARED;
  const surplus = pairs.slice(limitForRules).filter((pair) => !sharesData(pair));
  return {
    all,
    omissions: describeOmitted(beyond, `beyond the limit of ${limit} (--max-pairs ${pairs.length} tries all)`),
    forRules: all.filter((pair) => !surplus.includes(pair)),
    omissionsForRules: describeOmitted(
      surplus,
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

/** An operation whose accesses are unknown may share anything. What even the reads write, such as a last login, is no conflict. */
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
  // Each trace has its own IDs.
  const dataOf = (name: string) =>
    getOrCreate(data, name, () =>
      accessesOf(name)
        .filter((one) => !(one.role === 'write' && isUniversal(one)))
        .map((one) => (one.resources ? { ...one, resources: one.resources.map((key) => generalizeIds(key)) } : one)),
    );
  const meet = (some: TrafficExchange[], others: TrafficExchange[]) =>
    some.some((one) => others.some((other) => areInConflict(one, other)));
  return ([a, b]) => {
    if (!isObserved(inputs, a) || !isObserved(inputs, b)) return 'unobserved';
    const both = [dataOf(a), dataOf(b)];
    const [first, second] = both.map((all) => all.filter(mayWrite));
    const contested = first.filter((write) => meet([write], second));
    if (
      meet(
        contested,
        both.flat().filter(({ role }) => role === 'read'),
      )
    )
      return 'reads-and-writes';
    if (contested.length > 0) return 'writes';
    const isUnknown = both.some((all) => all.every(({ resources }) => resources === undefined));
    const hasUnseenWrite = [a, b].some((name) => updates.includes(name) && !dataOf(name).some(mayWrite));
    return a === b || isUnknown || hasUnseenWrite || meet(both[0], both[1]) ? 'shared' : 'unshared';
  };
}
