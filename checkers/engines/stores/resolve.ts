/**
 * Decides a guarantee although repeated values leave the sources of some reads open. The problem is NP-complete then, so
 * this is a bounded search. A link only ever adds anomalies: if the log has one without the open links, it has one in any
 * case, and if it has none with a guess for each of them, the guess explains the log. Otherwise the search branches on
 * an open link that the guess's first anomaly rests on. With unique values there is nothing to guess.
 */

import type { WorkLeft } from '../../base/search-budget.js';
import { type SourceChoice, type StoreLinks, UNRESOLVED } from '../../evidence/stores/links.js';
import { type ClientGuarantee, createAnomalySearch, type NodeOfOperation, type StoreAnomaly } from './anomalies.js';
import { buildStoreGraph, findChain, type LinkChain, type StoreGraph } from './causal-graph.js';

export type Refutation = { cycle: LinkChain; sources: Int32Array } | { graph: StoreGraph; anomalies: StoreAnomaly[] };

export type Resolution =
  | { is: 'holds' | 'too-large' }
  /** `isGuessed`: the refutation assumes certain sources, and every other choice has a refutation too. */
  | { is: 'violated'; refutation: Refutation; isGuessed: boolean }
  | { is: 'ambiguous'; link: number };

/** A step takes a few nanoseconds. */
const STEPS_PER_ITEM = 2000;
const BASE_STEPS = 50_000_000;
/** The cost of building a graph, for each operation or link, and in addition. */
const BUILD_STEPS_PER_ITEM = 100;
const BUILD_STEPS = 10_000;
const MAX_SOURCES_TRIED = 50;

/** Returns a function that decides a guarantee, and lists up to `max` anomalies. The guarantees share what they can. */
export function createResolver(links: StoreLinks, nodeOf: NodeOfOperation) {
  const size = links.log.count + links.source.length;

  function prepare(sources: Int32Array) {
    const graph = buildStoreGraph(links, sources);
    if ('cycle' in graph) return (): Refutation => ({ ...graph, sources });
    const search = createAnomalySearch(graph, nodeOf);
    return (guarantee: ClientGuarantee, max: number, limit: WorkLeft): Refutation | undefined => {
      const anomalies = search(guarantee, max, limit);
      return anomalies.length > 0 ? { graph, anomalies } : undefined;
    };
  }

  const guesses = guessSources(links);
  const withGuesses = (sources: Int32Array) => withLikeliestSources(links, sources, guesses);
  const refuteCertain = prepare(links.source);
  let refuteGuessed: typeof refuteCertain | undefined;

  return (guarantee: ClientGuarantee, max: number): Resolution => {
    const limit = { steps: BASE_STEPS + STEPS_PER_ITEM * size };
    const certain = refuteCertain(guarantee, max, limit);
    if (certain !== undefined) return { is: 'violated', refutation: certain, isGuessed: false };
    if (limit.steps < 0) return { is: 'too-large' };
    if (links.choices.length === 0) return { is: 'holds' };
    const likeliest = (refuteGuessed ??= prepare(withGuesses(links.source)))(guarantee, 1, limit);
    if (likeliest === undefined) return { is: limit.steps < 0 ? 'too-large' : 'holds' };
    limit.steps = BASE_STEPS;

    function refute(sources: Int32Array): Refutation | undefined {
      limit.steps -= BUILD_STEPS + BUILD_STEPS_PER_ITEM * size;
      return prepare(sources)(guarantee, 1, limit);
    }

    /** `sources` has no anomaly, but its guess has `refutation`. Returns whether some choice has none. */
    function canExplain(sources: Int32Array, refutation: Refutation): boolean {
      const { first, end, listSources } = findOpenChoice(links.choices, sources, refutation);
      const options = listSources(MAX_SOURCES_TRIED + 1);
      for (const option of options) {
        if (limit.steps < 0) return false;
        const chosen = sources.slice().fill(option, first, end);
        if (refute(chosen) !== undefined) continue;
        const next = refute(withGuesses(chosen));
        if (next === undefined ? limit.steps >= 0 : canExplain(chosen, next)) return true;
      }
      if (options.length > MAX_SOURCES_TRIED) limit.steps = -1;
      return false;
    }

    if (canExplain(links.source, likeliest)) return { is: 'holds' };
    if (limit.steps >= 0) return { is: 'violated', refutation: likeliest, isGuessed: true };
    return { is: 'ambiguous', link: findOpenChoice(links.choices, links.source, likeliest).first };
  };
}

/** Returns the sources with a guess for each that is unresolved. */
export function withLikeliestSources(
  links: StoreLinks,
  sources: Int32Array = links.source,
  guesses = guessSources(links),
): Int32Array {
  const guessed = sources.slice();
  for (const [i, { first, end }] of links.choices.entries())
    if (sources[first] === UNRESOLVED) guessed.fill(guesses[i], first, end);
  return guessed;
}

function guessSources({ choices }: StoreLinks): number[] {
  return choices.map(({ listSources }) => listSources(1)[0]);
}

/** Prefers a link that the refutation cites. */
function findOpenChoice(choices: readonly SourceChoice[], sources: Int32Array, refutation: Refutation): SourceChoice {
  const cited = 'cycle' in refutation ? refutation.cycle : listCitedLinks(refutation.graph, refutation.anomalies[0]);
  const link = cited.find((one) => sources[one] === UNRESOLVED) ?? sources.indexOf(UNRESOLVED);
  return choices.find(({ end }) => end > link)!;
}

function listCitedLinks(graph: StoreGraph, anomaly: StoreAnomaly): number[] {
  return [anomaly.link, ...anomaly.chain, ...findOverwriteChain(graph, anomaly)];
}

/** Returns the chain which shows that the value that a read returned is the older one. */
export function findOverwriteChain(graph: StoreGraph, { link, newer }: StoreAnomaly): LinkChain {
  return graph.source[link] < 0 ? [] : findChain(graph, graph.source[link], newer, { steps: Infinity })!;
}
