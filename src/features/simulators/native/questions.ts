import { EVERY_PLACE, type LinkStalls } from '../../../hosts/node-api/stalls.js';
import { type Frame, integerArgument, malformedFrame } from '../lockstep/frames.js';
import type { Answerer } from '../lockstep/link-process.js';
import { createStallSites, type StallSite } from '../stalls/sites.js';
import { createBriefStalls, SENDING_CALLS } from './brief-stalls.js';
import { findCodeSites } from './code/code-sites.js';
import { INSTRUCTION_KINDS } from './code/instructions.js';
import { createGilHandovers, findGilRole, type GilRole } from './gil-handovers.js';

/** Answers the questions of one incarnation. See "Questions" in links/native/README.md. */
export interface QuestionHandler {
  /** The system calls at which the link must ask for stalls. */
  stallCalls: string[];
  answer: Answerer;
}

/** Calls whose effects other threads can see. */
const STALL_CALLS = [
  'write',
  'writev',
  'pwrite64',
  'futex',
  'openat',
  'rename',
  'renameat',
  'unlink',
  'unlinkat',
  'fsync',
  'fdatasync',
];
/** A binary has so many places in libraries that these would otherwise use up the time for stalls. */
const LIBRARY_FACTOR = 0.08;
const CALL_PLACE = 'system call ';
const RECORD_BYTES = 12;
/**
 * CPython takes its locks in these files, and the link counts them to find loops that poll. From 3.11 on, a lock of
 * `threading` reads the clock, which already makes such a loop yield.
 */
const PYTHON_FILE = /\/((lib)?python3\.(\d|10)(?!\d)|_multiprocessing\.)[^/]*$/;
const POLL_KINDS = { plain: 8, withStalls: 9 };
/**
 * Each pass costs two context switches. A site gets this many, and one more per interval, in ns. The short interval applies
 * only at first, which covers a run of concurrent requests.
 */
const PASS_BUDGET = { burst: 2000, shortInterval: 1e6, shortFor: 1e9, longInterval: 50e6 };

const NEVER_AGAIN = { payload: Buffer.from('-') };

function countAllowedPasses({ listed }: LinkStalls, elapsed: number): number {
  if (listed) return Infinity;
  const { burst, shortInterval, shortFor, longInterval } = PASS_BUDGET;
  const early = Math.min(elapsed, shortFor);
  return burst + early / shortInterval + (elapsed - early) / longInterval;
}

export function createQuestionHandler(
  seed: number,
  plan: LinkStalls,
  isHealed: () => boolean,
  stallsBriefly = false,
): QuestionHandler {
  const findSite = createStallSites(seed, plan, LIBRARY_FACTOR);
  // These two are so frequent that they stall as rarely as a library's lines.
  const siteOfCall = (name: string) => findSite(CALL_PLACE + name, name === 'futex' || name === 'write');
  const numbered: StallSite[] = [];
  const numbers = new Map<StallSite, number>();
  /** A site may have several instructions. All must stop counting together, or a listed pass would be another one. */
  const hotSites = new Set<StallSite>();
  const handovers = createGilHandovers(seed, plan);
  const gilRoles = new Map<StallSite, GilRole>();
  const sendingCalls = stallsBriefly ? SENDING_CALLS : [];
  const briefStalls = createBriefStalls(seed, plan);
  const briefSites = new Set(briefStalls && sendingCalls.map(siteOfCall));
  /** Handovers replace the ordinary stalls, which would add to their share of the time. */
  const hasLongStalls = (site: StallSite) => (gilRoles.size > 0 ? gilRoles.has(site) : site.canStall());
  const isArmed = (site: StallSite) => briefSites.has(site) || hasLongStalls(site);
  /** A large binary has too many places to create a site for each at every start. */
  const listedPlaces = plan.listed && new Set(plan.listed.map(({ at }) => at));
  const stallsInCode = plan.listed?.some(({ at }) => !at.startsWith(CALL_PLACE)) ?? true;
  let firstAskedAt: number | undefined;

  function listInstructions(path: string): Buffer {
    const instructions = findCodeSites(path, stallsInCode);
    for (const { place, callee } of handovers === undefined ? [] : instructions) {
      const role = callee && findGilRole(path, callee);
      if (role) gilRoles.set(findSite(place!.at, place!.isLibrary), role);
    }
    const records: Buffer[] = [];
    for (const { offset, kind, length, place, callee, tableDistance = 0 } of instructions) {
      const mayPoll = callee === 'sem_trywait' && PYTHON_FILE.test(path);
      const isWanted = place && (!listedPlaces || listedPlaces.has(place.at) || listedPlaces.has(EVERY_PLACE));
      const site = isWanted ? findSite(place.at, place.isLibrary) : undefined;
      const canStall = site !== undefined && isArmed(site);
      if (kind === INSTRUCTION_KINDS.stall && !canStall && !mayPoll) continue;
      const pollKind = canStall ? POLL_KINDS.withStalls : POLL_KINDS.plain;
      const record = Buffer.alloc(RECORD_BYTES);
      record.writeUInt32LE(offset, 0);
      record.writeInt32LE(
        site === undefined ? tableDistance : numbers.getOrInsertComputed(site, () => numbered.push(site) - 1),
        4,
      );
      record.set([mayPoll ? pollKind : kind, length], 8);
      records.push(record);
    }
    return Buffer.concat(records);
  }

  /** Answers in advance for at most `limit` passes that are certain not to stall. */
  function grantFreePasses(site: StallSite, time: number, limit: number): string {
    const role = gilRoles.get(site);
    const quietEnd = role === undefined && !briefSites.has(site) ? site.findQuietEnd() : 0;
    if (quietEnd > time) return `0 ${Math.max(0, limit)} ${quietEnd}`;
    const free = role === 'mutex' && !handovers!.isUnderWay() ? Infinity : site.countFreePasses();
    return `0 ${Math.max(0, Math.min(free, limit))}`;
  }

  function decideStall(site: StallSite, time: number): ReturnType<Answerer> {
    firstAskedAt ??= time;
    const maxPasses = countAllowedPasses(plan, time - firstAskedAt);
    if (site.passes > maxPasses) hotSites.add(site);
    if (isHealed() || hotSites.has(site) || !isArmed(site)) return NEVER_AGAIN;
    const usualLength = site.pass(time);
    const role = gilRoles.get(site);
    const longLength = role === undefined ? (gilRoles.size > 0 ? 0 : usualLength) : handovers!.pass(role, time);
    const length = longLength || (briefSites.has(site) ? briefStalls!(site.at, site.passes) : 0);
    if (length === 0) return { payload: Buffer.from(grantFreePasses(site, time, Math.floor(maxPasses) - site.passes)) };
    const frame: Frame = { words: ['stall', String(site.passes), String(length)], payload: Buffer.from(site.at) };
    return { payload: Buffer.from(String(length)), frame };
  }

  return {
    stallCalls: [...new Set([...STALL_CALLS, ...sendingCalls])].filter((name) => isArmed(siteOfCall(name))),
    answer(question) {
      const { words, payload } = question;
      if (words[1] === 'code') return { payload: listInstructions(payload.toString()) };
      const site = words[1] === 'call' ? siteOfCall(words[2]!) : numbered[Number(words[2])];
      if (site === undefined || words.length !== 5) throw malformedFrame(words);
      site.passes += integerArgument(question, 4);
      return decideStall(site, integerArgument(question, 3));
    },
  };
}
