import { canonicalJson } from '../../../src/history/json/exact-json.js';
import type { InvariantClaim } from '../../evidence/replicas/invariant-events.js';
import { compareOrdered, isOrdered } from '../../evidence/replicas/reported-values.js';

/** Compares reports of invariants one at a time, for the checker and for a run that is still in progress. */

/** Returns a function that returns the first `agree` report of a key, if the given one has another value. */
export function createAgreementTracker(): (claim: InvariantClaim) => InvariantClaim | undefined {
  const firstByKey = new Map<string, { claim: InvariantClaim; value: string }>();
  return (claim) => {
    const key = canonicalJson(claim.body.key);
    const value = canonicalJson(claim.body.value);
    const first = firstByKey.get(key);
    if (first === undefined) firstByKey.set(key, { claim, value });
    return first?.value === value ? undefined : first?.claim;
  };
}

/** Identifies one key of one node. A member starts afresh with each new folder. */
export function seriesOf({ node, wipes = 0, body }: InvariantClaim): string {
  return `${node} ${wipes} ${canonicalJson(body.key)}`;
}

/** Returns a function that lists the earlier `monotonic` reports below which the given one must not be. */
export function createSeriesTracker(): (claim: InvariantClaim) => InvariantClaim[] {
  const latest = new Map<string, InvariantClaim>();
  const latestDurable = new Map<string, InvariantClaim>();
  return (claim) => {
    const series = seriesOf(claim);
    const previous = latest.get(series);
    const bounds = previous?.life === claim.life ? [previous] : [];
    latest.set(series, claim);
    if (claim.body.volatile === true) return bounds;
    const durable = latestDurable.get(series);
    latestDurable.set(series, claim);
    return durable !== undefined && durable.life !== claim.life ? [...bounds, durable] : bounds;
  };
}

/** Returns a function that returns whether a report violates its invariant. It must get them in order. */
export function createViolationDetector(): (kind: string, claim: InvariantClaim) => boolean {
  const findDisagreement = createAgreementTracker();
  const listBounds = createSeriesTracker();
  return (kind, claim) => {
    const { key, value, ok } = claim.body;
    if (kind === 'assert') return ok === false;
    if (key === undefined || value === undefined) return false;
    if (kind === 'agree') return findDisagreement(claim) !== undefined;
    const isAbove = ({ body }: InvariantClaim) => (compareOrdered(body.value, value) ?? 0) > 0;
    return kind === 'monotonic' && isOrdered(value) && listBounds(claim).some(isAbove);
  };
}
