import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { readStallEvents, type StallEvent } from '../../../history/stall-events.js';
import { EVERY_PLACE, type ListedStall } from '../../../hosts/node-api/stalls.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { planStalls } from '../../simulators/stalls/plan.js';
import { listedStallsOf, withListedStalls } from '../../simulators/stalls/section.js';
import { checkInterruptibly } from '../explore/check-interruptibly.js';
import { isOwnLine, toScenarioStall } from '../shrink/stalls.js';
import { type KeptSchedule, separateOperations } from './nearby-schedule.js';
import { openNearbySchedule } from './try-nearby.js';

/**
 * Finds the stalls of a kept race again after an edit. A stall names a line or an offset, and perhaps a pass through it, and any edit
 * can change those. The old name may even belong to another place now, so that a stall still happens proves nothing.
 *
 * One run lists the places that the scenario passes. The schedules then move the listed stalls to the most similar places, stall at
 * one place alone, and finally stall at random, which also covers an interpreter, whose places are not those of its program.
 */

const MAX_SCHEDULES = { moved: 16, alone: 32, random: 32 };
/** A scenario with more events gets fewer schedules, down to a quarter. */
const CHEAP_EVENTS = 500;
const SURVEY_STALL_NS = 1000;
/** A shrunk race has a single chance in a run. In an interpreter, random stalls hit that in about one run of twenty. */
const SHORT_RACE = { places: 256, passes: 96, random: 96 };
/** Stalls share a budget of time, so the shorter ones reach more passes. */
const TURN_LENGTHS_NS = [20e3, 200e3, 2e6];
/** The pause between separated operations, as a multiple of the longest stall. */
const PAUSE_STALLS = 5;

/** Returns the places that a scenario passes. Those that it also passes before its first operation come last. */
export async function listPassedPlaces(scenario: Scenario, signal: AbortSignal | undefined): Promise<string[]> {
  const { all, late } = await observeStalls(scenario, [{ at: EVERY_PLACE, nth: 1, length: SURVEY_STALL_NS }], signal);
  return [...new Set([...late, ...all].map(({ at }) => at))];
}

/** `late` has the stalls from the first operation on. */
async function observeStalls(
  scenario: Scenario,
  stalls: ListedStall[],
  signal: AbortSignal | undefined,
): Promise<Record<'all' | 'late', StallEvent[]>> {
  const { log } = (await checkInterruptibly(signal, withListedStalls(scenario, stalls), Infinity)) ?? {};
  if (log === undefined) return { all: [], late: [] };
  return { all: readStallEvents(log), late: readStallEvents(log, clientOperationsOf(log).invoke[0]) };
}

export interface StallSchedules {
  /** The likeliest comes first. */
  likely: KeptSchedule[];
  others: KeptSchedule[];
  /** The number of places at which a schedule lists a stall. */
  placeCount: number;
}

/** `places` must not be empty. `events` is the length of the scenario's history. */
export async function planStallSchedules(
  scenario: Scenario,
  places: readonly string[],
  events: number,
  signal: AbortSignal | undefined,
): Promise<StallSchedules> {
  const stalls = listedStallsOf(scenario) ?? [];
  const source = scenario.source as ScenarioFields;
  const limit = (max: number) => Math.ceil(max * Math.min(1, Math.max(1 / 4, CHEAP_EVENTS / events)));
  const old = [...new Set(stalls.map(({ at }) => at))];
  const moved = listMoves(old, places, limit(MAX_SCHEDULES.moved)).map((move) =>
    stalls.map((stall) => ({ ...stall, at: move[old.indexOf(stall.at)]! })),
  );
  // A longer stall at every pass could cause a timeout by itself.
  const { longest } = planStalls(scenario);
  const ranked = rankPlaces(old, places);
  const alone = ranked.slice(0, limit(MAX_SCHEDULES.alone)).map((at) => [{ at, length: longest }]);
  const atEveryPass = moved[0]!.map(({ at, length }) => ({ at, length: Math.min(length, longest) }));
  const likely = [...moved, atEveryPass, ...alone]
    .filter(({ length }) => length > 0)
    .map((list) => withStalls(source, list));
  const others = [
    ...Array.from({ length: limit(MAX_SCHEDULES.random) }, (_, i) => withRandomStalls(source, i + 1)),
    ...(events > CHEAP_EVENTS ? [] : await planShortRace(scenario, ranked.slice(0, SHORT_RACE.places), signal)),
  ];
  const listed = [...likely, ...others].flatMap(({ document }) =>
    Array.isArray(document.stalls) ? document.stalls : [],
  );
  return { likely, others, placeCount: new Set(listed.map(({ at }) => at)).size };
}

