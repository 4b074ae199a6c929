/**
 * Chooses a cut for each read, in the order of completion. A cut says how many transfers of each chain the read includes (see
 * check.ts). It must give the read's balances and include its floor, which is what the guarantee requires given the earlier cuts.
 *
 * `assignCuts` guesses one cut for each read, so it can prove the guarantee, but refutes it only after trying every combination.
 * `findUnexplainedRead` makes no guesses. It can only refute, and needs a single pass for that.
 */

import { firstAbove } from '../../../../src/support/numbers.js';
import { type CutPreference, createCutEnumerator } from './cuts.js';
import { type Cut, createCutRequirements, type LedgerGuarantee } from './requirements.js';
import type { LedgerSessions } from './sessions.js';

/** No cut explains the read. `certain` has the transfers that each read before it must have included, if that is known. */
export interface UnexplainedRead {
  read: number;
  certain?: readonly Cut[];
}

/** A step takes about ten nanoseconds. */
const BASE_STEPS = 2_000_000;
const STEPS_PER_READ = 20_000;
const STEPS_TO_LIST_CUTS = 200_000;

function createSearch(sessions: LedgerSessions, guarantee: LedgerGuarantee) {
  const limit = { steps: BASE_STEPS + STEPS_PER_READ * sessions.reads.length };
  const requirements = createCutRequirements(sessions, guarantee, limit);
  return { limit, ...requirements, forEachCut: createCutEnumerator(sessions, requirements, limit) };
}

export interface CutStrategy {
  preference: CutPreference;
  /** Assumes that a node's state only grows, and has the transfers that it acknowledged. The chains must be those of nodes. */
  assumesReplicas?: boolean;
}

/** Searches for a cut for every read, with backtracking. If there is none, returns the first read that it never got past. */
export function assignCuts(
  sessions: LedgerSessions,
  guarantee: LedgerGuarantee,
  { preference, assumesReplicas }: CutStrategy,
): 'found' | 'undecided' | UnexplainedRead {
  const { reads } = sessions;
  const { limit, assigned, assign, floorOf, forEachCut } = createSearch(sessions, guarantee);
  const replicas = describeReplicas(sessions);
  /** For each read on the current path: the cuts that were tried. */
  const tried: Set<string>[] = [];
  let stuckAt = 0;
  for (let read = 0; read < reads.length;) {
    if (read < 0) return { read: stuckAt };
    stuckAt = Math.max(stuckAt, read);
    const last: Cut | undefined = assigned[replicas[read].lastRead];
    const floor = floorOf(read, assumesReplicas ? replicas[read].addOwnTransfers(last) : undefined);
    const known = (tried[read] ??= new Set());
    let next: Cut | undefined;
    const hasFinished = forEachCut(
      { call: reads[read].call, floor, preference, last, maxSteps: limit.steps },
      (cut) => {
        limit.steps -= 50 + 10 * cut.length;
        if (!known.has(cut.join())) next = cut.slice();
        return next !== undefined;
      },
    );
    if (next === undefined && !hasFinished) return 'undecided';
    // If this read has no untried cut, forget its attempts and go back to the previous read.
    if (next === undefined) tried.length = read--;
    else {
      known.add(next.join());
      assign(read++, next);
    }
  }
  return 'found';
}

/** For each read: the last read that its node had completed before it began, and the transfers that it had acknowledged. */
function describeReplicas({ chains, reads }: LedgerSessions) {
  const byNode = new Map<string, { ends: number[]; reads: number[]; chain: number }>();
  const acknowledgedBy = chains.map((chain) => {
    let latest = -1;
    return chain.map(({ call }) => (latest = Math.max(latest, call.end)));
  });
  return reads.map(({ call }, read) => {
    if (!byNode.has(call.node)) {
      const chain = chains.findIndex(([first]) => first.call.node === call.node && first.call.is === 'applied');
      byNode.set(call.node, { ends: [], reads: [], chain });
    }
    const node = byNode.get(call.node)!;
    const lastRead = node.reads[firstAbove(node.ends, call.invoke) - 1] ?? -1;
    node.ends.push(call.end);
    node.reads.push(read);
    function addOwnTransfers(cut: Cut = new Int32Array(chains.length)): Cut {
      if (node.chain < 0) return cut;
      return cut.with(node.chain, Math.max(cut[node.chain], firstAbove(acknowledgedBy[node.chain], call.invoke)));
    }
    return { lastRead, addOwnTransfers };
  });
}

/**
 * Assigns to each read the transfers that all its possible cuts have. That is certain, so a read without any cut is a
 * violation, however the reads before it are explained.
 */
export function findUnexplainedRead(sessions: LedgerSessions, guarantee: LedgerGuarantee): UnexplainedRead | undefined {
  const { limit, assigned, assign, floorOf, forEachCut } = createSearch(sessions, guarantee);
  for (let read = 0; read < sessions.reads.length && limit.steps > 0; read++) {
    const { call } = sessions.reads[read];
    const floor = floorOf(read);
    let common: Cut | undefined;
    const hasFinished = forEachCut({ call, floor, preference: 'oldest', maxSteps: STEPS_TO_LIST_CUTS }, (cut) => {
      limit.steps -= 10 * cut.length;
      common = cut.map((count, chain) => Math.min(count, common?.[chain] ?? count));
      return common.every((count, chain) => count === floor[chain]);
    });
    if (hasFinished && common === undefined) return { read, certain: assigned };
    assign(read, hasFinished ? common! : floor);
  }
  return undefined;
}
