import type { RecencySpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../../base/findings.js';
import { checkBankFreshness } from '../../engines/bank/freshness.js';
import { explainStaleRead } from '../../engines/paxos/explain-stale-read.js';
import { formatSessionResult, sessionClientOf, sessionNodeOf } from '../../engines/versions/findings.js';
import { type SessionAnalysis, sessionAnalysisOf } from '../../engines/versions/log.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import type { SessionStep } from '../../evidence/versions/steps.js';

/**
 * Checks reads that guarantee how recent their result is, by comparing account versions. A linearizable read must not
 * be older than any version that any client observed before the read began (Herlihy and Wing 1990, restricted to
 * reads). A session read must not be older than any version that its own client observed. O(operations).
 */
export const recency: Checker = {
  name: 'recency',
  says: 'a linearizable read is at least as new as what any client observed, and a session read as what its own session observed',
  rules: safetyRules({
    latest: 'a linearizable read returns a version at least as new as any that a client observed before the read began',
    'own-writes': 'a session read returns a version at least as new as any that the same client observed before',
  }),
  needs: { promised: 'a linearizable or session read of an account that a client observed earlier' },
  evidence: "results include the account's `version`",
  check,
};

/** For each account: the newest version observed so far, and the step that observed it. */
type NewestVersions = Map<number, { version: number; step: SessionStep }>;

function check(history: History): Findings {
  if (isOpenBank(history.header)) {
    const rules = { read: 'latest' };
    return checkBankFreshness(history, { scope: 'everyone', after: ['applied', 'read'], rules, counter: 'promised' });
  }
  const { recency: spec, name, observation } = history.header.spec;
  if (spec === undefined || observation !== 'chain')
    return unsupportedFindings(recency, `the spec of ${name} defines no read with a recency guarantee`);
  const findings = createFindings(history);
  const { invoke, end, args } = clientOperationsOf(history);
  // Decoding every result is costly, and many workloads have only reads without a guarantee.
  if (invoke.every((_, operation) => ruleOf(spec, args(operation).do) === undefined))
    return findings.done({ promised: 0 });
  const log = sessionAnalysisOf(history);
  const global: NewestVersions = new Map();
  const bySession = new Map<number, NewestVersions>();
  let promised = 0;
  let next = 0;
  // Visit reads in invocation order. Before each one, record all results that completed earlier.
  for (const read of log.steps.toSorted((a, b) => a.operation - b.operation)) {
    for (; end[log.steps[next].operation] < invoke[read.operation]; next++) {
      const own = bySession.getOrInsertComputed(log.steps[next].session, () => new Map());
      for (const known of [global, own]) recordVersions(known, log.steps[next]);
    }
    const { state } = read;
    const rule = read.outcome === 'read' && state !== 'silent' ? ruleOf(spec, args(read.operation).do) : undefined;
    if (rule === undefined || state === 'silent') continue;
    if (state === 'unclear') {
      findings.unjudged(rule, 'unsupported', 'results do not include versions');
      continue;
    }
    const before = (rule === 'latest' ? global : bySession.get(read.session))?.get(state.streams[0]);
    if (before === undefined) continue;
    promised++;
    if (state.upTo[0] < before.version) reportStaleRead(log, findings, rule, read, before.step);
  }
  return findings.done({ promised });
}

/** Records the versions that a step read or created. */
function recordVersions(known: NewestVersions, step: SessionStep): void {
  const { state, writes } = step;
  const read = typeof state === 'string' ? [] : state.streams.map((stream, k) => ({ stream, seq: state.upTo[k] }));
  for (const { stream, seq } of [...read, ...writes])
    if (seq > (known.get(stream)?.version ?? -1)) known.set(stream, { version: seq, step });
}

function ruleOf({ latest = [], ownWrites = [] }: RecencySpec, operation: unknown): 'latest' | 'own-writes' | undefined {
  return latest.includes(String(operation))
    ? 'latest'
    : ownWrites.includes(String(operation))
      ? 'own-writes'
      : undefined;
}

function reportStaleRead(
  log: SessionAnalysis,
  findings: FindingsBuilder,
  rule: string,
  read: SessionStep,
  before: SessionStep,
): void {
  const { invoke, end } = log.operations;
  const reader = sessionClientOf(log, read);
  const observer = sessionClientOf(log, before);
  // In a cluster, the reply may come from another node than the one that the client contacted first.
  const where = log.history.header.groups === undefined ? ` at ${sessionNodeOf(log, read)}` : '';
  findings.lazyViolation(rule, () =>
    withCause(
      explainStaleRead(log.history, end[read.operation]),
      `${reader} read ${formatSessionResult(log, read)}${where}, which is stale. ${observer} had observed a newer version before the read began.`,
      step(`${observer} observes a newer version`, end[before.operation]),
      step(`${reader} starts its read`, invoke[read.operation]),
      step(`${reader} receives ${formatSessionResult(log, read)}`, end[read.operation]),
    ),
  );
}
