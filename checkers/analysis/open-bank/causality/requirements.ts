/**
 * Balances do not name the transfers that they include, so each read must be explained by a cut with the right sums. The
 * guarantees restrict the cuts:
 *
 *     monotonic-writes      a cut with a transfer has that session's earlier transfers
 *     writes-follow-reads   a cut with a transfer has the cuts of that session's earlier reads
 *     causal-order          both, and a cut has the reader's own transfers and the cuts of its earlier reads
 *
 * For the first two, what a session's earlier read at the same node required still holds, as it does for a store.
 */

import type { WorkLimit } from '../../stores/causal-graph.js';
import type { LedgerSessions, SessionTransfer } from './sessions.js';

export type LedgerGuarantee = 'monotonic-writes' | 'writes-follow-reads' | 'causal-order';

export type Cut = Int32Array;

export type CutRequirements = ReturnType<typeof createCutRequirements>;

/** The steps that creating a cut is worth, for each chain. They also bound the memory. */
const CUT_STEPS = 4;

/** Holds the cuts that were assigned to the reads so far, in their order, and derives what the next read must include. */
export function createCutRequirements({ chains, reads }: LedgerSessions, guarantee: LedgerGuarantee, limit: WorkLimit) {
  const empty: Cut = new Int32Array(chains.length);
  /** For each read: its cut, the union of its session's cuts so far, and what the session's later reads at its node must include. */
  const assigned: Cut[] = [];
  const observed: Cut[] = [];
  const required: Cut[] = [];
  /** For each prefix of a chain: what it needs, and the last read on whose cut that depends. */
  const prefixes = chains.map(() => [{ needs: empty, lastRead: -1 }]);

  function join(a: Cut, b: Cut): Cut {
    if (a === empty || b === empty) return a === empty ? b : a;
    limit.steps -= CUT_STEPS * (chains.length + 10);
    const joined = a.slice();
    for (let chain = 0; chain < b.length; chain++) if (b[chain] > joined[chain]) joined[chain] = b[chain];
    return joined;
  }

  function withTransfer(cut: Cut, transfer: SessionTransfer | undefined): Cut {
    if (transfer === undefined || cut[transfer.chain] >= transfer.count) return cut;
    limit.steps -= CUT_STEPS * (chains.length + 10);
    return cut.with(transfer.chain, transfer.count);
  }

  /** Returns what a cut must include if it has `count` transfers of a chain. */
  function needsOf(chain: number, count: number): Cut {
    const known = prefixes[chain];
    while (known.length <= count) {
      const { lastRead, lastTransfer } = chains[chain][known.length - 1];
      let { needs } = known.at(-1)!;
      if (guarantee !== 'monotonic-writes') needs = join(needs, observed[lastRead] ?? empty);
      if (guarantee !== 'writes-follow-reads') needs = withTransfer(needs, lastTransfer);
      known.push({ needs, lastRead: Math.max(lastRead, known.at(-1)!.lastRead) });
    }
    return known[count].needs;
  }

  /** Adds to a cut all that its transfers need. */
  function close(cut: Cut): Cut {
    let closed = cut;
    for (let chain = 0; chain < chains.length; chain++) {
      const needs = needsOf(chain, closed[chain]);
      if (needs === empty) continue;
      limit.steps -= chains.length;
      if (needs.every((count, other) => count <= closed[other])) continue;
      closed = join(closed, needs);
      chain = -1;
    }
    return closed;
  }

  return {
    assigned,
    needsOf,
    /** Returns the least cut that a read may have, if it also includes `assumed`. */
    floorOf(read: number, assumed = empty): Cut {
      const { previous, previousAtNode, lastTransfer } = reads[read];
      if (guarantee !== 'causal-order') return required[previousAtNode] ?? empty;
      return close(withTransfer(join(observed[previous] ?? empty, assumed), lastTransfer));
    },
    /** Forgets the cuts of all later reads. */
    assign(read: number, cut: Cut): void {
      const { previous, previousAtNode } = reads[read];
      for (const known of prefixes) while (known.at(-1)!.lastRead >= read) known.pop();
      assigned[read] = cut;
      observed[read] = join(cut, observed[previous] ?? empty);
      if (guarantee === 'causal-order') return;
      const before = required[previousAtNode] ?? empty;
      required[read] = cut.reduce((needs, count, chain) => join(needs, needsOf(chain, count)), before);
    },
  };
}