/**
 * A few operations without faults are cheap enough for a closer search. Single passes stall, because a helper function's place has
 * many that do not matter. Then the threads take turns at all places, which shows a race of equal requests wherever it is.
 */
async function planShortRace(
  scenario: Scenario,
  places: readonly string[],
  signal: AbortSignal | undefined,
): Promise<KeptSchedule[]> {
  const { longest } = planStalls(scenario);
  const separate = (index: number) =>
    separateOperations(scenario.source as ScenarioFields, PAUSE_STALLS * longest, index);
  const document = separate(1);
  const separated = document && openNearbySchedule(scenario, { document });
  if (document === undefined || separated === undefined) return [];
  const turns = TURN_LENGTHS_NS.map((length) => places.map((at) => ({ at, length: Math.min(length, longest) })));
  const { late } = await observeStalls(separated, turns[0]!, signal);
  const passes = late
    .toSorted((a, b) => a.nth - b.nth)
    .slice(0, SHORT_RACE.passes)
    .map((pass) => [{ ...pass, length: longest }]);
  return [
    ...[...passes, ...turns].map((list) => withStalls(document, list)),
    ...Array.from({ length: SHORT_RACE.random }, (_, i) => withRandomStalls(separate(i + 1)!, i + 1)),
  ];
}

function withStalls(document: ScenarioFields, stalls: readonly ListedStall[]): KeptSchedule {
  const places = [...new Set(stalls.map(({ at }) => at))];
  return {
    label: `the kept failure with a stall at ${places.length > 3 ? `${places.length} places` : places.join(' and ')}`,
    document: { ...document, stalls: stalls.map(toScenarioStall) },
  };
}

function withRandomStalls(document: ScenarioFields, seed: number): KeptSchedule {
  return { label: 'the kept failure with random stalls', document: { ...document, stalls: 'random', seed } };
}

/** Returns the likeliest ways to give each old place a new one. An edit above several lines moves them all by the same amount. */
function listMoves(old: readonly string[], places: readonly string[], count: number): string[][] {
  let best = [{ move: [] as string[], cost: 0, shift: 0 }];
  for (const at of old) {
    const from = parsePlace(at);
    best = best
      .flatMap(({ move, cost, shift }) =>
        places.map((place) => ({
          move: [...move, place],
          cost:
            cost + measureDistance({ ...from, position: from.position + shift }, place) + Number(move.includes(place)),
          shift: parsePlace(place).position - from.position,
        })),
      )
      .sort((a, b) => a.cost - b.cost)
      .slice(0, count);
  }
  return best.map(({ move }) => move);
}

function rankPlaces(old: readonly string[], places: readonly string[]): string[] {
  const origins = ['', ...old].map(parsePlace);
  const distances = new Map(places.map((at) => [at, Math.min(...origins.map((from) => measureDistance(from, at)))]));
  return places.toSorted((a, b) => distances.get(a)! - distances.get(b)!);
}

/** Reads `FILE:LINE`, `FILE:LINE in FUNCTION` or `FUNCTION+0xOFFSET`. A system call has only a name. */
function parsePlace(at: string): { file?: string | undefined; name: string | undefined; position: number } {
  const [, file, line, within] = /^(.*?):(\d+)(?: in (.*))?$/.exec(at) ?? [];
  if (file !== undefined) return { file, name: within, position: Number(line) };
  const [name, offset = '0'] = at.split('+0x');
  return { name, position: Number.parseInt(offset, 16) };
}

/** The same function is nearest, then the same file, then the program's other lines. The position decides only among equals. */
function measureDistance(from: ReturnType<typeof parsePlace>, at: string): number {
  const { file, name, position } = parsePlace(at);
  const gap = Math.abs(position - from.position);
  const byPosition = gap / (gap + 1);
  if (name !== undefined && name === from.name) return byPosition;
  if (file !== undefined && file === from.file) return 1 + byPosition;
  return isOwnLine(at) ? 2 : 3;
}
