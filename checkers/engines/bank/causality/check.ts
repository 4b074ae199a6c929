/**
 * The engine for a bank's causal guarantees. Balances do not name the transfers that they include, so a search must choose a set of
 * transfers for each read.
 *
 * The transfers are divided into chains, such as one for each session, and a replica applies each chain in order (sessions.ts). A
 * set of transfers is therefore a cut: for each chain, the number of its transfers that are included. A read's cut must give the
 * balances that it returned (cuts.ts). The guarantees restrict the cuts further (requirements.ts):
 *
 *     monotonic-writes      a cut with a transfer has that session's earlier transfers
 *     writes-follow-reads   a cut with a transfer has the cuts of that session's earlier reads
 *     causal-order          both, and a cut has the reader's own transfers and the cuts of its earlier reads
 *
 * For the first two, what a session's earlier read at the same node required still holds, as it does in the checks of key-value
 * stores. With a = 0 at first:
 *
 *     c1: deposit 1, deposit 2        chain 0
 *     c2: read a = 3, deposit 10      chain 1; the read has the cut [2, 0]
 *     c3: read a = 11                 only the cut [1, 1] gives 11
 *
 * That cut has the deposit of 10 without all that c2 had read, so it violates writes-follow-reads. search.ts assigns the cuts.
 */

import { declaredLevelOf } from '../../../../src/history/bank-consistency.js';
import type { History } from '../../../../src/history/history.js';
import type { Findings } from '../../../base/checker.js';
import { createFindings } from '../../../base/findings.js';
import { oncePerHistory } from '../../../base/once-per-history.js';
import { openBankOf } from '../../../evidence/bank/calls.js';
import { formatCallResult } from '../../../evidence/bank/format.js';
import { isOpenBank } from '../../../evidence/calls/open-bank.js';
import { describeMissedLag } from '../../../evidence/versions/lag.js';
import { CLIENT_RULES } from '../../stores/anomalies.js';
import { explainUnexplainedRead } from './explain.js';
import type { LedgerGuarantee } from './requirements.js';
import { assignCuts, type CutStrategy, findUnexplainedRead, type UnexplainedRead } from './search.js';
import { type Chaining, type LedgerSessions, readLedgerSessions } from './sessions.js';

const NEEDS: Readonly<Record<LedgerGuarantee, string>> = {
  'monotonic-writes': 'a client that writes twice, and a later read',
  'writes-follow-reads': 'a client that writes after it has read, and a later read',
  'causal-order': 'a read that follows a write',
};

/** Whether the history is of a ledger whose replies need not say which writes they reflect. */
export function isLedgerOfBalances({ header }: History): boolean {
  return isOpenBank(header) && header.spec.observation === 'balance-only';
}

const orderedSessionsOf = oncePerHistory((history) => readLedgerSessions(history, 'session'));

/** How real ledgers replicate. Each design has far fewer cuts than the sessions have, and any cuts that fit are a proof. */
const USUAL_DESIGNS: readonly [Chaining, CutStrategy][] = [
  ['node', { preference: 'oldest', assumesReplicas: true }],
  ['all', { preference: 'oldest' }],
  ['node', { preference: 'newest', assumesReplicas: true }],
  ['node', { preference: 'newest' }],
];

/** Causal order implies the other two guarantees. */
const fitsUsualDesign = oncePerHistory((history) =>
  USUAL_DESIGNS.some(
    ([chaining, strategy]) => assignCuts(readLedgerSessions(history, chaining), 'causal-order', strategy) === 'found',
  ),
);

/** Checks a guarantee from balances alone. A pass rests on a cut for every read, and a violation on the lack of one. */
export function checkLedgerCausality(history: History, guarantee: LedgerGuarantee): Findings {
  const findings = createFindings(history);
  const rule = CLIENT_RULES[guarantee].stale;
  const outcome = decide(history, guarantee);
  if (outcome === 'undecided') findings.unjudged(rule, 'ambiguous', TOO_MANY_CUTS, 'too-many-choices');
  else if (outcome !== 'holds') {
    const explanation = explainUnexplainedRead(guarantee, outcome.sessions, outcome);
    const observed = formatCallResult(outcome.sessions.reads[outcome.read].call);
    const { noun } = openBankOf(history);
    const why = `${observed}, which may include part of a ${noun}. The order of ${noun}s can be checked only if each is visible whole`;
    const mayBePartial = declaredLevelOf(history.header) === 'saga' || history.header.spec.transit !== undefined;
    if (explanation === undefined || mayBePartial) findings.unjudged(rule, 'ambiguous', why, 'unstated-assumption');
    else findings.violation(rule, ...explanation);
  }
  if (!hasRemoteRead(orderedSessionsOf(history))) {
    const hazard = describeMissedLag(history, false);
    findings.miss(hazard && { ...hazard, why: 'no read was at another node than an earlier update' });
  }
  return {
    ...findings.done({ pairs: countPairs(orderedSessionsOf(history), guarantee) }),
    needs: { pairs: NEEDS[guarantee] },
  };
}

const TOO_MANY_CUTS =
  'the balances do not show which updates each read includes, and there are too many choices to try. Use fewer clients or operations, or more different amounts';

type Outcome = 'holds' | 'undecided' | ({ sessions: LedgerSessions } & UnexplainedRead);

function decide(history: History, guarantee: LedgerGuarantee): Outcome {
  if (fitsUsualDesign(history)) return 'holds';
  const ordered = orderedSessionsOf(history);
  const newest = assignCuts(ordered, guarantee, { preference: 'newest' });
  if (newest === 'found') return 'holds';
  // Writes-follow-reads allows a session's transfers in any order. Ordered cuts can prove it, but not refute it.
  const sessions = guarantee === 'writes-follow-reads' ? readLedgerSessions(history, 'none') : ordered;
  const unexplained = findUnexplainedRead(sessions, guarantee);
  if (unexplained !== undefined) return { sessions, ...unexplained };
  let result = newest === 'undecided' ? assignCuts(ordered, guarantee, { preference: 'oldest' }) : newest;
  if (result !== 'found' && sessions !== ordered) result = assignCuts(sessions, guarantee, { preference: 'newest' });
  return result === 'found' ? 'holds' : result === 'undecided' ? result : { sessions, ...result };
}

/** Only a read at another node than a transfer depends on replication. */
function hasRemoteRead({ chains, reads }: LedgerSessions): boolean {
  const lastReadEnds = [...new Map(reads.map(({ call }) => [call.node, call.end]))];
  return chains.flat().some(({ call }) => lastReadEnds.some(([node, end]) => node !== call.node && end > call.invoke));
}

function countPairs({ chains, reads }: LedgerSessions, guarantee: LedgerGuarantee): number {
  const lastEnd = reads.at(-1)?.call.end ?? -1;
  const visible = chains.flat().filter(({ call }) => call.invoke < lastEnd);
  if (guarantee === 'causal-order') return visible.length;
  return visible.filter(({ count, lastRead }) => (guarantee === 'monotonic-writes' ? count > 1 : lastRead >= 0)).length;
}
