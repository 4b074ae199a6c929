/** Derives the least cut that a guarantee allows a read (see check.ts). Reads are identified by their index in `reads`, and -1 means none. */

import type { WorkLeft } from '../../../base/search-budget.js';
import type { LedgerSessions, SessionTransfer } from './sessions.js';

export type LedgerGuarantee = 'monotonic-writes' | 'writes-follow-reads' | 'causal-order';

export type Cut = Int32Array;

export type CutRequirements = ReturnType<typeof createCutRequirements>;

/** What a new cut costs of the search's budget, for each chain. Charging for it bounds the search's memory too. */
const CUT_STEPS = 4;

/** Holds the cuts that were assigned to the reads so far, in their order, and derives what the next read must include. */
export function createCutRequirements({ chains, reads }: LedgerSessions, guarantee: LedgerGuarantee, limit: WorkLeft) {
  const empty: Cut = new Int32Array(chains.length);
  const cutCost = CUT_STEPS * (chains.length + 10);
  /** For each read, its cut. */
  const assigned: Cut[] = [];
  /** For each read, the union of its cut and those of its session's earlier reads. */
  const observed: Cut[] = [];
  /** For each read, what its session's later reads at the same node must include. */
  const required: Cut[] = [];
  /** Caches `needsOf` by chain and count. An entry is valid until `lastRead` or an earlier read gets another cut. */
  const prefixes = chains.map(() => [{ needs: empty, lastRead: -1 }]);

  /** Returns the union of two cuts. */
  function join(a: Cut, b: Cut): Cut {
    if (a === empty || b === empty) return a === empty ? b : a;
    limit.steps -= cutCost;
    const joined = a.slice();
    for (let chain = 0; chain < b.length; chain++) if (b[chain] > joined[chain]) joined[chain] = b[chain];
    return joined;
  }

  function withTransfer(cut: Cut, transfer: SessionTransfer | undefined): Cut {
    if (transfer === undefined || cut[transfer.chain] >= transfer.count) return cut;
    limit.steps -= cutCost;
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
      // The added transfers may need others in any chain, so start again.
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
    /** Gives a read its cut, and forgets what was derived from the cuts of this read and later ones. */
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
