import type { CycleCertificate, CycleEdge } from '../../../src/history/certificate.js';
import type { IsolationLevel } from './levels.js';
import type { DependencyEdge } from './result.js';

/**
 * Converts a cycle to a certificate. The edges that justify inferred edges become lemmas, which are cited by index.
 *
 *     a -ww-> b, because a -wr-> c and c read the version that b wrote
 *     edges: [a -ww-> b, because 0]     lemmas: [a -wr-> c]
 */
export function buildCycleCertificate(level: IsolationLevel, cycle: readonly DependencyEdge[]): CycleCertificate {
  const lemmas = collectLemmas(cycle);
  const lemmaIndexes = new Map([...lemmas].map((edge, lemmaIndex) => [edge, lemmaIndex]));
  const flatten = ({ because, orderedWrites: _forReports, ...edge }: DependencyEdge): CycleEdge =>
    because === undefined ? edge : { ...edge, because: because.map((reason) => lemmaIndexes.get(reason)!) };
  return { kind: 'cycle', level, edges: cycle.map(flatten), ...(lemmas.length > 0 && { lemmas: lemmas.map(flatten) }) };
}

/**
 * Lists the justifying edges once each, every one after those it depends on. It avoids recursion because proofs can be
 * deep.
 */
export function collectLemmas(cycle: readonly DependencyEdge[]): DependencyEdge[] {
  const emitted = new Set<DependencyEdge>();
  for (const { because = [] } of cycle) {
    const stack = [...because];
    for (let lemma = stack.at(-1); lemma !== undefined; lemma = stack.at(-1)) {
      const pending = emitted.has(lemma) ? [] : (lemma.because ?? []).filter((reason) => !emitted.has(reason));
      stack.push(...pending);
      if (pending.length > 0) continue;
      emitted.add(lemma);
      stack.pop();
    }
  }
  return [...emitted];
}
