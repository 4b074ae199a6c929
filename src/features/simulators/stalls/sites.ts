import { keyedRandom, randomSequence } from '../../../hosts/node-api/random.js';
import { EVERY_PLACE, type LinkStalls, type ListedStall, type LongStalls } from '../../../hosts/node-api/stalls.js';

/**
 * Decides where threads and goroutines stall. A stall stands for the operating system, which may deschedule a thread anywhere.
 * Computing takes no virtual time, so yielding would not be enough: a goroutine must sleep for the next message to
 * overtake it.
 */

/** A source line at which threads can stall. */
export interface StallSite {
  /** See ListedStall. */
  readonly at: string;
  /** How often the incarnation has passed the line. */
  passes: number;
  /** Returns whether any later pass may stall. */
  canStall(): boolean;
  /** Returns how many of the next passes are certain not to stall. It looks ahead only for listed stalls. */
  countFreePasses(): number;
  /** Returns a time before which no random stall begins anywhere, because the budget is used up. It may be in the past. */
  findQuietEnd(): number;
  /** Counts a pass at the monotonic time `now`. Returns the length of the stall in ns, or 0. */
  pass(now: number): number;
}

/**
 * An incarnation picks one of these shares of the lines, and stalls only there. Most races need one goroutine to stall
 * while another does not, which is unlikely if all lines stall.
 */
const SHARES_OF_LINES = [0.15, 0.3, 0.5];
/** A library's lines are passed far more often than the program's own, and are less likely to be wrong. */
const LIBRARY_FACTOR = 0.2;
/** A picked line stalls at one of these shares of its passes. */
const SHARES_OF_PASSES = [1, 0.5, 0.2];
/** The longest stall at a picked line, as a share of the longest that the run allows. */
const SHARES_OF_LENGTH = [1, 1, 1, 0.2];

/**
 * Stalls must not overload a node. Some goroutine is stalled for at most TIME_SHARE of the time, plus a burst of this many
 * of the longest stalls. Stalls that overlap count once, because together they delay nothing by more than that.
 */
const TIME_SHARE = 1 / 3;
const BURST_STALLS = 2.5;

/**
 * Returns a function that finds the site for a source line. A random choice depends only on the seed, the line and the
 * pass, and not on what ran before, so that it survives the removal of operations by the shrinker.
 */
export function createStallSites(
  seed: number,
  plan: LinkStalls,
  libraryFactor = LIBRARY_FACTOR,
): (at: string, isLibrary: boolean) => StallSite {
  const { longest, listed } = plan;
  const share = pick(SHARES_OF_LINES, keyedRandom(seed, 'stalls', '')(0));
  const { admit, findQuietEnd } = createBudget(Math.max(longest, ...(listed ?? []).map(({ length }) => length)));
  const long = plan.long && createLongStalls(seed, plan.long);
  const sites = new Map<string, StallSite>();

  function chooseAtRandom(at: string, isLibrary: boolean): Chooser | undefined {
    const ofLine = keyedRandom(seed, 'stall site', at);
    if (ofLine(0) >= share * (isLibrary ? libraryFactor : 1)) return undefined;
    if (long !== undefined) return (_nth, now) => long.pass(at, now);
    const chance = pick(SHARES_OF_PASSES, ofLine(1));
    const limit = longest * pick(SHARES_OF_LENGTH, ofLine(2));
    const ofPass = keyedRandom(seed, 'stall', at);
    return (nth, now) => {
      const sample = ofPass(nth) / chance;
      // Whole microseconds are easier to read in a scenario.
      return sample < 1 ? admit(Math.ceil((sample * limit) / 1000) * 1000, now) : 0;
    };
  }

  function chooseListed(stalls: readonly ListedStall[]): Chooser {
    const byPass = new Map(stalls.map(({ nth, length }) => [nth, length]));
    return (nth, now) => byPass.get(nth) ?? admit(byPass.get(undefined) ?? 0, now);
  }

  return (at, isLibrary) => {
    if (!sites.has(at)) {
      const own = listed?.filter((stall) => stall.at === at || stall.at === EVERY_PLACE);
      const choose = own ? chooseListed(own) : chooseAtRandom(at, isLibrary);
      const site: StallSite = {
        at,
        passes: 0,
        canStall: () => own?.some(({ nth = Infinity }) => nth > site.passes) ?? choose !== undefined,
        countFreePasses() {
          const later = own?.map(({ nth = site.passes + 1 }) => nth - site.passes - 1).filter((gap) => gap >= 0) ?? [];
          return later.length === 0 ? 0 : later.reduce((a, b) => Math.min(a, b));
        },
        findQuietEnd: listed ? () => 0 : (long?.findQuietEnd ?? findQuietEnd),
        pass(now) {
          site.passes++;
          return choose?.(site.passes, now) ?? 0;
        },
      };
      sites.set(at, site);
    }
    return sites.get(at)!;
  };
}

type Chooser = (nth: number, now: number) => number;

/**
 * Each stall is at one of the lines that were passed just before, and all of those are equally likely. A choice among the
 * passes would nearly always fall on a heartbeat.
 */
function createLongStalls(seed: number, { length, gap }: LongStalls) {
  const random = randomSequence(keyedRandom(seed, 'long stalls', ''));
  const passed = new Set<string>();
  let quietEnd: number | undefined;
  let nextChoice = 0;
  let target: string | undefined;

  function rest(from: number): void {
    quietEnd = from + Math.floor(2 * gap * random());
    nextChoice = quietEnd + length;
    target = undefined;
    passed.clear();
  }

  function pass(at: string, now: number): number {
    if (quietEnd === undefined) rest(now);
    if (now < quietEnd!) return 0;
    passed.add(at);
    if (now >= nextChoice) {
      target = pick([...passed], random());
      nextChoice = now + length;
      passed.clear();
    }
    if (at !== target) return 0;
    rest(now + length);
    return length;
  }

  return { pass, findQuietEnd: () => quietEnd ?? 0 };
}

function createBudget(longest: number) {
  const burst = BURST_STALLS * longest;
  let budget = burst;
  let refilledAt = 0;
  let stalledUntil = 0;

  /** Returns the length of a stall if the budget has room for it, and 0 otherwise. */
  function admit(length: number, now: number): number {
    budget = Math.min(burst, budget + (now - refilledAt) * TIME_SHARE);
    refilledAt = now;
    const cost = Math.max(0, now + length - Math.max(now, stalledUntil));
    // Waiting until the longest stall would fit keeps short ones from using up the budget.
    if (cost > 0 && budget < longest) return 0;
    budget -= cost;
    stalledUntil = Math.max(stalledUntil, now + length);
    return length;
  }

  function findQuietEnd(): number {
    // A stall within another one is free.
    return refilledAt < stalledUntil ? 0 : refilledAt + Math.floor((longest - budget) / TIME_SHARE);
  }

  return { admit, findQuietEnd };
}

function pick<Value>(values: readonly Value[], sample: number): Value {
  return values[Math.floor(sample * values.length)]!;
}
