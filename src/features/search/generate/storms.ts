import { AIMED_FAULTS } from './aimed-faults.js';
import { createDraws, type Draws, toDuration } from './draws.js';
import { isAllowedFault, labelFaultKinds, listRemovedKinds } from './fault-model.js';
import type { FaultContext, Ingredient } from './ingredient.js';
import { LASTING_FAULTS, LOST_REPLIES, shareOfLostReplies } from './lasting-faults.js';
import { drawBursts, readPeriod } from './load.js';
import { addOperations, hasOperator, type Storm } from './operations.js';
import { OUTAGES } from './outages.js';
import { isFragile } from './profile.js';
import { REQUEST_FAULTS, REQUEST_STORM_SHARE } from './request-faults.js';
import { drawStormLength } from './time-scales.js';

const FRAGILE_SPARSENESS = 1.7;
const OUTAGE_COUNTS = [1, 1, 2];
const AIMED_COUNTS = [0, 1, 1];
const LASTING_COUNTS = [0, 1, 1, 1, 2, 2];

/** A share of the storms has one of `exclusives` instead of the usual outages. */
export type StormContext = FaultContext & { exclusives: readonly Ingredient[]; exclusiveShare: number };

export function drawStorms(context: StormContext, seed: number, isShort = false): Storm[] {
  const first = drawStorm(context, (purpose) => createDraws(seed, purpose));
  const goesOn = !isShort && (first.faults.length > 0 || hasOperator(context));
  return addOperations([first, ...(goesOn ? drawLaterStorms(context, first.end, seed) : [])], context, seed);
}

/** Draws the episodes after the first. Each has ingredients of its own. */
function drawLaterStorms(context: StormContext, firstEnd: number, seed: number): Storm[] {
  const { scale, profile } = context;
  const count = createDraws(seed, 'episodes').pick(profile.shape.episodes ?? [1]);
  const storms: Storm[] = [];
  for (let episode = 2; episode <= count; episode++) {
    const drawsFor = (purpose: string) => createDraws(seed, `${purpose} in episode ${episode}`);
    const draw = drawsFor('plan');
    const start = storms.at(-1)?.end ?? firstEnd;
    const end = start + drawStormLength(draw, scale, profile);
    const storm = drawStorm({ ...context, draw, earliest: start, start, end, isLaterEpisode: true }, drawsFor);
    // A trigger belongs to the episode that includes its `since`.
    const faults = storm.faults.map((fault) =>
      fault.when ? { ...fault, when: { since: toDuration(start), ...fault.when } } : fault,
    );
    storms.push({ ...storm, faults });
  }
  return storms;
}

/**
 * A storm has only a few ingredients, because faults hide each other: with all of them at once, the nodes get too little
 * done to go wrong.
 */
function drawStorm(context: StormContext, drawsFor: (purpose: string) => Draws): Storm {
  const { draw, profile, allows } = context;
  function prepare({ name, leaderlessName = name, create }: Ingredient, sparseness = 1) {
    const all = create({ ...context, draw: drawsFor(name), sparseness });
    const faults = all.filter((fault) => isAllowedFault(fault, context));
    const title = context.hasLeader ? name : leaderlessName;
    // An ingredient's name may describe the faults that were removed.
    return { names: faults.length === all.length ? [title] : labelFaultKinds(faults), faults };
  }
  const isUsable = (ingredient: Ingredient) =>
    (ingredient.needs ?? []).every(allows) &&
    (ingredient.applies?.(context) ?? true) &&
    (listRemovedKinds(context).length === 0 || prepare(ingredient).faults.length > 0);
  const choose = (ingredients: readonly Ingredient[], counts: readonly number[]) =>
    draw.sample(ingredients.filter(isUsable), draw.pick(counts), ({ weight = 1 }) => weight);
  if (drawsFor('requests').chance(REQUEST_STORM_SHARE) && REQUEST_FAULTS.some(isUsable))
    return { ...prepare(choose(REQUEST_FAULTS, [1])[0]!), periods: [], end: context.end };
  const exclusiveDraw = drawsFor('theme');
  const exclusives = exclusiveDraw.chance(context.exclusiveShare) ? context.exclusives.filter(isUsable) : [];
  const [exclusive] = exclusiveDraw.sample(exclusives, 1, ({ weight = 1 }) => weight);
  const outages = exclusive ? [exclusive] : [...choose(OUTAGES, OUTAGE_COUNTS), ...choose(AIMED_FAULTS, AIMED_COUNTS)];
  const chosen = [...choose(LASTING_FAULTS, outages.length > 0 ? LASTING_COUNTS : [1, 2]), ...outages];
  const sparseness =
    Math.sqrt(outages.length) * (isFragile(profile) ? FRAGILE_SPARSENESS : (profile.shape.faultGap ?? 1));
  const lostReplies = LOST_REPLIES.filter(
    (ingredient) => isUsable(ingredient) && drawsFor(`share of ${ingredient.name}`).chance(shareOfLostReplies(context)),
  );
  const parts = [...chosen, ...lostReplies].map((ingredient) => prepare(ingredient, sparseness));
  const faults = parts.flatMap((part) => part.faults);
  const loadContext = { ...context, draw: drawsFor('bursts') };
  const load = exclusive?.drawLoad?.(loadContext, parts[chosen.length - 1]!.faults);
  const bursts = load ? [] : drawBursts(loadContext, faults);
  const names = [...parts.flatMap((part) => part.names), ...(bursts.length > 0 ? ['bursts'] : [])];
  const periods = load ?? bursts;
  // The rest of a period would otherwise begin only after the recovery, when its fault is over.
  const ends = profile.shape.episodes ? periods.map((period) => readPeriod(period).to) : [];
  return { names, faults, periods, end: Math.max(context.end, ...ends) };
}
