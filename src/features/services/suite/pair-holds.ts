import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { toDuration } from '../../search/generate/draws.js';
import type { FaultEntry } from '../../search/generate/ingredient.js';
import type { ConnectedTraffic } from '../model/step-faults.js';
import { formatStepLabel, type WireStep } from '../model/wire-steps.js';
import type { RaceScript } from '../observe/pair-scripts.js';
import type { TracedSteps } from '../observe/trace-steps.js';
import { DEFAULT_MAX_STEPS } from '../options.js';
import { type LoneRequest, planHolds } from '../plan/holds.js';
import { serviceWaitsOf } from '../waits.js';

/**
 * Writes a scenario for each hold of a race, for a system that has rules of its own. A hold stops one request before
 * one of its statements while the other request runs, as in "book and cancel at once: book is held at UPDATE seats".
 * Each of the two requests first runs alone to record its statements (steps), and `planHolds` chooses among them.
 *
 * A race names its two operations (`subjects`). Its `firstRace` has their requests (`together`), and the requests and waits that lead
 * to their state (`preparing`). A step's `lagMs` is how long after its request it began.
 */

export interface HeldRace {
  name: string;
  title: string;
  entries: object[];
  faults: FaultEntry[];
}

/**
 * Returns the scenarios for the races in which both operations use a store. If there are more holds than `maxSteps` allows, every race
 * gets its first hold before any gets a second. Statements in the middle iterations of a loop are held only if the user has set
 * `maxSteps`. `found` are the steps of all operations, and `trace` runs a further script without faults, or returns why it failed.
 */
export async function holdEachRace(
  races: readonly RaceScript[],
  { found, idle, trace }: TracedSteps,
  maxSteps: number | undefined,
): Promise<{ chosen: HeldRace[]; omissions: string[] }> {
  const storeStepsOf = Map.groupBy(
    found.filter(({ accesses }) => accesses.length > 0),
    ({ operation }) => operation,
  );
  /** `position` counts the holds of one request in one race, from 0. The limit drops the highest positions first. */
  const all: (HeldRace & { position: number })[] = [];
  const omissions: string[] = [];

  /** Request `i` may take another path in the race's state than in its own script, so it is traced again. Undefined if that fails. */
  async function traceAlone({ title, subjects, firstRace: { preparing, together } }: RaceScript, i: number) {
    const longestLagMs = storeStepsOf.get(subjects[i])!.reduce((most, step) => Math.max(most, step.lagMs), 0);
    const wait = toDuration(2 * longestLagMs + serviceWaitsOf(idle.isRealTime).afterLastStep / 1e6);
    const entries = [...preparing, together[i], { wait }];
    const traced = await trace({ title, subjects: [subjects[i]], entries, preparingCount: preparing.length });
    if (typeof traced === 'string' || traced.requests.length === 0) return undefined;
    return { ...traced, latencyMs: traced.requests[0].latencyMs };
  }

  for (const race of races.filter(({ subjects }) => subjects.every((name) => storeStepsOf.has(name)))) {
    const first = await traceAlone(race, 0);
    const second = await traceAlone(race, 1);
    if (first === undefined || second === undefined) {
      omissions.push(`The holds of "${race.title}": one of its requests could not be traced.`);
      continue;
    }
    // If an operation races with itself, holding either request is the same test, so only the first is held.
    const heldIndexes = race.subjects[0] === race.subjects[1] ? [0] : [0, 1];
    for (const held of heldIndexes) {
      const points = held === 0 ? findHoldPoints(first, second) : findHoldPoints(second, first);
      const wanted = points.filter(({ step }) => step.effect !== 'repeated' || maxSteps !== undefined);
      if (wanted.some(({ endsEarly }) => endsEarly))
        omissions.push(`In "${race.title}": background work that outlasts a hold in real time.`);
      for (const [position, point] of wanted.entries()) all.push({ ...scriptHold(race, held, point), position });
    }
  }
  const { chosen, omissions: leftOut } = limitHolds(all, maxSteps);
  return { chosen, omissions: [...new Set([...omissions, ...leftOut])] };
}

/** Keeps as many holds as `maxSteps` allows, those with the lowest `position` first, and names the others. */
export function limitHolds(all: readonly (HeldRace & { position: number })[], maxSteps: number | undefined) {
  const limit = maxSteps ?? DEFAULT_MAX_STEPS;
  const beyond = new Set(all.toSorted((a, b) => a.position - b.position).slice(limit));
  const titles = all.filter((one) => beyond.has(one)).map(({ title }) => title);
  const omission = `${pluralize(titles.length, 'hold')} beyond the limit of ${limit} (raise --max-steps): ${titles.join('; ')}.`;
  return { chosen: all.filter((one) => !beyond.has(one)), omissions: titles.length > 0 ? [omission] : [] };
}

/**
 * Writes the scenario of one hold. `held` is the index of the request that is held, 0 or 1. It is sent first, and the other follows
 * when it has reached the held step. The scenario then waits out the hold, and ends with the race's own last wait.
 */
function scriptHold(race: RaceScript, held: number, { step, after, fault, limit }: HoldPoint): HeldRace {
  const { preparing, together } = race.firstRace;
  return {
    name: `hold ${race.name} ${step.name}`,
    title: `${race.title}: ${step.operation} is held at ${formatStepLabel(step.label, step.ordinal)}`,
    entries: [
      ...preparing,
      { together: [together[held], { ...together[1 - held], after }] },
      { wait: limit },
      race.entries.at(-1)!,
    ],
    faults: [fault],
  };
}

/** A step at which the first request can be held, and the entry of `faults` that holds it. */
interface HoldPoint {
  step: WireStep;
  /** How long after the first request the second is sent. */
  after: string;
  /** The longest time for which the first is held. */
  limit: string;
  /** Whether the hold was shortened so much that it misses background work of the second. */
  endsEarly: boolean;
  fault: FaultEntry;
}

/**
 * Turns the planned holds of the request `held` into faults. Two kinds of step are left out. One is the first conflict with `other`,
 * where a hold only makes `other` queue behind it. The other is an undecoded step in real time, which could not be recognized again.
 */
export function findHoldPoints(held: LoneRequest & { trace: ConnectedTraffic }, other: LoneRequest): HoldPoint[] {
  const { isRealTime } = held.trace;
  const waits = serviceWaitsOf(isRealTime);
  return planHolds(held, other, waits)
    .filter(({ step, isFirstConflict }) => !isFirstConflict && (!isRealTime || step.exchange.message))
    .map(({ step, kind, limitMs, endsEarly }) => {
      const limit = toDuration(limitMs);
      const { from, to, message, start } = step.exchange;
      const sentAt = formatScenarioDuration(start - held.trace.start);
      // `kind` is `hold`, which ends with the other request, or `delay`, which always lasts for `limit`.
      // An exchange that is not decoded has no `message`, so its first packet is selected by time.
      const fault =
        message === undefined
          ? { when: { packet: 'data', from, to, since: sentAt, nth: 1 }, delay: limit }
          : { when: step.toTrigger(), [kind]: limit };
      const after = toDuration(Math.ceil(step.lagMs) + Math.max(1, waits.scheduling / 1e6));
      return { step, after, limit, endsEarly, fault };
    });
}
